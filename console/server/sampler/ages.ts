/** The age of the record at which a group stands. Each needs a Fetch, so a round looks up only some, the longest waiting first. */
import { BucketTimes, bucketTimesQuery } from '../../../client/admin/bucket-times.ts';
import { describeTiers } from '../../../client/admin/tiers.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { recordTime } from '../../../client/record-time.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import type { SampledTopic } from './snapshot.ts';

const lookupsPerRound = 100;
/** A lookup may fail for want of a right, and each refusal is in the audit log. */
const retryMs = 30_000;

/** The timestamp of the first record from `offset` on. Undefined if there is none, or it cannot be read. In the bucket, it is an estimate. */
export async function timeAtOffset(
  cluster: Cluster,
  { name, topicId, partitions }: SampledTopic,
  partition: number,
  offset: number,
): Promise<number | undefined> {
  const { leader = -1, leaderEpoch = -1, tiers } = partitions[partition] ?? {};
  const route = {
    topic: name,
    topicId: topicId as TopicId,
    partitions: [{ partition, leaderId: leader, leaderEpoch }],
  };
  try {
    // A Fetch would download a part of an object.
    if (offset < (tiers?.localStart ?? 0)) {
      const listed = (await describeTiers(cluster, name, [{ partition, leader }], bucketTimesQuery)).get(
        partition,
      );
      return listed && new BucketTimes(listed).timeAt(offset);
    }
    const timeMs = await recordTime(
      cluster,
      { route, partition, offset },
      { crc32c: nodeCrc32c, compression: nodeCompression },
    );
    return timeMs === undefined || timeMs < 0 ? undefined : timeMs;
  } catch (error) {
    if (error instanceof KafkaClientError) return undefined;
    throw error;
  }
}

interface AgeEntry {
  topic: SampledTopic;
  readonly partition: number;
  offset: number;
  isUsed: boolean;
  found?: { readonly offset: number; readonly atMs: number; readonly timeMs: number | undefined };
}

export class Ages {
  readonly #cluster: Cluster;
  readonly #entries = new Map<string, AgeEntry>();
  /** Leaders with lookups in flight. */
  readonly #busy = new Set<number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** For a group that has moved since its lookup, it is the age at that time. */
  of(
    groupId: string,
    place: Pick<AgeEntry, 'topic' | 'partition' | 'offset'>,
    nowMs: number,
  ): number | undefined {
    const key = `${place.topic.topicId} ${place.partition} ${groupId}`;
    const entry = Object.assign(this.#entries.get(key) ?? ({} as AgeEntry), place, { isUsed: true });
    this.#entries.set(key, entry);
    const { found } = entry;
    if (found?.timeMs === undefined) return undefined;
    return Math.max(0, (found.offset === place.offset ? nowMs : found.atMs) - found.timeMs);
  }

  /** Looks up what `of` was asked since the last call, and forgets the rest. Returns false if nothing was due. */
  async lookUp(): Promise<boolean> {
    const leaderOf = ({ topic, partition }: AgeEntry): number => topic.partitions[partition]!.leader;
    for (const [key, entry] of this.#entries) {
      if (!entry.isUsed) this.#entries.delete(key);
      entry.isUsed = false;
    }
    const due = [...this.#entries.values()]
      .filter(
        ({ found, offset }) =>
          found === undefined ||
          (found.timeMs === undefined ? Date.now() - found.atMs > retryMs : found.offset !== offset),
      )
      .filter((one) => !this.#busy.has(leaderOf(one)))
      .sort((left, right) => (left.found?.atMs ?? 0) - (right.found?.atMs ?? 0))
      .slice(0, lookupsPerRound);
    const ask = async ([leader, entries]: [number, AgeEntry[]]): Promise<void> => {
      this.#busy.add(leader);
      try {
        for (const entry of entries) {
          const { topic, partition, offset } = entry;
          const timeMs = await timeAtOffset(this.#cluster, topic, partition, offset);
          entry.found = { offset, timeMs, atMs: Date.now() };
        }
      } finally {
        this.#busy.delete(leader);
      }
    };
    await Promise.all(Array.from(Map.groupBy(due, leaderOf), ask));
    return due.length > 0;
  }
}
