/**
 * A member of a share group that takes the records of one topic.
 *
 * Invariants:
 * - Only `acknowledge` finishes a record. A record without a verdict returns to the queue at `close`, or when its lock expires.
 * - Each leader has at most one request in flight. So the caller acknowledges a delivery before it polls again.
 * - After a leader change or a lost connection, `poll` continues within the retry timeout. It rejects with other errors.
 */
import type { Crc32c } from '../../common/port/checksum.ts';
import type { Compression } from '../../common/port/compression.ts';
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { ShareFetchResponsePartition } from '../../common/protocol/generated/share-fetch.ts';
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { wholeRecordBytes } from '../../common/protocol/writer.ts';
import { openBatch, splitBatches } from '../batch-decoder.ts';
import type { Cluster } from '../cluster.ts';
import { CorruptBatchError, KafkaClientError, PartitionError } from '../errors.ts';
import { retryPauseMs } from '../retry.ts';
import { byLeader, type TopicRoute } from '../route.ts';
import { LeaderSession, type OffsetVerdict, type ShareVerdict } from './leader-session.ts';
import { ShareHeartbeats, type ShareMemberName } from './share-heartbeats.ts';

export interface ShareConsumerOptions extends ShareMemberName {
  readonly crc32c: Crc32c;
  readonly compression: Compression;
  readonly maxWaitMs: number;
}

export interface QueuedRecord {
  readonly partition: number;
  readonly record: KafkaRecord;
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
}

export interface ShareDelivery {
  readonly records: readonly QueuedRecord[];
  /** Resolves when the verdicts are committed. Rejects with a KafkaClientError; the records may then come again. */
  acknowledge(verdictOf: (record: QueuedRecord) => ShareVerdict | undefined): Promise<void>;
}

interface SessionResult {
  readonly leaderId: number;
  readonly route: TopicRoute;
  readonly answers: readonly ShareFetchResponsePartition[];
  readonly error: KafkaClientError | undefined;
}

const nothing: ShareDelivery = { records: [], acknowledge: () => Promise.resolve() };
const unassignedPauseMs = 50;

export class ShareConsumer {
  readonly #cluster: Cluster;
  readonly #options: ShareConsumerOptions;
  readonly #heartbeats: ShareHeartbeats;
  readonly #sessions = new Map<number, LeaderSession>();
  readonly #fetches = new Map<number, Promise<SessionResult>>();
  /** By the ID of a leader whose fetches fail. */
  readonly #failures = new Map<number, { readonly sinceMs: number; attempts: number }>();
  #route: TopicRoute;
  #joining: Promise<void> | undefined;
  #isClosed = false;

  constructor(cluster: Cluster, route: TopicRoute, options: ShareConsumerOptions) {
    this.#cluster = cluster;
    this.#route = route;
    this.#options = options;
    this.#heartbeats = new ShareHeartbeats(cluster, options, route.topic);
  }

