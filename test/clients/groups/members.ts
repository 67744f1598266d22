// Members of consumer groups that run in real clients. Each one reports its assigned partitions and the records that it has read.

import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer } from '@platformatic/kafka';
import { Kafka, logLevel } from 'kafkajs';
import { goDriver } from '../../support/programs/go.ts';
import { compileJava, kafkaJvm } from '../../support/programs/java.ts';
import { JsonLines } from '../../support/json-lines.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import type { Tool } from '../../support/toolchain.ts';

export interface Place {
  /** `host:port`, or several of them with commas. */
  readonly bootstrap: string;
  readonly groupId: string;
  readonly topic: string;
}

export abstract class Member {
  /** Assigned partitions, sorted. */
  abstract assigned(): readonly number[];
  /** `partition:offset` in order of arrival. */
  readonly records: string[] = [];
  /** Commits the offsets of all records that were read, and leaves the group. */
  abstract leave(): Promise<void>;
  /** Throws if the client has ended, with its last output. */
  assertRunning(): void {}
}

export interface MemberKind {
  readonly name: string;
  readonly tools: readonly Tool[];
  start(place: Place): Promise<Member>;
}

const sessionTimeout = 10_000;
const autocommitMs = 200;
const heartbeatInterval = 300;
const retry = { retries: 50, initialRetryTime: 100, maxRetryTime: 500 };
const ordered = (partitions: readonly number[]): number[] =>
  [...partitions].sort((one, other) => one - other);

class KafkajsMember extends Member {
  readonly #consumer;
  readonly #place: Place;
  #assigned: readonly number[] = [];

  constructor(place: Place) {
    super();
    this.#place = place;
    const kafka = new Kafka({ brokers: place.bootstrap.split(','), logLevel: logLevel.NOTHING, retry });
    this.#consumer = kafka.consumer({
      groupId: place.groupId,
      sessionTimeout,
      heartbeatInterval,
      // kafkajs detects a rebalance only between two fetches.
      maxWaitTimeInMs: heartbeatInterval,
    });
  }

  async start(): Promise<this> {
    const { topic } = this.#place;
    const consumer = this.#consumer;
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      this.#assigned = ordered(payload.memberAssignment[topic] ?? []);
    });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: ({ partition, message }) => {
        this.records.push(`${partition}:${message.offset}`);
        return Promise.resolve();
      },
    });
    return this;
  }

  assigned(): readonly number[] {
    return this.#assigned;
  }

  leave(): Promise<void> {
    return this.#consumer.disconnect();
  }
}

class PlatformaticMember extends Member {
  readonly #consumer: Consumer;
  readonly #place: Place;
  #stream: { close(): Promise<void> } | undefined;
  #isLeaving = false;

