/**
 * Reads topics until it is stopped, alone or as a member of a group. It follows new topics, new partitions and rebalances.
 *
 * Invariants:
 * - A position is the offset after the last record that the caller got. No later offset is committed.
 * - When the assignment changes, reading stops and the positions are committed before the change is confirmed.
 */
import { setTimeout as delay } from 'node:timers/promises';

import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { openBatch } from '../../client/batch-decoder.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type ConsumedBatch, Consumer } from '../../client/consumer.ts';
import { ApiError } from '../../client/errors.ts';
import type { GroupMembership } from '../../client/groups/group-membership.ts';
import { committedOffsets, type OffsetToCommit } from '../../client/groups/group-offsets.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../client/offsets.ts';
import { retryPauseMs } from '../../client/retry.ts';
import { routeOf, type TopicRoute } from '../../client/route.ts';
import { CommandError } from '../terminal/failure.ts';

const metadataIntervalMs = 1_000;

export interface SubscriptionOptions {
  /** A name, or a pattern that never matches internal topics. */
  readonly topics: string | RegExp;
  readonly allowAutoTopicCreation: boolean;
  readonly readCommitted: boolean;
  /** The start without a valid offset. */
  readonly reset: 'earliest' | 'latest' | 'none';
  /** Reads only this partition. */
  readonly partition: number | undefined;
  readonly offset: number | 'earliest' | 'latest' | undefined;
  readonly member: GroupMembership | undefined;
  readonly commits: boolean;
  /** Returns a promise if reading must wait. */
  readonly onRecord: (record: KafkaRecord, consumed: ConsumedBatch) => Promise<void> | undefined;
  /** Writes the records that `onRecord` has buffered. */
  readonly flush: () => Promise<void>;
}

interface AssignedRoute {
  readonly route: TopicRoute;
  readonly partitions: readonly number[];
}

const placeOf = ({ topicId }: TopicRoute, partition: number): string => `${topicId}:${partition}`;
const placesOf = (assignment: readonly AssignedRoute[]): string[] =>
  assignment.flatMap(({ route, partitions }) => partitions.map((one) => placeOf(route, one))).sort();

export class Subscription {
  readonly #cluster: Cluster;
  readonly #options: SubscriptionOptions;
  readonly #positions = new Map<string, OffsetToCommit>();

  constructor(cluster: Cluster, options: SubscriptionOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Reads until `stop` is aborted or an error occurs. Then it commits and leaves the group. */
  async run(stop: AbortSignal): Promise<void> {
    let assignment: readonly AssignedRoute[] = [];
    try {
      while (!stop.aborted) {
        const round = new AbortController();
        const signal = AbortSignal.any([stop, round.signal]);
        const failures: unknown[] = [];
        for (const assigned of assignment)
          this.#read(assigned, signal).catch((error: unknown) => {
            if (!signal.aborted) failures.push(error);
            round.abort();
          });
        assignment = await this.#nextAssignment(assignment, signal).finally(() => round.abort());
        await this.#commit();
        if (failures.length > 0) throw failures[0];
        const kept = new Set(placesOf(assignment));
        for (const place of this.#positions.keys()) if (!kept.has(place)) this.#positions.delete(place);
      }
    } finally {
      await this.#options.member?.leave();
    }
  }

