/**
 * A member of a consumer group on its own machine. It reads its partitions and commits its positions.
 *
 * A commit without a response may still arrive, and replace a newer one. So the member then leaves the group, and joins with another
 * member id.
 */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { Cluster } from '../../../client/cluster.ts';
import { Consumer } from '../../../client/consumer.ts';
import { ApiError, KafkaClientError } from '../../../client/errors.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import type { AuditedTopic, Auditor } from '../../support/history/auditor.ts';
import { brokerPort } from '../world/sim-broker.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { CommittedPositions } from './committed-positions.ts';
import { GroupSession } from './group-session.ts';

export interface GroupMemberOptions {
  readonly machine: SimMachine;
  readonly brokers: readonly SimMachine[];
  readonly groupId: string;
  readonly topic: AuditedTopic;
  readonly auditor: Auditor;
  readonly positions: CommittedPositions;
  /** Longest pause between two heartbeats. */
  readonly pauseMsMax: number;
}

interface OwnedPartition {
  /** Name of the reader in the history: a new one each time that the member gets the partition. */
  readonly reader: string;
  next: number;
}

const endsMembership = (error: KafkaClientError): boolean =>
  error instanceof ApiError &&
  (error.code === errorCode.UNKNOWN_MEMBER_ID || error.code === errorCode.FENCED_MEMBER_EPOCH);

/** The next heartbeat tells the new epoch. */
const hasOldEpoch = (error: KafkaClientError): boolean =>
  error instanceof ApiError && error.code === errorCode.STALE_MEMBER_EPOCH;

export class GroupMember {
  readonly #options: GroupMemberOptions;
  readonly #cluster: Cluster;
  readonly #owned = new Map<number, OwnedPartition>();
  #partitionsOwned = 0;
  /** Never resolves. */
  readonly done: Promise<never>;

  constructor(options: GroupMemberOptions) {
    this.#options = options;
    const { machine, brokers } = options;
    this.#cluster = new Cluster(machine.ports, {
      bootstrap: brokers.map(({ address }) => ({ host: address, port: brokerPort })),
      clientId: machine.address,
      connectTimeoutMs: 1_000,
      requestTimeoutMs: 2_000,
      retryTimeoutMs: 0,
    });
    this.done = this.#run();
  }

  async #run(): Promise<never> {
    const { machine, groupId, topic } = this.#options;
    for (;;) {
      const memberId = machine.ports.random.uuid();
      const session = new GroupSession({ cluster: this.#cluster, groupId, memberId, topic: topic.topic });
      this.#owned.clear();
      while (await this.#continues(() => this.#turn(session, memberId))) {
        if (session.hasUnansweredCommit) break;
        await this.#pause();
      }
      let hasLeft = false;
      const leave = async (): Promise<void> => {
        await session.leave();
        hasLeft = true;
      };
      while (!hasLeft && (await this.#continues(leave))) await this.#pause();
    }
  }

  #pause(): Promise<void> {
    const { machine, pauseMsMax } = this.#options;
    const { random, timers } = machine.ports;
    return new Promise((resolve) => void timers.after(random.uint32() % pauseMsMax, resolve));
  }

  /** Returns false if the coordinator does not know the member any more. */
  async #continues(work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      if (endsMembership(error)) return false;
      if (error.retriable || hasOldEpoch(error)) return true;
      throw error;
    }
  }

  async #turn(session: GroupSession, memberId: string): Promise<void> {
    const assigned = await session.heartbeat([...this.#owned.keys()]);
    for (const partition of this.#owned.keys())
      if (!assigned.includes(partition)) this.#owned.delete(partition);
    const added = assigned.filter((partition) => !this.#owned.has(partition));
    if (added.length > 0) await this.#begin(session, { memberId, added });
    if (this.#owned.size === 0) return;
    await this.#read();
    const { positions } = this.#options;
    const offsets = new Map([...this.#owned].map(([partition, { next }]) => [partition, next]));
    await session.commit(offsets);
    for (const [partition, offset] of offsets) positions.acknowledged(partition, offset);
  }

  async #begin(
    session: GroupSession,
    { memberId, added }: { readonly memberId: string; readonly added: readonly number[] },
  ): Promise<void> {
    const { positions } = this.#options;
    const before = new Map(added.map((partition) => [partition, positions.of(partition)]));
    for (const [partition, offset] of await session.committed(added)) {
      const next = Math.max(offset, 0);
      positions.fetched(partition, next, before.get(partition) ?? 0);
      this.#owned.set(partition, { reader: `${memberId}/${this.#partitionsOwned++}`, next });
    }
  }

  /** Reads all partitions to their present ends. */
  async #read(): Promise<void> {
    const {
      machine,
      topic: { topic },
      auditor,
    } = this.#options;
    const { crc32c } = machine.ports;
    const query = { topic, partitions: [...this.#owned.keys()], timestamp: latestTimestamp };
    const ends = await listOffsets(this.#cluster, query);
    const ranges = [...this.#owned].map(([partition, { next }]) => ({
      partition,
      start: next,
      end: ends.get(partition) ?? next,
    }));
    const route = await this.#cluster.route(topic);
    const consumer = new Consumer(this.#cluster, route, { crc32c, maxWaitMs: 100, readCommitted: false });
    for await (const consumed of consumer.batches(ranges)) {
      const partition = this.#owned.get(consumed.partition)!;
      await auditor.take(partition.reader, topic, consumed);
      partition.next = Math.min(consumed.batch.lastOffset + 1, consumed.end);
    }
  }
}