  constructor(place: Place) {
    super();
    this.#place = place;
    const { bootstrap, groupId } = place;
    this.#consumer = new Consumer({
      clientId: 'member',
      groupId,
      bootstrapBrokers: bootstrap.split(','),
      retries: 20,
    });
    // The consumer reports a failed attempt to join again, and then repeats it. Without a listener, that would end the test.
    this.#consumer.on('error', () => undefined);
  }

  async start(): Promise<this> {
    await this.#open();
    return this;
  }

  async #open(): Promise<void> {
    const stream = await this.#consumer.consume({
      topics: [this.#place.topic],
      mode: 'committed',
      fallbackMode: 'earliest',
      sessionTimeout,
      heartbeatInterval,
      autocommit: autocommitMs,
      maxWaitTime: 200,
    });
    // The stream recovers from some errors by itself. Others end it, and its user must open a new one.
    stream.on('error', () => undefined);
    stream.once('close', () => void this.#reopen());
    this.#stream = stream;
    stream.on('data', ({ partition, offset }) => this.records.push(`${partition}:${offset}`));
  }

  async #reopen(): Promise<void> {
    while (!this.#isLeaving) {
      try {
        return await this.#open();
      } catch {
        await sleep(autocommitMs);
      }
    }
  }

  assigned(): readonly number[] {
    const own = this.#consumer.assignments?.find(({ topic }) => topic === this.#place.topic);
    return ordered(own?.partitions ?? []);
  }

  async leave(): Promise<void> {
    // The stream never closes if one of its commits is rejected at the same time, for example because another member leaves: it
    // waits for an event that a destroyed stream does not emit. So give the auto-commit time, and limit the wait for the stream.
    await sleep(2 * autocommitMs);
    this.#isLeaving = true;
    // Closing only the consumer would not commit the offsets of its stream.
    await Promise.race([this.#stream?.close(), sleep(sessionTimeout, undefined, { ref: false })]);
    await this.#consumer.close(true);
  }
}

export type GroupProtocol = 'classic' | 'consumer';

/** A member in a separate process, which reports events as lines of JSON. */
export class ProgramMember extends Member {
  readonly #lines: JsonLines;
  #assigned: readonly number[] = [];
  /** Topics of the assigned partitions, if the program reports them. */
  topics: readonly string[] = [];

  constructor(command: string, args: readonly string[]) {
    super();
    this.#lines = new JsonLines(command, [...args], (event) => {
      if (event['event'] === 'assigned') {
        this.#assigned = ordered(event['partitions'] as number[]);
        this.topics = (event['topics'] as string[] | undefined) ?? [];
      } else this.records.push(`${event['partition'] as number}:${event['offset'] as number}`);
    });
  }

  assigned(): readonly number[] {
    return this.#assigned;
  }

  leave(): Promise<void> {
    return this.#lines.close();
  }

  override assertRunning(): void {
    if (this.#lines.ended !== undefined) throw this.#lines.ended;
  }
}

const here = dirname(fileURLToPath(import.meta.url));

async function confluent({ bootstrap, groupId, topic }: Place, protocol: GroupProtocol): Promise<Member> {
  const program = join(here, 'confluent_member.py');
  return new ProgramMember(await pythonInterpreter(), ['-u', program, bootstrap, groupId, topic, protocol]);
}

/** `kind` tells if `subscription` is a topic name, an RE2 pattern or a Java pattern. */
export async function javaMember(
  { bootstrap, groupId }: Pick<Place, 'bootstrap' | 'groupId'>,
  kind: 'topic' | 'pattern' | 'java-pattern',
  subscription: string,
  ...configs: readonly string[]
): Promise<ProgramMember> {
  const classPath = await compileJava('group-member', [join(here, 'GroupMember.java')]);
  const args = [...kafkaJvm(128), '-cp', classPath, 'GroupMember', bootstrap, groupId, kind, subscription];
  return new ProgramMember('java', [...args, ...configs]);
}

/** Members of the new protocol (KIP-848). */
export const consumerKinds: readonly MemberKind[] = [
  {
    name: 'Java consumer, group.protocol=consumer',
    tools: ['java'],
    start: (place) => javaMember(place, 'topic', place.topic, 'group.protocol=consumer'),
  },
  {
    name: 'confluent-kafka-python, group.protocol=consumer',
    tools: ['python'],
    start: (place) => confluent(place, 'consumer'),
  },
];

export const franzGoKind: MemberKind = {
  name: 'franz-go',
  tools: ['go'],
  start: async ({ bootstrap, groupId, topic }) =>
    new ProgramMember(await goDriver('franz-endurance'), ['group', bootstrap, groupId, topic]),
};

export const memberKinds: readonly MemberKind[] = [
  { name: 'kafkajs', tools: [], start: (place) => new KafkajsMember(place).start() },
  { name: '@platformatic/kafka', tools: [], start: (place) => new PlatformaticMember(place).start() },
  {
    name: 'confluent-kafka-python',
    tools: ['python'],
    start: (place) => confluent(place, 'classic'),
  },
];
