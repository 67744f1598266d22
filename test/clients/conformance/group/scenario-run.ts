/**
 * One run of a scenario with one client: its topics, its members, and the states that it waits for. `end` stops everything that the
 * run started. The timeout of a wait is long enough for slow machines. A failure reports the state of each member.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CompressionName } from '../../../../common/port/compression.ts';
import type { NewRecord } from '../../../../client/batch-encoder.ts';
import { MachineFault } from '../../../support/machine-fault.ts';
import { patienceMs } from '../../../support/patience.ts';
import { mustHold, Violation } from '../../../support/violation.ts';
import { record } from '../../../support/wire/batch.ts';
import { type AnyFixture, topicName } from '../fixture.ts';
import { BrokerRequests } from './broker-requests.ts';
import type { Column } from './columns.ts';
import { type GroupClient, type JoinOptions, type Member, partitionName } from './member.ts';
import { Owners, partitionsWithTwoOwners } from './owners.ts';

const pollMs = 20;
/** An assignment counts as final after it was stable for this time, which is longer than a heartbeat. */
const stableMs = 700;
const loadEveryMs = 10;

/** Default group and protocol: those of this run. */
export type ScenarioJoin = Omit<JoinOptions, 'groupId'> & { readonly groupId?: string };

export class ScenarioRun {
  readonly column: Column;
  readonly fixture: AnyFixture;
  readonly requests: BrokerRequests;
  /** Unique prefix for the names of topics and groups. */
  readonly prefix: string;
  readonly #members: Member[] = [];
  readonly #stopsOfLoads: (() => Promise<unknown>)[] = [];
  readonly #owners = new Map<string, Owners>();

  constructor(column: Column, fixture: AnyFixture) {
    this.column = column;
    this.fixture = fixture;
    this.requests = new BrokerRequests(fixture.peer.bootstrap);
    this.prefix = topicName(column.name);
  }

  async topic(
    partitions: number,
    suffix = 't',
    configs: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const topic = `${this.prefix}-${suffix}`;
    await this.requests.createTopic(topic, { partitions, configs });
    return topic;
  }

  /** Joins a member in the shared process of the client. */
  async join(options: ScenarioJoin): Promise<Member> {
    return this.joinThrough(await this.fixture.client(this.column.kind), options);
  }

  /** Joins a member in a separate process, which the scenario may kill or pause. */
  async joinApart(options: ScenarioJoin): Promise<{ readonly client: GroupClient; readonly member: Member }> {
    const client = await this.processApart();
    return { client, member: await this.joinFrom(client, options) };
  }

  /** Starts a separate process for one member. */
  processApart(): Promise<GroupClient> {
    return this.fixture.clientApart(this.column.kind);
  }

  /** Joins a member in a process that the scenario may kill. Its partitions are not checked for two owners. */
  async joinFrom(client: GroupClient, options: ScenarioJoin): Promise<Member> {
    const member = await client.join({
      groupId: this.prefix,
      protocol: this.column.protocol,
      ...options,
    });
    this.#members.push(member);
    return member;
  }

  /** Joins a member through any client. The partitions of members of the same client are checked for two owners. */
  async joinThrough(client: GroupClient, options: ScenarioJoin): Promise<Member> {
    const { protocol } = this.column;
    const member = await client.join({ groupId: this.prefix, protocol, ...options });
    const process = `${client.name} ${options.groupId ?? ''}`;
    const owners = this.#owners.get(process) ?? new Owners({ apart: client.membersApart });
    this.#owners.set(process, owners);
    owners.watch(member);
    this.#members.push(member);
    return member;
  }

  async leave(member: Member): Promise<void> {
    for (const owners of this.#owners.values()) owners.forget(member);
    await member.leave();
  }

  /** Writes to each partition. Returns the positions of the records. */
  write(topic: string, partitions: number, perPartition = 5): Promise<string[]> {
    const records = Array.from({ length: perPartition }, (_, at) => record(`value ${at}`));
    return this.#write(topic, new Map(Array.from({ length: partitions }, (_, at) => [at, records])));
  }

  /** Writes one batch. Returns the positions of its records. */
  writeBatch(
    topic: string,
    partition: number,
    records: readonly NewRecord[],
    codec?: CompressionName,
  ): Promise<string[]> {
    return this.#write(topic, new Map([[partition, records]]), codec);
  }

  async #write(
    topic: string,
    records: ReadonlyMap<number, readonly NewRecord[]>,
    codec?: CompressionName,
  ): Promise<string[]> {
    const offsets = await this.requests.write(topic, records, codec);
    return [...records].flatMap(([partition, own]) =>
      own.map((_, at) => `${partitionName(topic, partition)}@${offsets.get(partition)! + at}`),
    );
  }

