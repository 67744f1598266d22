// Topics of the image, indexed by name and by id. Partition ids are consecutive from 0, because clients use the length of the
// partition list as the partition count.

import { partitionId, type PartitionId, type TopicId } from '../../../common/base/brand.ts';
import { idInHiddenName } from '../../../common/protocol/hidden-name.ts';
import { SortedMap } from '../../../common/base/sorted-map.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import { topicRecord, type TopicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import type { TopicRenames } from '../../../common/protocol/generated/record/topic-renames.ts';
import { numberIn, numberTag } from '../../../common/protocol/number-tag.ts';
import type { TopicMirror } from '../../../common/protocol/mirror/topic-mirror.ts';
import { isDeleted, renamesField } from './deleted-topics.ts';
import { foldField } from './feature-records/fold.ts';
import type { MetadataRecord } from './metadata-record.ts';
import { recordOfPartition, type PartitionImage } from './partition-image.ts';
import { mirrorField } from './feature-records/topic-mirror.ts';
import { collisionKey, mayCollide } from './topic-name.ts';

export interface TopicImage {
  readonly name: string;
  readonly id: TopicId;
  /** By partition index. */
  readonly partitions: readonly PartitionImage[];
  /** The last reduction of its partitions. Missing if there was none. */
  readonly fold?: Fold;
  /** Missing if the topic was never deleted (`deleted-topics.ts`). */
  readonly renames?: TopicRenames;
  /** Missing if no existing mirror has copied the topic (`topic-mirror.ts`). */
  readonly mirror?: TopicMirror;
}

export interface TopicsImage {
  /**
   * The topics that clients can see. Both indexes lack the deleted topics that wait for an undelete, although these still have replicas.
   * Code that maintains replicas or their records uses `storedTopic` and `storedTopics`.
   */
  readonly visibleByName: SortedMap<TopicImage>;
  readonly visibleById: SortedMap<TopicImage>;
  /** Deleted topics that can be undeleted, by id. */
  readonly deleted: SortedMap<TopicImage>;
  /** Names that differ only in '.' and '_', by collision key. Names without these characters are left out. */
  readonly collisions: Lists<string>;
  /** The topics that have lost a name by a deletion, by that name. */
  readonly formerOwners: Lists<TopicId>;
  /** Includes the partitions of deleted topics. */
  readonly partitionCount: number;
}

type Lists<Item> = SortedMap<readonly Item[]>;

export const emptyTopics: TopicsImage = {
  visibleByName: SortedMap.empty(),
  visibleById: SortedMap.empty(),
  deleted: SortedMap.empty(),
  collisions: SortedMap.empty(),
  formerOwners: SortedMap.empty(),
  partitionCount: 0,
};

/** All topics that have replicas, also the deleted ones. */
export function* storedTopics({ visibleByName, deleted }: TopicsImage): Generator<TopicImage> {
  yield* visibleByName.values();
  yield* deleted.values();
}

export const storedTopic = ({ visibleById, deleted }: TopicsImage, id: TopicId): TopicImage | undefined =>
  visibleById.get(id) ?? deleted.get(id);

/** A hidden name finds its topic also after an undelete. */
export function storedTopicNamed(topics: TopicsImage, name: string): TopicImage | undefined {
  const id = idInHiddenName(name);
  return id === undefined ? topics.visibleByName.get(name) : storedTopic(topics, id);
}

/** Adds the topic, or replaces its previous image, which must have the same name and the same former names. */
export function topicsWith(topics: TopicsImage, topic: TopicImage): TopicsImage {
  const before = storedTopic(topics, topic.id);
  const { visibleByName, visibleById, deleted } = topics;
  return {
    ...(before === undefined ? listed(topics, topic, withItem) : topics),
    ...(isDeleted(topic)
      ? { deleted: deleted.with(topic.id, topic) }
      : {
          visibleByName: visibleByName.with(topic.name, topic),
          visibleById: visibleById.with(topic.id, topic),
        }),
    partitionCount: topics.partitionCount + topic.partitions.length - (before?.partitions.length ?? 0),
  };
}

