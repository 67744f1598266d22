/** A group member of @platformatic/kafka: one consumer and one message stream. */
import {
  Consumer,
  type ConsumeOptions,
  type ConsumerOptions,
  cooperativeStickyAssigner,
  type MessagesStream,
  findErrorBy,
  NetworkError,
} from '@platformatic/kafka';
import { type Command, tell, toText } from './json-lines.ts';
import { type DriverMember, Ownership } from './ownership.ts';
import { platformaticSecurity } from './security.ts';

type Bytes = Buffer;
type Options = ConsumerOptions<Bytes, Bytes, Bytes, Bytes>;
type StreamOptions = ConsumeOptions<Bytes, Bytes, Bytes, Bytes>;

const bytes = (data?: Buffer): Buffer | undefined => data;

/**
 * A member that has used up its retries of a group request never rejoins, so these must outlast the change of a coordinator. Requests to a
 * leader must give up soon, because their retries go to the same broker.
 */
const retryDelay = (_client: object, operation: string, attempt: number): number =>
  operation === 'fetch' || operation === 'listOffsets' ? 200 : Math.min(200 * attempt, 2_000);

function groupOptions(command: Command): Partial<Options> {
  const instance = command.instanceId === undefined ? {} : { groupInstanceId: command.instanceId };
  if (command.protocol === 'consumer') return { groupProtocol: 'consumer', ...instance };
  const session = { sessionTimeout: command.sessionMs, heartbeatInterval: command.heartbeatMs };
  if (command.assignor !== 'cooperative-sticky') return { ...session, ...instance };
  return {
    ...session,
    ...instance,
    protocols: [{ name: 'cooperative-sticky', version: 3 }],
    partitionAssigner: cooperativeStickyAssigner,
  };
}

export class PlatformaticMember implements DriverMember {
  readonly #consumer: Consumer;
  readonly #command: Command;
  readonly #ownership: Ownership;
  readonly #next = new Map<
    string,
    { topic: string; partition: number; offset: bigint; leaderEpoch: number }
  >();
  #stream: MessagesStream<Bytes, Bytes, Bytes, Bytes> | undefined;

  private constructor(bootstrap: string[], command: Command) {
    this.#command = command;
    this.#ownership = new Ownership(command.member);
    this.#consumer = new Consumer({
      clientId: 'platformatic-member',
      groupId: command.groupId,
      bootstrapBrokers: bootstrap,
      ...platformaticSecurity,
      retries: 20,
      retryDelay,
      metadataMaxAge: 1_000,
      ...groupOptions(command),
    } as Options);
  }

  static async join(bootstrap: string[], command: Command): Promise<PlatformaticMember> {
    const member = new PlatformaticMember(bootstrap, command);
    await member.#run();
    return member;
  }

  async #run(): Promise<void> {
    const consumer = this.#consumer;
    const cooperative =
      this.#command.assignor === 'cooperative-sticky' || this.#command.protocol === 'consumer';
    // `close` makes a running rejoin fail. Without a listener, that error is thrown inside of `close`, which then never ends.
    consumer.on('error', (error) => this.#report(error));
    consumer.on('consumer:group:join', () => this.#ownership.setAssignment(this.#assigned()));
    if (this.#command.protocol === 'consumer') {
      // The client emits no event for changes that come with a heartbeat.
      consumer.on('consumer:heartbeat:end', () => this.#ownership.follow(this.#assigned()));
      consumer.on('consumer:heartbeat:start', () => this.#ownership.follow(this.#assigned()));
    }
    consumer.on('consumer:group:rebalance', () => {
      if (cooperative) this.#ownership.setAssignment(this.#assigned());
      else this.#ownership.revokeAll();
    });
    const { reset } = this.#command;
    await this.#open({ mode: 'committed', fallbackMode: reset });
  }

  #report(error: unknown): void {
    tell({ event: 'failed', member: this.#command.member, message: String(error) });
  }

  #assigned(): (readonly [string, number])[] {
    const assigned = this.#consumer.assignments ?? [];
    return assigned.flatMap(({ topic, partitions }) => partitions.map((one) => [topic, one] as const));
  }

  async #open(start: Pick<StreamOptions, 'mode' | 'fallbackMode' | 'offsets'>): Promise<void> {
    const { topics, autoCommitMs, member } = this.#command;
    const replaced = this.#stream;
    const stream = await this.#consumer.consume({
      topics: [...topics],
      autocommit: autoCommitMs ?? false,
      maxWaitTime: 250,
      deserializers: { key: bytes, value: bytes, headerKey: bytes, headerValue: bytes },
      ...start,
    } as StreamOptions);
    stream.on('error', (error) => {
      this.#report(error);
      // The client does not look for a new leader while it retries, so a stream can fail when its broker stops. Applications open a new one.
      if (this.#stream === stream && findErrorBy(error, 'code', NetworkError.code) !== null)
        this.#open(start).catch((again: unknown) => this.#report(again));
    });
    stream.on('data', ({ topic, partition, offset, timestamp, key, value, headers }) => {
      const record = {
        topic,
        partition,
        offset: Number(offset),
        timestamp: Number(timestamp),
        key: toText(key),
        value: toText(value),
        headers: [...headers].map(([name, data]) => [String(name), toText(data)]),
      };
      this.#next.set(`${topic}-${partition}`, {
        topic,
        partition,
        offset: offset + 1n,
        leaderEpoch: -1,
      });
      tell({ event: 'records', member, records: [record] });
    });
    // The member may have left meanwhile, or opened another stream.
    if (this.#stream === replaced) this.#stream = stream;
    else await stream.close();
  }

  commit(): Promise<void> {
    return this.#consumer.commit({ offsets: [...this.#next.values()] });
  }

  /** A stream cannot seek, so a new stream with other start offsets replaces it. */
  async seekToTime(time: number): Promise<void> {
    const found = await this.#consumer.listOffsets({
      topics: [...this.#command.topics],
      timestamp: BigInt(time),
    });
    const offsets = this.#ownership.owned.map(([topic, partition]) => ({
      topic,
      partition,
      offset: found.get(topic)?.[partition] ?? 0n,
    }));
    const before = this.#stream;
    await this.#open({ mode: 'manual', offsets });
    await before?.close();
  }

  async leave(): Promise<void> {
    const stream = this.#stream;
    this.#stream = undefined;
    // Closing only the consumer would not commit the records that its stream has read.
    await stream?.close();
    await this.#consumer.close(true);
  }
}