  /** Writes continuously. The returned function stops it and returns the positions of the records. */
  load(topic: string, partitions: number): () => Promise<string[]> {
    const written: string[] = [];
    let stopped = false;
    const writing = (async () => {
      while (!stopped) {
        written.push(...(await this.write(topic, partitions, 2)));
        await sleep(loadEveryMs);
      }
    })();
    const stop = async (): Promise<string[]> => {
      stopped = true;
      await writing;
      return written;
    };
    this.#stopsOfLoads.push(stop);
    return stop;
  }

  /** Waits until the members share the partitions evenly, each with one owner, and the assignment is stable. */
  async untilShared(members: readonly Member[], partitions: readonly string[]): Promise<void> {
    const share = partitions.length / members.length;
    const evenly = ({ owned }: Member): boolean =>
      owned.length >= Math.floor(share) && owned.length <= Math.ceil(share);
    let since = Number.POSITIVE_INFINITY;
    const failure = await this.#failureOfWait(
      `${members.length} members share ${partitions.length} partitions`,
      () => {
        const owned = members.flatMap((member) => member.owned);
        const shared =
          members.every(evenly) && owned.toSorted().join(' ') === partitions.toSorted().join(' ');
        since = shared ? Math.min(since, performance.now()) : Number.POSITIVE_INFINITY;
        return performance.now() - since >= stableMs;
      },
    );
    if (failure === undefined) return;
    // A slow machine can delay an assignment, but it cannot give a partition a second owner.
    const contested = await partitionsWithTwoOwners(members);
    if (contested.length > 0) throw new Violation(`two members own ${contested.join(', ')}; ${failure}`);
    throw new MachineFault('timeout', failure);
  }

  /** Waits until each record was read by at least one member. */
  async untilRead(members: readonly Member[], places: readonly string[]): Promise<void> {
    await this.until(`${places.length} records are read`, () => {
      const read = new Set(members.flatMap((member) => member.places));
      return places.every((place) => read.has(place));
    });
  }

  /** Waits until the group has committed the end offsets of all partitions. */
  async untilCommitted(topic: string, partitions: number): Promise<void> {
    const ends = await this.requests.endOffsets(topic, partitions);
    await this.until('all offsets are committed', async () => {
      const committed = await this.requests.committed(this.prefix, topic);
      return [...ends].every(([partition, end]) => committed.get(partition) === end);
    });
  }

  /** Waits for a result, such as records that are read. Without it the result is wrong, however slow the machine is. */
  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const failure = await this.#failureOfWait(what, condition);
    if (failure !== undefined) throw new Violation(failure);
  }

  async #failureOfWait(
    what: string,
    condition: () => boolean | Promise<boolean>,
  ): Promise<string | undefined> {
    const deadline = performance.now() + patienceMs;
    while (!(await condition())) {
      if (performance.now() > deadline) {
        const members = this.#members.map((member) => `\n  ${member.toString()}`);
        const group = await this.requests.describe(this.prefix);
        return `${what}: not within ${patienceMs} ms${members.join('')}\n  for the broker: ${group}`;
      }
      await sleep(pollMs);
    }
    return undefined;
  }

  /**
   * The returned function tells whether a new coordinator has forced one of `members` to rejoin since this call. The coordinator must have
   * changed, and the member must have reported the loss of its partitions or an error. As in Apache Kafka, a generation is stored only with
   * its assignment, so a new coordinator rejects one that had none yet.
   */
  async watchCoordinator(): Promise<(members: readonly Member[]) => Promise<boolean>> {
    const before = await this.requests.coordinatorEpoch(this.prefix);
    return async (members) =>
      members.some(({ wasInterrupted }) => wasInterrupted) &&
      (await this.requests.coordinatorEpoch(this.prefix)) > before;
  }

  /** Stops everything that the run started. Fails if a partition had two owners at a time. */
  async end(): Promise<void> {
    // Check before the members leave: members that leave together do not report their revocations.
    const violations = [...this.#owners.values()].flatMap((owners) => [...owners.violations]);
    await Promise.allSettled(this.#members.map((member) => member.leave()));
    await Promise.allSettled(this.#stopsOfLoads.map((stop) => stop()));
    this.requests.close();
    await mustHold('no partition has two owners', () => assert.deepEqual(violations, []));
  }
}

/** Names of the first `count` partitions of a topic. */
export function partitionsOf(topic: string, count: number): string[] {
  return Array.from({ length: count }, (_, partition) => partitionName(topic, partition));
}
