/**
 * The Java clients of Apache Kafka 4.4 in one JVM (ShareDriver.java), as users of queues. The value of a record begins with its number.
 * Times are milliseconds on the clock of that JVM.
 */
import { join } from 'node:path';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { JsonLines, type JsonObject } from '../../support/json-lines.ts';
import { patienceMs } from '../../support/patience.ts';
import { compileJava, kafkaJvm } from '../../support/programs/java.ts';

export type Config = Readonly<Record<string, string | number | boolean>>;

export interface JavaRecord {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly deliveryCount: number;
  readonly headers: Readonly<Record<string, string>>;
}

export interface Records {
  /** The first number. Default: 0. */
  readonly from?: number;
  readonly count: number;
  /** Keys and partitions take turns. Default: no keys, and one partition. */
  readonly keys?: number;
  readonly partitions?: number;
  /** Further bytes of a value. With them, it also holds the time of its send. */
  readonly padding?: number;
  readonly transaction?: 'commit' | 'abort';
  readonly config?: Config;
}

export interface WorkerOptions {
  readonly workers: number;
  readonly config?: Config;
  /** Time for one record. */
  readonly workMs?: number;
  /** The middle one of each so many records is always released, or only in its first delivery. */
  readonly failEvery?: number;
  readonly releaseEvery?: number;
  /** Default: true. */
  readonly keepsHistory?: boolean;
}

export interface Delivery {
  readonly number: number;
  readonly deliveryCount: number;
  /** False: the worker has released the record. */
  readonly isAccepted: boolean;
  readonly producedAt: number;
  readonly receivedAt: number;
  /** Before the acknowledgement was sent. */
  readonly acknowledgedAt: number;
  /** Null if the commit has failed. */
  readonly confirmedAt: number | null;
}

export interface Progress {
  /** Distinct records that a worker has accepted, with or without a confirmation. */
  readonly accepted: number;
  readonly lastAcceptedAt: number;
  /** Releases in the fifth delivery. */
  readonly lastAttempts: number;
  readonly now: number;
}

interface GroupDescription {
  readonly state: string;
  readonly coordinator: number;
  readonly partitionsOfMembers: readonly number[];
}

export const explicit: Config = { 'share.acknowledgement.mode': 'explicit' };

export class ShareDriver {
  readonly #lines: JsonLines;

  private constructor(lines: JsonLines) {
    this.#lines = lines;
  }

  static async start(bootstrap: string): Promise<ShareDriver> {
    const sources = ['ShareDriver.java', 'WorkerPool.java'].map((file) => join(import.meta.dirname, file));
    const classPath = await compileJava('share-driver', sources);
    return new ShareDriver(
      new JsonLines('java', [...kafkaJvm(512), '-cp', classPath, 'ShareDriver', bootstrap]),
    );
  }

  /** Rejects with the stack trace of Java. */
  async ask<Result = true>(op: string, fields: JsonObject = {}): Promise<Result> {
    const { result, error } = await this.#lines.ask({ op, ...fields }, patienceMs);
    if (typeof error === 'string') throw new Error(`${op}: ${error}`);
    return result as Result;
  }

  /** Creates a group and a topic with this name. `replicas` has the brokers of each partition. */
  async createQueue(
    name: string,
    replicas: readonly (readonly number[])[],
    config: Config = {},
  ): Promise<Queue> {
    // Settings come first, so a broker that knows the topic knows them too.
    await this.ask('configure', {
      group: name,
      config: { 'share.auto.offset.reset': 'earliest', ...config },
    });
    await this.ask('createTopic', { topic: name, replicas });
    return new Queue(this, name);
  }

  async createDeadLetterTopic(topic: string, replicas: readonly number[]): Promise<void> {
    const config = { 'errors.deadletterqueue.group.enable': true, 'min.insync.replicas': 1 };
    await this.ask('createTopic', { topic, replicas: [replicas], config });
  }

  /** Returns all records of partition 0. */
  read(topic: string): Promise<JavaRecord[]> {
    return this.ask('read', { topic });
  }

  close(): Promise<void> {
    return this.#lines.close();
  }
}

/** A share group and its topic. */
export class Queue {
  readonly #driver: ShareDriver;
  readonly name: string;
  readonly topic: string;
  #clients = 0;