export function topicsWithout(topics: TopicsImage, topic: TopicImage): TopicsImage {
  return {
    ...listed(topics, topic, withoutItem),
    visibleByName: topics.visibleByName.without(topic.name),
    visibleById: topics.visibleById.without(topic.id),
    deleted: topics.deleted.without(topic.id),
    partitionCount: topics.partitionCount - topic.partitions.length,
  };
}

/** Adds the topic to the lists of its names, or removes it. */
function listed(topics: TopicsImage, topic: TopicImage, change: typeof withItem): TopicsImage {
  const { name, id, renames } = topic;
  let { collisions, formerOwners } = topics;
  if (mayCollide(name) && !isDeleted(topic)) collisions = change(collisions, collisionKey(name), name);
  for (const former of renames?.formerNames ?? []) formerOwners = change(formerOwners, former.name, id);
  return { ...topics, collisions, formerOwners };
}

function withItem<Item extends string>(lists: Lists<Item>, key: string, item: Item): Lists<Item> {
  return lists.with(key, [...(lists.get(key) ?? []), item].sort());
}

function withoutItem<Item extends string>(lists: Lists<Item>, key: string, item: Item): Lists<Item> {
  const left = (lists.get(key) ?? []).filter((other) => other !== item);
  return left.length === 0 ? lists.without(key) : lists.with(key, left);
}

/** The topics that have lost this name by a deletion, with the time of that deletion, oldest first. */
export function formerOwnersOf(
  topics: TopicsImage,
  name: string,
): { readonly topic: TopicImage; readonly untilMs: number }[] {
  return (topics.formerOwners.get(name) ?? [])
    .map((id) => {
      const topic = storedTopic(topics, id)!;
      return { topic, untilMs: topic.renames!.formerNames.find((one) => one.name === name)!.untilMs };
    })
    .sort((left, right) => left.untilMs - right.untilMs);
}

/** Returns undefined if the topic or the partition does not exist. */
export function partitionOf(
  topics: TopicsImage,
  id: TopicId,
  partition: PartitionId,
): PartitionImage | undefined {
  return topics.visibleById.get(id)?.partitions[partition];
}

const keptPartitionsTag = 10_001;

/**
 * With `keptPartitions` 0, the record creates the topic without partitions, so a PartitionRecord for each must follow. Otherwise it
 * replaces the name and the tagged fields of an existing topic, which keeps this number of its partitions.
 */
export function recordOfTopic(
  { name, id: topicId, fold, renames, mirror }: Omit<TopicImage, 'partitions'>,
  keptPartitions: number,
): MetadataRecord {
  if (keptPartitions === 0 && fold === undefined && renames === undefined && mirror === undefined)
    return { type: 'TopicRecord', value: topicRecord({ name, topicId }) };
  const unknownTags = [
    ...(fold === undefined ? [] : [foldField(fold)]),
    numberTag(keptPartitionsTag, keptPartitions),
    ...(renames === undefined ? [] : [renamesField(renames)]),
    ...(mirror === undefined ? [] : [mirrorField(mirror)]),
  ];
  return { type: 'TopicRecord', value: topicRecord({ name, topicId, unknownTags }) };
}

export const keptPartitionsIn = ({ unknownTags }: TopicRecord): number =>
  numberIn(unknownTags, keptPartitionsTag) ?? 0;

export function* topicRecords(topics: TopicsImage): Generator<MetadataRecord> {
  for (const topic of storedTopics(topics)) {
    yield recordOfTopic(topic, 0);
    for (const [index, image] of topic.partitions.entries()) {
      yield { type: 'PartitionRecord', value: recordOfPartition(topic.id, partitionId(index), image) };
    }
  }
}
