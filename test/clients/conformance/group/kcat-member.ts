/**
 * A group member through kcat (-G). Records are printed to stdout, assignments to stderr. It only commits automatically and cannot
 * seek. On SIGINT it commits and leaves the group.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { adopt, stopChild } from '../../../support/process.ts';
import { ClientError } from '../commands.ts';
import { KcatRecords, recordFormat } from '../kcat-records.ts';
import { type JoinOptions, Member, type MemberEvent, partitionName } from './member.ts';

const leaveLimitMs = 20_000;
/** kcat exits with this error, and users start it again: https://github.com/confluentinc/librdkafka/issues/5586 */
const noOffsets = /Failed to fetch committed offsets for 0 partition\(s\).*Not coordinator/;
/** `(memberid m): assigned: t [0]`, or `: incremental assignment of 1 partition(s) (memberid m, ...): t [0]` */
const rebalanced =
  /^% Group .* rebalanced\b.*?: (?:incremental )?(assign|revoke)([^:]*): ?((?:\S+ \[\d+\](?:, )?)*)$/;

/** Returns undefined if the line of kcat's stderr reports no change of the assignment. */
export function assignmentChange(line: string): MemberEvent | undefined {
  const [, verb, details = '', list = ''] = rebalanced.exec(line) ?? [];
  if (verb === undefined) return undefined;
  const pairs = [...list.matchAll(/(\S+) \[(\d+)\]/g)];
  const partitions = pairs.map(([, topic = '', number]) => partitionName(topic, Number(number)));
  if (verb === 'assign') return { event: 'assigned', partitions };
  return { event: details.includes('assignment lost') ? 'lost' : 'revoked', partitions };
}

function argumentsOf(options: JoinOptions): string[] {
  const { autoCommitMs = 200, sessionMs = 30_000 } = options;
  const settings = {
    'auto.offset.reset': options.reset ?? 'earliest',
    'session.timeout.ms': sessionMs,
    'heartbeat.interval.ms': 500,
    'fetch.wait.max.ms': 250,
    'topic.metadata.refresh.interval.ms': 1_000,
    'reconnect.backoff.max.ms': 500,
    ...(autoCommitMs === null ? {} : { 'auto.commit.interval.ms': autoCommitMs }),
    ...(options.assignor === undefined ? {} : { 'partition.assignment.strategy': options.assignor }),
    ...(options.instanceId === undefined ? {} : { 'group.instance.id': options.instanceId }),
  };
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
  const topics = options.pattern === undefined ? (options.topics ?? []) : [options.pattern];
  return [...flags, '-E', '-u', '-f', recordFormat, '-G', options.groupId, ...topics];
}

export class KcatMember extends Member {
  readonly #arguments: readonly string[];
  #child: ChildProcess;
  #isEnding = false;

  constructor(name: string, connection: readonly string[], options: JoinOptions) {
    super(name, {
      commit: () => Promise.reject(new ClientError('kcat', { message: 'commits only automatically' })),
      seekToTime: () => Promise.reject(new ClientError('kcat', { message: 'kcat cannot seek in a group' })),
      leave: async () => {
        this.#isEnding = true;
        await stopChild(this.#child, 'SIGINT', leaveLimitMs);
      },
    });
    this.#arguments = [...connection, ...argumentsOf(options)];
    this.#child = this.#start();
  }

  #start(): ChildProcess {
    const child = spawn('kcat', this.#arguments, { stdio: 'pipe' });
    const records = new KcatRecords();
    child.stdout.on('data', (chunk: Buffer) => {
      const read = records.take(chunk);
      if (read.length > 0) this.receive({ event: 'records', records: read });
    });
    createInterface({ input: child.stderr }).on('line', (line) => this.#line(line));
    const failuresBefore = this.failures.length;
    child.once('close', () => {
      if (this.#isEnding || !this.failures.slice(failuresBefore).some((line) => noOffsets.test(line))) return;
      this.receive({ event: 'lost', partitions: this.owned });
      this.#child = this.#start();
    });
    return adopt(child);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  kill(): Promise<boolean> {
    this.#isEnding = true;
    return stopChild(this.#child, 'SIGKILL');
  }

  #line(line: string): void {
    const change = assignmentChange(line);
    if (change !== undefined) this.receive(change);
    else if (line.startsWith('% ERROR')) this.receive({ event: 'failed', message: line });
  }
}