  constructor(driver: ShareDriver, name: string, topic: string = name) {
    this.#driver = driver;
    this.name = name;
    this.topic = topic;
  }

  ask<Result = true>(op: string, fields: object = {}): Promise<Result> {
    return this.#driver.ask(op, { group: this.name, topic: this.topic, ...fields });
  }

  /** A few records go into one batch. */
  async produce(records: Records): Promise<void> {
    await this.ask('produce', { ...records, config: { 'linger.ms': 1000, ...records.config } });
  }

  describe(): Promise<GroupDescription> {
    return this.ask('describeGroup');
  }

  /** By partition. */
  offsets(): Promise<{ start: number; lag: number }[]> {
    return this.ask('offsets');
  }

  /** Waits until the start offsets that the share coordinator has stored add up to this number. */
  async untilFinished(offsets: number): Promise<void> {
    await eventually(
      () => this.offsets(),
      (all) => all.reduce((sum, { start }) => sum + start, 0) === offsets,
    );
  }

  async consumer(config: Config = explicit): Promise<JavaConsumer> {
    const name = `${this.name}-${this.#clients++}`;
    await this.ask('open', { name, config });
    return new JavaConsumer(this, name);
  }

  /** Resolves when each worker has an assignment. */
  async workers(options: WorkerOptions): Promise<Workers> {
    const name = `${this.name}-${this.#clients++}`;
    await this.ask('startWorkers', { name, ...options, config: { ...explicit, ...options.config } });
    await eventually(
      () => this.#driver.ask<string[]>('listGroups'),
      (groups) => groups.includes(this.name),
    );
    await eventually(
      () => this.describe(),
      ({ partitionsOfMembers }) =>
        partitionsOfMembers.filter((count) => count > 0).length === options.workers,
    );
    return new Workers(this, name);
  }
}

export class JavaConsumer {
  readonly #queue: Queue;
  readonly #name: string;

  constructor(queue: Queue, name: string) {
    this.#queue = queue;
    this.#name = name;
  }

  /** One call of `poll`, which waits up to 100 ms. */
  poll(): Promise<JavaRecord[]> {
    return this.#queue.ask('poll', { name: this.#name });
  }

  /** Polls until it gets records. */
  next(): Promise<JavaRecord[]> {
    return eventually(
      () => this.poll(),
      (records) => records.length > 0,
    );
  }

  /** Acknowledges the records of the last poll, in their order, and calls `commitSync`. Returns the names of its exceptions. */
  commit(...types: readonly ('accept' | 'release' | 'reject' | 'renew')[]): Promise<string[]> {
    return this.#queue.ask('commit', { name: this.#name, types });
  }

  /** Accepts the records of the last poll, which are of one partition. Returns true if the leader has confirmed that. */
  acceptAll(): Promise<boolean> {
    return this.#queue.ask('acceptAll', { name: this.#name });
  }

  async close(): Promise<void> {
    await this.#queue.ask('close', { name: this.#name });
  }
}

export class Workers {
  readonly #queue: Queue;
  readonly #name: string;

  constructor(queue: Queue, name: string) {
    this.#queue = queue;
    this.#name = name;
  }

  progress(): Promise<Progress> {
    return this.#queue.ask('progress', { name: this.#name });
  }

  /** Fails only if nothing changes for a long time. */
  async until(holds: (progress: Progress) => boolean): Promise<Progress> {
    let last = await this.progress();
    while (!holds(last)) {
      const { accepted } = last;
      last = await eventually(
        () => this.progress(),
        (progress) => holds(progress) || progress.accepted > accepted + 1000,
      );
    }
    return last;
  }

  untilAccepted(count: number): Promise<Progress> {
    return this.until(({ accepted }) => accepted >= count);
  }

  /** Paused workers stay members, and do not poll. */
  async pause(isPaused: boolean): Promise<void> {
    await this.#queue.ask('pauseWorkers', { name: this.#name, isPaused });
  }

  /** Closes the consumers. Returns all their deliveries. */
  stop(): Promise<Delivery[]> {
    return this.#queue.ask('stopWorkers', { name: this.#name });
  }
}