  /** Sends heartbeats and commits until the assignment changes. Returns `current` when the signal is aborted. */
  async #nextAssignment(
    current: readonly AssignedRoute[],
    signal: AbortSignal,
  ): Promise<readonly AssignedRoute[]> {
    for (let attempt = 1; !signal.aborted; attempt++) {
      const next = await this.#assignment();
      if (placesOf(next).join() !== placesOf(current).join()) return next;
      await this.#commit();
      const intervalMs = this.#options.member?.heartbeatIntervalMs ?? metadataIntervalMs;
      // The first assignment is expected soon.
      const pauseMs = current.length === 0 ? Math.min(retryPauseMs(attempt), intervalMs) : intervalMs;
      await delay(pauseMs, undefined, { signal }).catch(() => undefined);
    }
    return current;
  }

  async #assignment(): Promise<AssignedRoute[]> {
    const { topics, member, partition } = this.#options;
    const routes = await this.#routes();
    const owned = await member?.heartbeat(
      typeof topics === 'string' ? [topics] : routes.map(({ topic }) => topic),
    );
    return routes
      .map((route) => ({
        route,
        partitions:
          owned === undefined
            ? route.partitions.map((one) => one.partition).filter((one) => one === (partition ?? one))
            : (owned.find(({ topicId }) => topicId === route.topicId)?.partitions ?? []),
      }))
      .filter(({ partitions }) => partitions.length > 0);
  }

  /** Returns the subscribed topics that exist. */
  async #routes(): Promise<TopicRoute[]> {
    const { topics, allowAutoTopicCreation } = this.#options;
    const isNamed = typeof topics === 'string';
    const metadata = await this.#cluster.retry(() =>
      isNamed ? this.#cluster.metadata([topics], { allowAutoTopicCreation }) : this.#cluster.metadata(null),
    );
    return metadata.topics.flatMap(({ name, isInternal, errorCode: code }) => {
      if (name === null || (!isNamed && (isInternal || !topics.test(name)))) return [];
      if (code === errorCode.NONE) return routeOf(name, metadata);
      const error = new ApiError(code, name);
      if (error.retriable) return [];
      throw error;
    });
  }

  async #commit(): Promise<void> {
    const offsets = [...this.#positions.values()];
    await this.#options.flush();
    if (this.#options.commits) await this.#options.member?.commit(offsets);
  }

  async #read(assigned: AssignedRoute, signal: AbortSignal): Promise<void> {
    const { route } = assigned;
    const { topic } = route;
    const advance = (partition: number, offset: number): void => {
      if (!signal.aborted) this.#positions.set(placeOf(route, partition), { topic, partition, offset });
    };
    const ranges = await this.#starts(assigned);
    if (signal.aborted) return;
    for (const { partition, start } of ranges) advance(partition, start);
    const { readCommitted, onRecord, flush } = this.#options;
    const consumer = new Consumer(this.#cluster, route, {
      crc32c: nodeCrc32c,
      maxWaitMs: 500,
      readCommitted,
      onPosition: advance,
    });
    signal.addEventListener('abort', () => consumer.stop(), { once: true });
    for await (const consumed of consumer.batches(ranges)) {
      const { partition, batch, start } = consumed;
      for (const record of await openBatch(batch, `${topic}-${partition}`, nodeCompression)) {
        if (signal.aborted) return;
        if (record.offset < start) continue;
        const written = onRecord(record, consumed);
        // Not `advance`: this record counts also if `onRecord` has stopped the subscription.
        this.#positions.set(placeOf(route, partition), { topic, partition, offset: record.offset + 1 });
        if (written !== undefined) await written;
      }
      await flush();
    }
  }

  async #starts({ route, partitions }: AssignedRoute): Promise<{ partition: number; start: number }[]> {
    const { member, offset, reset, readCommitted } = this.#options;
    const { topic } = route;
    const ask = (timestamp: number, isStable = false): Promise<Map<number, number>> =>
      listOffsets(this.#cluster, { topic, partitions, timestamp, readCommitted: isStable });
    const latest = await ask(latestTimestamp, readCommitted);
    const ends = readCommitted ? await ask(latestTimestamp) : latest;
    const bounds = { earliest: await ask(earliestTimestamp), latest };
    const committed = member === undefined ? [] : await committedOffsets(this.#cluster, member.groupId);
    return partitions.map((partition) => {
      const start = Number(
        this.#positions.get(placeOf(route, partition))?.offset ??
          (typeof offset === 'string' ? bounds[offset].get(partition) : offset) ??
          committed.find((one) => one.topic === topic && one.partition === partition)?.offset,
      );
      if (start >= bounds.earliest.get(partition)! && start <= ends.get(partition)!)
        return { partition, start };
      if (reset !== 'none') return { partition, start: bounds[reset].get(partition)! };
      throw new CommandError(`${topic}-${partition} has no valid offset, and auto.offset.reset is none`);
    });
  }
}
