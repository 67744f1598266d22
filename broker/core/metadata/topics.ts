// Topics of the image, indexed by name and by id. Partition ids are consecutive from 0, because clients use the length of the
// partition list as the partition count.

import { partitionId, type PartitionId, type TopicId } from '../../../common/base/brand.ts';
import { SortedMap } from '../../../common/base/sorted-map.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import { topicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import { recordWithFold } from './fold.ts';
import type { MetadataRecord } from './metadata-record.ts';
import { recordOfPartition, type PartitionImage } from './partition-image.ts';
import { collisionKey, mayCollide } from './topic-name.ts';

export interface TopicImage {
  readonly name: string;
  readonly id: TopicId;
  /** By partition index. */
  readonly partitions: readonly PartitionImage[];
  /** The last reduction of its partitions. Missing if there was none. */
  readonly fold?: Fold;
}

export interface TopicsImage {
  readonly byName: SortedMap<TopicImage>;
  readonly byId: SortedMap<TopicImage>;
  /** Names that differ only in '.' and '_', by collision key. Names without these characters are left out. */
  readonly collisions: SortedMap<readonly string[]>;
  readonly partitionCount: number;
}

export const emptyTopics: TopicsImage = {
  byName: SortedMap.empty(),
  byId: SortedMap.empty(),
  collisions: SortedMap.empty(),
  partitionCount: 0,
};

/** Adds the topic, or replaces its previous image. */
export function topicsWith(topics: TopicsImage, topic: TopicImage): TopicsImage {
  const before = topics.byId.get(topic.id);
  return {
    byName: topics.byName.with(topic.name, topic),
    byId: topics.byId.with(topic.id, topic),
    collisions:
      before === undefined && mayCollide(topic.name)
        ? withCollision(topics.collisions, topic.name)
        : topics.collisions,
    partitionCount: topics.partitionCount + topic.partitions.length - (before?.partitions.length ?? 0),
  };
}

export function topicsWithout(topics: TopicsImage, topic: TopicImage): TopicsImage {
  return {
    byName: topics.byName.without(topic.name),
    byId: topics.byId.without(topic.id),
    collisions: mayCollide(topic.name) ? withoutCollision(topics.collisions, topic.name) : topics.collisions,
    partitionCount: topics.partitionCount - topic.partitions.length,
  };
}

type Collisions = TopicsImage['collisions'];

function withCollision(collisions: Collisions, name: string): Collisions {
  const key = collisionKey(name);
  return collisions.with(key, [...(collisions.get(key) ?? []), name]);
}

function withoutCollision(collisions: Collisions, name: string): Collisions {
  const key = collisionKey(name);
  const left = (collisions.get(key) ?? []).filter((other) => other !== name);
  return left.length === 0 ? collisions.without(key) : collisions.with(key, left);
}

/** Returns undefined if the topic or the partition does not exist. */
export function partitionOf(
  topics: TopicsImage,
  id: TopicId,
  partition: PartitionId,
): PartitionImage | undefined {
  return topics.byId.get(id)?.partitions[partition];
}

export function* topicRecords(topics: TopicsImage): Generator<MetadataRecord> {
  for (const topic of topics.byName.values()) {
    const value = topicRecord({ name: topic.name, topicId: topic.id });
    yield { type: 'TopicRecord', value: topic.fold ? recordWithFold(value, topic.fold, 0) : value };
    for (const [index, image] of topic.partitions.entries()) {
      yield { type: 'PartitionRecord', value: recordOfPartition(topic.id, partitionId(index), image) };
    }
  }
}
