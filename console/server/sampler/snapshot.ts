/** What one identity knows about the cluster at one moment. An unknown value is undefined, never 0. */
import type { PartitionTiers } from '../../../client/admin/tiers.ts';
import type { ShareBacklog } from '../../../client/share/share-backlog.ts';
import type { Long } from '../../../common/base/long.ts';
import type { OffsetGaps } from '../../../common/protocol/history/offset-gaps.ts';

export interface SampledDisk {
  readonly path: string;
  readonly isOffline: boolean;
  readonly totalBytes: number | undefined;
  readonly usableBytes: number | undefined;
  /** The total size of the replicas on this disk. */
  readonly logBytes: number;
}

export interface SampledBroker {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** The list of disks is empty if the broker did not answer, or if the identity may not describe the cluster. */
  readonly disks: readonly SampledDisk[];
}

export interface SampledPartition {
  readonly partition: number;
  /** The id of the leader, or -1 if the partition has none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly start: number | undefined;
  readonly end: number | undefined;
  readonly gaps?: OffsetGaps | undefined;
  /** The size of the largest replica. */
  readonly sizeBytes: number | undefined;
  /** Where the records are stored. Only a partition that is tiered, or that still has objects in the bucket, has this field. */
  readonly tiers?: PartitionTiers | undefined;
  /** Offsets per second, over the last 15 to 30 seconds. */
  readonly rate: number | undefined;
}

/** A topic. Its size and rates are sums over the partitions whose value is known. */
export interface SampledTopic {
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  /** The partitions in the order of their numbers. */
  readonly partitions: readonly SampledPartition[];
  readonly sizeBytes: number | undefined;
  readonly rate: number | undefined;
  /** The sum of `byteRateOf`. */
  readonly byteRate: number | undefined;
}

export interface SampledPosition {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset. For a share group, this is its start offset. */
  readonly committed: Long;
  readonly backlog?: ShareBacklog | undefined;
  /** The end offset minus the committed offset, and at least 0. For a share group, this is the number of unfinished records. */
  readonly lag: number | undefined;
  /** The age of the next record that the group will read. */
  readonly lagMs: number | undefined;
  /** The first sample with this offset and a lag. Only consumer groups with members have it. */
  readonly unmovedSinceMs?: number;
}

export interface SampledGroup {
  readonly groupId: string;
  readonly state: string;
  /** classic, consumer, share or streams. */
  readonly type: string;
  readonly protocolType: string;
  readonly coordinator: number;
  readonly positions: readonly SampledPosition[];
  /** The sum of the known lags, and the largest known age. */
  readonly lag: number | undefined;
  readonly lagMs: number | undefined;
  /** The time until its first unread record expires, if its coordinator forecasts that. */
  readonly expiresInMs?: number | undefined;
}

export interface SilentBroker {
  readonly brokerId: number;
  readonly reason: string;
}

export interface ClusterSnapshot {
  readonly atMs: number;
  readonly clusterId: string;
  /** The brokers that the metadata lists. It leaves out fenced brokers. */
  readonly brokers: readonly SampledBroker[];
  /** Brokers that did not answer, and brokers that have replicas but are not in the metadata. */
  readonly silent: readonly SilentBroker[];
  readonly topics: ReadonlyMap<string, SampledTopic>;
  readonly groups: ReadonlyMap<string, SampledGroup>;
  /** This rate and the next are sums over the topics that are not internal. */
  readonly rate: number | undefined;
  readonly byteRate: number | undefined;
}

function combine<T>(
  items: Iterable<T>,
  valueOf: (item: T) => number | undefined,
  join: (left: number, right: number) => number,
): number | undefined {
  let result: number | undefined;
  for (const item of items) {
    const value = valueOf(item);
    if (value !== undefined) result = result === undefined ? value : join(result, value);
  }
  return result;
}

/** Adds up the known values. Returns undefined if no value is known. */
export const sumOf = <T>(items: Iterable<T>, valueOf: (item: T) => number | undefined): number | undefined =>
  combine(items, valueOf, (left, right) => left + right);

export const maxOf = <T>(items: Iterable<T>, valueOf: (item: T) => number | undefined): number | undefined =>
  combine(items, valueOf, Math.max);

/** An estimate: the rate times the mean size of an offset on disk. */
export const byteRateOf = ({
  rate,
  sizeBytes,
  tiers,
  start = 0,
  end = 0,
}: SampledPartition): number | undefined =>
  rate === undefined || sizeBytes === undefined
    ? undefined
    : (rate * sizeBytes) / Math.max(1, end - (tiers?.localStart ?? start));

export const answeringBrokerOf = ({
  brokers,
  silent,
}: ClusterSnapshot): ClusterSnapshot['brokers'][number] | undefined =>
  brokers.find(({ id }) => silent.every(({ brokerId }) => brokerId !== id));
