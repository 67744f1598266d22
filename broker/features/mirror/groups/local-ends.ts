// Finds the offsets up to which mirrored partitions are committed in this cluster. They limit the copied offsets of groups.

import type { MetadataImage } from '../../../core/metadata/image.ts';
import {
  endOfLog,
  type LeaderOffsets,
  type PartitionOfTopic,
} from '../../../host/replication/read/leader-offsets.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';

export interface LocalEndDependencies {
  readonly image: () => MetadataImage;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicById'>;
  readonly leaderOffsets: Pick<LeaderOffsets, 'find'>;
}

/** Returns undefined if no leader has told the end, or if the leader has changed since. The next one may have fewer records. */
export type LocalEnds = (place: PartitionOfTopic) => number | undefined;

const keyOf = ({ topicId, partition }: PartitionOfTopic): string => `${topicId}/${partition}`;

export async function findLocalEnds(
  { image, replicas, leaderOffsets }: LocalEndDependencies,
  places: Iterable<PartitionOfTopic>,
): Promise<LocalEnds> {
  const before = image();
  const ends = new Map<string, number>();
  const elsewhere = new Map<string, PartitionOfTopic>();
  for (const place of places) {
    const resetOffset =
      before.topics.visibleById.get(place.topicId)?.mirror?.partitions[place.partition]?.resetOffset ?? -1;
    const leader = replicas.visibleTopicById(place.topicId)?.replicas[place.partition]?.leader;
    // The records after the reset marker are not those of the source cluster.
    if (resetOffset >= 0) ends.set(keyOf(place), resetOffset);
    else if (leader === undefined) elsewhere.set(keyOf(place), place);
    else if (leader.knowsHighWatermark) ends.set(keyOf(place), leader.highWatermark);
  }
  const asked = [...elsewhere.values()];
  const found = asked.length === 0 ? [] : await leaderOffsets.find(asked, endOfLog);
  for (const [at, end] of found.entries())
    if (typeof end !== 'number') ends.set(keyOf(asked[at]!), end.offset);
  return (place) => {
    const topic = image().topics.visibleById.get(place.topicId);
    const leaderEpoch = before.topics.visibleById.get(place.topicId)?.partitions[place.partition]
      ?.leaderEpoch;
    // The replicas are removing records.
    if (topic?.mirror?.phase === 'cutting') return undefined;
    return topic?.partitions[place.partition]?.leaderEpoch === leaderEpoch
      ? ends.get(keyOf(place))
      : undefined;
  };
}