  /** Returns the next response of one leader, which may have no records. The first call joins the group. */
  async poll(maxRecords: number): Promise<ShareDelivery> {
    await (this.#joining ??= this.#heartbeats.join());
    if (this.#heartbeats.failure !== undefined) throw this.#heartbeats.failure;
    if (this.#isClosed) return nothing;
    const assigned = this.#heartbeats.assignment.find(
      ({ topicId }) => topicId === this.#route.topicId,
    )?.partitions;
    for (const [leaderId, partitions] of byLeader(this.#route, assigned ?? []))
      if (!this.#fetches.has(leaderId))
        this.#fetches.set(leaderId, this.#fetchFrom(leaderId, partitions, maxRecords));
    if (this.#fetches.size === 0) {
      // The topic may have been deleted and created again.
      if (this.#heartbeats.assignment.length > 0) await this.#findLeaders();
      await sleep(this.#cluster.ports.timers, unassignedPauseMs);
      return nothing;
    }
    const result = await Promise.race(this.#fetches.values());
    this.#fetches.delete(result.leaderId);
    if (this.#isClosed) return nothing;
    if (result.error === undefined) this.#failures.delete(result.leaderId);
    else await this.#recover(result.leaderId, result.error);
    return this.#deliveryOf(result);
  }

  /** Gives the records without a verdict back, and leaves the group. It does not reject. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#sessions.values(), (session) => session.close()));
    await this.#heartbeats.leave();
  }

  /** Returns a KafkaClientError instead of rejecting. A rejection would be unhandled if the caller has stopped polling. */
  async #fetchFrom(
    leaderId: number,
    partitions: readonly number[],
    maxRecords: number,
  ): Promise<SessionResult> {
    const route = this.#route;
    try {
      if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, route.topic, partitions[0]!);
      const session =
        this.#sessions.get(leaderId) ?? new LeaderSession(this.#cluster, this.#options, leaderId);
      this.#sessions.set(leaderId, session);
      const answers = await session.acquire(route, {
        partitions,
        maxRecords,
        maxWaitMs: this.#options.maxWaitMs,
      });
      const failed = answers.find((answer) => answer.errorCode !== errorCode.NONE);
      const error =
        failed &&
        new PartitionError(failed.errorCode, route.topic, failed.partitionIndex, failed.errorMessage);
      return { leaderId, route, answers, error };
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      return { leaderId, route, answers: [], error };
    }
  }

  async #recover(leaderId: number, error: KafkaClientError): Promise<void> {
    const { clock, timers } = this.#cluster.ports;
    const failure = this.#failures.get(leaderId) ?? { sinceMs: clock.monotonic(), attempts: 0 };
    this.#failures.set(leaderId, failure);
    if (!error.retriable || clock.monotonic() - failure.sinceMs > this.#cluster.retryTimeoutMs) throw error;
    await sleep(timers, retryPauseMs(++failure.attempts));
    await this.#findLeaders();
  }

  async #findLeaders(): Promise<void> {
    try {
      this.#route = await this.#cluster.route(this.#route.topic);
    } catch (error) {
      // The next fetch fails too if the error persists.
      if (!(error instanceof KafkaClientError && error.retriable)) throw error;
    }
    const assigned = this.#heartbeats.assignment.flatMap(({ partitions }) => partitions);
    const leaders = byLeader(this.#route, assigned);
    for (const leaderId of this.#failures.keys()) if (!leaders.has(leaderId)) this.#failures.delete(leaderId);
  }

  async #deliveryOf({ leaderId, route, answers }: SessionResult): Promise<ShareDelivery> {
    const records: QueuedRecord[] = [];
    const gaps: OffsetVerdict[] = [];
    for (const answer of answers) {
      const partition = answer.partitionIndex;
      for (const [offset, { record, deliveryCount }] of await this.#acquiredIn(route.topic, answer)) {
        if (record === undefined) gaps.push({ partition, offset, verdict: 'gap' });
        else records.push({ partition, record, deliveryCount });
      }
    }
    const session = this.#sessions.get(leaderId);
    return {
      records,
      acknowledge: async (verdictOf) => {
        const verdicts = records.flatMap((one) => {
          const verdict = verdictOf(one);
          return verdict === undefined
            ? []
            : { partition: one.partition, offset: one.record.offset, verdict };
        });
        if (verdicts.length + gaps.length > 0) await session!.acknowledge(route, [...gaps, ...verdicts]);
      },
    };
  }

  /** Returns the acquired offsets. The batches can have more records, which belong to other members. */
  async #acquiredIn(
    topic: string,
    answer: ShareFetchResponsePartition,
  ): Promise<Map<number, { record?: KafkaRecord; deliveryCount: number }>> {
    const name = `${topic}-${answer.partitionIndex}`;
    const batches = splitBatches(wholeRecordBytes(answer.records), name, this.#options.crc32c);
    const acquired = new Map<number, { record?: KafkaRecord; deliveryCount: number }>();
    for (const { firstOffset, lastOffset, deliveryCount } of answer.acquiredRecords) {
      // An offset after the last batch is no gap: calling it one would finish a record that nobody has seen.
      if (lastOffset > (batches.at(-1)?.lastOffset ?? -1))
        throw new CorruptBatchError(
          name,
          Number(lastOffset),
          'the offset is acquired, but is not in the response',
        );
      for (let offset = Number(firstOffset); offset <= lastOffset; offset++)
        acquired.set(offset, { deliveryCount });
    }
    for (const batch of batches.filter(({ isControl }) => !isControl))
      for (const record of await openBatch(batch, name, this.#options.compression)) {
        const entry = acquired.get(record.offset);
        if (entry !== undefined) entry.record = record;
      }
    return acquired;
  }
}
