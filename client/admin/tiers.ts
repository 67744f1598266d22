/** Asks leaders which records are on their disks, and which in the bucket. No call here causes a request to the bucket. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { describeTiersApi, describeTiersRequest } from '../../common/protocol/generated/describe-tiers.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import type { ByPartition, FoundOffset } from './bulk.ts';

/** One or more objects. */
export interface BucketSpan {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly maxTimestamp: number;
  readonly bytes: number;
}

export interface PartitionTiers {
  /** Records below it are only in the bucket. */
  readonly localStart: number;
  /** Records from here on are only on the disks. Like the bytes, it is unknown until the leader has listed its objects. */
  readonly uploaded: number | undefined;
  readonly bucketBytes: number | undefined;
  readonly spans: readonly BucketSpan[];
  /** The result of the lookup. Undefined if it has failed. */
  readonly found: FoundOffset | undefined;
}

export interface TiersQuery {
  readonly includeSpans?: boolean;
  /** A time or `maxTimestamp`, to look up among the records on the disk. */
  readonly timestamp?: number;
}

/** Has only the partitions that are tiered or have objects. Empty for a broker without the API, such as Apache Kafka. */
export async function tiersOn(
  connection: Connection,
  partitions: ReadonlyMap<string, readonly number[]>,
  { includeSpans = false, timestamp = -1 }: TiersQuery = {},
): Promise<ByPartition<PartitionTiers>> {
  const answers = new Map<string, Map<number, PartitionTiers>>();
  if (partitions.size === 0 || !connection.serves(describeTiersApi)) return answers;
  const topics = Array.from(partitions, ([name, numbers]) => ({ name, partitions: [...numbers] }));
  for (const topic of (
    await connection.request(describeTiersApi, describeTiersRequest({ includeSpans, timestamp, topics }))
  ).topics) {
    const tiers = new Map<number, PartitionTiers>();
    for (const one of topic.partitions)
      tiers.set(one.partitionIndex, {
        localStart: one.localStartOffset,
        uploaded: one.uploadedOffset < 0 ? undefined : one.uploadedOffset,
        bucketBytes: one.bucketBytes < 0 ? undefined : one.bucketBytes,
        spans: one.spans,
        found:
          one.errorCode === errorCode.NONE
            ? { offset: one.foundOffset, timestamp: Number(one.foundTimestamp) }
            : undefined,
      });
    answers.set(topic.name, tiers);
  }
  return answers;
}

/** Asks each leader once. */
export async function describeTiers(
  cluster: Cluster,
  topic: string,
  partitions: readonly { readonly partition: number; readonly leader: number }[],
  query?: TiersQuery,
): Promise<Map<number, PartitionTiers>> {
  const tiers = new Map<number, PartitionTiers>();
  for (const [leader, led] of Map.groupBy(partitions, (one) => one.leader)) {
    if (leader < 0) continue;
    const wanted = new Map([[topic, led.map(({ partition }) => partition)]]);
    const answers = await tiersOn(await cluster.node(leader), wanted, query);
    for (const [partition, one] of answers.get(topic) ?? []) tiers.set(partition, one);
  }
  return tiers;
}
