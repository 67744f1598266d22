/**
 * Counts the records that a change of settings lets the brokers remove now. It reads no record, and asks each leader about all its
 * partitions at once. The counts are offsets, and retention removes only whole segments, so fewer records may go.
 */
import { logDirsOn, offsetsOn } from '../../client/admin/bulk.ts';
import { type ConfigEntry, describeConfigs, describeTopicConfigs } from '../../client/admin/configs.ts';
import { type PartitionTiers, tiersOn } from '../../client/admin/tiers.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { Connection } from '../../client/connection.ts';
import { earliestTimestamp, latestTimestamp } from '../../client/offsets.ts';
import {
  brokerExpiryKeys,
  type LayerChange,
  type StricterLimits,
  stricterLimits,
  topicExpiryKeys,
} from './expiry-rules.ts';

/** The owner of the changed settings. Without a field, they are the defaults of all brokers. */
export interface ChangeScope {
  readonly topic?: string;
  readonly brokerId?: number;
}

interface AffectedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly leaderId: number;
  readonly limits: StricterLimits;
}

/** The counts are missing if the partition has not answered. */
export interface PartitionExpiry extends AffectedPartition {
  readonly records?: number;
  readonly expiring?: number;
}

async function layersOf(cluster: Cluster, brokerId: number): Promise<ConfigEntry[]> {
  const options = { keys: brokerExpiryKeys, withSynonyms: true, rejectsErrors: true };
  const found = await describeConfigs(cluster, 'broker', [String(brokerId)], options);
  return [...found.values()].flat().flatMap(({ synonyms = [] }) => synonyms);
}

async function affectedPartitions(
  cluster: Cluster,
  scope: ChangeScope,
  change: LayerChange,
): Promise<AffectedPartition[]> {
  const { topics, brokers } = await cluster.metadata(scope.topic === undefined ? null : [scope.topic]);
  const names = topics.map(({ name }) => name ?? '');
  const settings = await describeTopicConfigs(cluster, names, { keys: topicExpiryKeys, rejectsErrors: true });
  // The owner of a topic may lack the right to describe brokers.
  const needsLayers = scope.topic === undefined || change.remove.length > 0;
  const layers = new Map<number, ConfigEntry[]>();
  const affected: AffectedPartition[] = [];
  for (const [at, topic] of names.entries()) {
    const held = topics[at]!.partitions.filter(
      ({ replicaNodes }) => scope.brokerId === undefined || replicaNodes.includes(scope.brokerId),
    );
    for (const [leaderId, led] of Map.groupBy(held, (one) => one.leaderId)) {
      const brokerId = scope.brokerId ?? (leaderId < 0 ? (brokers[0]?.nodeId ?? -1) : leaderId);
      if (needsLayers && !layers.has(brokerId)) layers.set(brokerId, await layersOf(cluster, brokerId));
      const limits = stricterLimits(settings.get(topic) ?? [], layers.get(brokerId) ?? [], change);
      if (limits === undefined) continue;
      for (const { partitionIndex: partition } of led) affected.push({ topic, partition, leaderId, limits });
    }
  }
  return affected;
}

export interface LogExtent {
  readonly start: number;
  readonly end: number;
  /** The first offset that is young enough to stay, or -1 if none is. */
  readonly firstYoung: number;
  readonly diskBytes: number | undefined;
  readonly tiers: Pick<PartitionTiers, 'localStart' | 'uploaded' | 'bucketBytes'> | undefined;
}

/** Infinity if the size is unknown. Records that are on the disk and in the bucket count once. */
function bytesOf({ end, diskBytes, tiers }: LogExtent): number {
  if (diskBytes === undefined || tiers === undefined) return diskBytes ?? Infinity;
  const { localStart, uploaded = localStart, bucketBytes = Infinity } = tiers;
  return bucketBytes + (diskBytes * (end - Math.max(uploaded, localStart))) / Math.max(1, end - localStart);
}

/** The count by size assumes that all records have the same size. */
export function expiringRecords(log: LogExtent, limits: StricterLimits): number {
  const { start, end, firstYoung, tiers } = log;
  if (limits.startsCompaction || firstYoung < 0) return end - start;
  const bytes = bytesOf(log);
  const bySize = bytes > limits.retentionBytes ? (end - start) * (1 - limits.retentionBytes / bytes) : 0;
  const inBucket = limits.dropsBucket ? (tiers?.localStart ?? start) - start : 0;
  return Math.min(end - start, Math.max(firstYoung - start, Math.ceil(bySize), inBucket));
}

async function diskSizesOn(leader: Connection): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  for (const { name, partitions } of (await logDirsOn(leader)).flatMap(({ topics }) => topics))
    for (const one of partitions)
      if (!one.isFutureKey) sizes.set(`${name}-${one.partitionIndex}`, one.partitionSize);
  return sizes;
}

/** All `partitions` have this leader and the same limit of time. */
async function countOn(
  leader: Connection,
  partitions: readonly AffectedPartition[],
): Promise<PartitionExpiry[]> {
  const wanted = new Map<string, number[]>();
  for (const [topic, own] of Map.groupBy(partitions, (one) => one.topic))
    wanted.set(
      topic,
      own.map(({ partition }) => partition),
    );
  const oldestMs = Date.now() - partitions[0]!.limits.retentionMs;
  const starts = await offsetsOn(leader, wanted, earliestTimestamp);
  const ends = await offsetsOn(leader, wanted, latestTimestamp);
  const young = oldestMs > 0 ? await offsetsOn(leader, wanted, oldestMs) : starts;
  const tiers = await tiersOn(leader, wanted);
  const needsSizes = partitions.some(({ limits }) => limits.retentionBytes < Infinity);
  const sizes = needsSizes ? await diskSizesOn(leader) : undefined;
  return partitions.map((one) => {
    const { topic, partition, limits } = one;
    const start = starts.get(topic)?.get(partition)?.offset;
    const end = ends.get(topic)?.get(partition)?.offset;
    const firstYoung = young.get(topic)?.get(partition)?.offset;
    if (start === undefined || end === undefined || firstYoung === undefined) return one;
    const diskBytes = sizes?.get(`${topic}-${partition}`);
    const log = { start, end, firstYoung, diskBytes, tiers: tiers.get(topic)?.get(partition) };
    return { ...one, records: end - start, expiring: expiringRecords(log, limits) };
  });
}

/** Returns the partitions whose limits become stricter. Rejects with a KafkaClientError. */
export async function countExpiry(
  cluster: Cluster,
  scope: ChangeScope,
  change: LayerChange,
): Promise<PartitionExpiry[]> {
  const affected = await affectedPartitions(cluster, scope, change);
  const counted: PartitionExpiry[][] = [];
  for (const alike of Map.groupBy(affected, (one) => `${one.leaderId} ${one.limits.retentionMs}`).values()) {
    const { leaderId } = alike[0]!;
    counted.push(leaderId < 0 ? alike : await countOn(await cluster.node(leaderId), alike));
  }
  return counted.flat();
}
