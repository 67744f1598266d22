// The partitions for which a share group has state at the share coordinators, and their record.
//
//   initializing   the state is requested, and may exist
//   initialized    the state exists, so the partition may be assigned
//   deleting       the state of the whole topic must be deleted, and may still exist
//
// Lost records are a tagged field of an initialized topic, which Apache Kafka ignores. Other groups store them as offsets. But Kafka
// cannot load a share group whose offsets come before its other records, and compaction would produce that order. The id of the last reset is a
// tagged field for the same reason.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { ShareGroupStatePartitionMetadataValue } from '../../../../common/protocol/generated/record/share-group-state-partition-metadata-value.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';
import { difference, listed, noPartitions, partitionsOf } from '../consumer/partitions.ts';
import type { LossMark } from '../offsets/loss-mark.ts';
import type { ShareRecord } from './share-records.ts';

export interface ShareTopics {
  readonly initializing: TopicPartitions;
  readonly initialized: TopicPartitions;
  readonly deleting: ReadonlySet<TopicId>;
  /** By topic and partition. */
  readonly losses: ReadonlyMap<TopicId, ReadonlyMap<number, LossMark>>;
  /** Only for the record. A topic is identified by its id. */
  readonly names: ReadonlyMap<TopicId, string>;
  /** The id of the last complete reset that had one. */
  readonly lastResetId?: string;
}

export const noShareTopics: ShareTopics = {
  initializing: noPartitions,
  initialized: noPartitions,
  deleting: new Set(),
  losses: new Map(),
  names: new Map(),
};

export const topicIdsOf = ({ initializing, initialized, deleting }: ShareTopics): Set<TopicId> =>
  new Set([...initializing.keys(), ...initialized.keys(), ...deleting]);

/** True while the group waits for a share coordinator. */
export const hasStateWork = ({ initializing, deleting }: ShareTopics): boolean =>
  initializing.size + deleting.size > 0;

const lossesTag = 10_000;
const resetIdTag = 10_001;

export function topicsFromValue(value: ShareGroupStatePartitionMetadataValue): ShareTopics {
  const { initializingTopics, initializedTopics, deletingTopics } = value;
  const initialized = partitionsOf(initializedTopics);
  const losses = new Map<TopicId, ReadonlyMap<number, LossMark>>();
  for (const { topicId, unknownTags } of initializedTopics) {
    const bytes = unknownTags?.find(({ tag }) => tag === lossesTag)?.bytes;
    if (bytes !== undefined)
      losses.set(topicId, new Map(JSON.parse(new TextDecoder().decode(bytes)) as [number, LossMark][]));
  }
  const all = [...initializingTopics, ...initializedTopics, ...deletingTopics];
  const resetId = value.unknownTags?.find(({ tag }) => tag === resetIdTag)?.bytes;
  return {
    // Kafka has a partition in both lists while it resets its offset. Another initialization would lose that offset.
    initializing: difference(partitionsOf(initializingTopics), initialized),
    initialized,
    deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
    losses,
    names: new Map(all.map(({ topicId, topicName }) => [topicId, topicName])),
    ...(resetId && { lastResetId: JSON.parse(new TextDecoder().decode(resetId)) as string }),
  };
}

export function topicsRecord(groupId: string, topics: ShareTopics): ShareRecord {
  const named = <Topic extends { topicId: TopicId }>(topic: Topic): Topic & { topicName: string } => ({
    ...topic,
    topicName: topics.names.get(topic.topicId) ?? '',
  });
  const initializedTopics = listed(topics.initialized).map((topic) => {
    const marks = topics.losses.get(topic.topicId);
    if (marks === undefined) return named(topic);
    const bytes = new TextEncoder().encode(JSON.stringify([...marks]));
    return { ...named(topic), unknownTags: [{ tag: lossesTag, bytes }] };
  });
  return {
    type: 'ShareGroupStatePartitionMetadata',
    key: { groupId },
    value: {
      initializingTopics: listed(topics.initializing).map(named),
      initializedTopics,
      deletingTopics: Array.from(topics.deleting, (topicId) => named({ topicId })),
      ...(topics.lastResetId !== undefined && {
        unknownTags: [
          { tag: resetIdTag, bytes: new TextEncoder().encode(JSON.stringify(topics.lastResetId)) },
        ],
      }),
    },
  };
}
