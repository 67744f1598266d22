// The partitions for which a share group has state at the share coordinators, and the record that lists them
// (ShareGroupStatePartitionMetadata).
//
//   initializing   the state is requested, and may exist
//   initialized    the state exists, so the partition may be assigned
//   deleting       the state of the whole topic must be deleted, and may still exist
//
// Caudal adds four tagged fields to this record, which Apache Kafka ignores: the records that the group has lost, the id of
// its last reset, the topics whose start offsets a mirror has copied, and the topics that it has used since their failback.
// Other types of groups store these in offset commit records. A share group cannot: compaction would put such
// records before the other records of the group, and Kafka could then not load it.

import type { TopicId } from '../../../../../common/base/brand.ts';
import type { ShareGroupStatePartitionMetadataValue } from '../../../../../common/protocol/generated/record/share-group-state-partition-metadata-value.ts';
import type { UnknownTag } from '../../../../../common/protocol/reader.ts';
import type { TopicPartitions } from '../../../../core/group/assignors/assignment.ts';
import {
  difference,
  listed,
  noPartitions,
  partitionsOf,
} from '../../../../core/group/consumer/partitions.ts';
import type { LossMark } from '../../../../core/group/offsets/loss-mark.ts';
import type { CatalogTopic } from '../../../../core/group/topic-catalog.ts';
import type { ShareRecord } from './share-records.ts';

export interface ShareTopics {
  readonly initializing: TopicPartitions;
  readonly initialized: TopicPartitions;
  readonly deleting: ReadonlySet<TopicId>;
  /** The records that expired before the group had finished them, by topic and partition (`share-losses.ts`). */
  readonly losses: ReadonlyMap<TopicId, ReadonlyMap<number, LossMark>>;
  /** Topic names, which Kafka's record format requires. The code identifies a topic only by its id. */
  readonly names: ReadonlyMap<TopicId, string>;
  /** The id that the caller gave to the last completed reset. A repeated reset with the same id changes nothing. */
  readonly lastResetId?: string;
  /** The topics whose start offsets come from a mirror. A member or a reset in this cluster removes a topic from the set. */
  readonly copied?: ReadonlySet<TopicId>;
  /** For each topic that a member or a reset has used here after a failback: the `startedAtMs` of that failback. */
  readonly usedAfterFailback?: ReadonlyMap<TopicId, number>;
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

type MirroredShareTopic = Pick<CatalogTopic, 'topicId' | 'mirror'>;

/** True if the topic has failed back, and the group has not used it here since. The group may have continued in the other cluster. */
export function predatesFailback(topics: ShareTopics, { topicId, mirror }: MirroredShareTopic): boolean {
  if (mirror === undefined || mirror.startedAtMs < 0) return false;
  return topics.usedAfterFailback?.get(topicId) !== mirror.startedAtMs;
}

/** True if a mirror may set the start offsets of the topic: the group has no state for it, copied state, or state from before a failback. */
export const takesCopy = (topics: ShareTopics, topic: MirroredShareTopic): boolean =>
  topics.copied?.has(topic.topicId) === true ||
  !topicIdsOf(topics).has(topic.topicId) ||
  predatesFailback(topics, topic);

/** True while the group waits for a share coordinator. */
export const hasStateWork = ({ initializing, deleting }: ShareTopics): boolean =>
  initializing.size + deleting.size > 0;

const lossesTag = 10_000;
const resetIdTag = 10_001;
const copiedTag = 10_002;
const failbacksTag = 10_003;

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
  const copied = value.unknownTags?.find(({ tag }) => tag === copiedTag)?.bytes;
  const failbacks = value.unknownTags?.find(({ tag }) => tag === failbacksTag)?.bytes;
  return {
    // Kafka has a partition in both lists while it resets the start offset. It counts as initialized here, because a second
    // initialization would overwrite that offset.
    initializing: difference(partitionsOf(initializingTopics), initialized),
    initialized,
    deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
    losses,
    names: new Map(all.map(({ topicId, topicName }) => [topicId, topicName])),
    ...(resetId && { lastResetId: JSON.parse(new TextDecoder().decode(resetId)) as string }),
    ...(copied && { copied: new Set(JSON.parse(new TextDecoder().decode(copied)) as TopicId[]) }),
    ...(failbacks && {
      usedAfterFailback: new Map(JSON.parse(new TextDecoder().decode(failbacks)) as [TopicId, number][]),
    }),
  };
}

const jsonField = (tag: number, value: unknown): UnknownTag => ({
  tag,
  bytes: new TextEncoder().encode(JSON.stringify(value)),
});

export function topicsRecord(groupId: string, topics: ShareTopics): ShareRecord {
  const named = <Topic extends { topicId: TopicId }>(topic: Topic): Topic & { topicName: string } => ({
    ...topic,
    topicName: topics.names.get(topic.topicId) ?? '',
  });
  const initializedTopics = listed(topics.initialized).map((topic) => {
    const marks = topics.losses.get(topic.topicId);
    if (marks === undefined) return named(topic);
    return { ...named(topic), unknownTags: [jsonField(lossesTag, [...marks])] };
  });
  const unknownTags: UnknownTag[] = [];
  if (topics.lastResetId !== undefined) unknownTags.push(jsonField(resetIdTag, topics.lastResetId));
  const topicIds = topicIdsOf(topics);
  const copied = topics.copied?.intersection(topicIds) ?? new Set();
  if (copied.size > 0) unknownTags.push(jsonField(copiedTag, [...copied]));
  const failbacks = [...(topics.usedAfterFailback ?? [])].filter(([topicId]) => topicIds.has(topicId));
  if (failbacks.length > 0) unknownTags.push(jsonField(failbacksTag, failbacks));
  return {
    type: 'ShareGroupStatePartitionMetadata',
    key: { groupId },
    value: {
      initializingTopics: listed(topics.initializing).map(named),
      initializedTopics,
      deletingTopics: Array.from(topics.deleting, (topicId) => named({ topicId })),
      ...(unknownTags.length > 0 && { unknownTags }),
    },
  };
}
