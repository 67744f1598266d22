// Changes that records make to topics. The partition list of a topic is copied once, at its first changed record. So adding
// thousands of partitions in one request takes linear time.

import { assert } from '../../../common/base/assert.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import {
  partitionChangeRecord,
  type PartitionChangeRecord,
} from '../../../common/protocol/generated/record/partition-change-record.ts';
import type { PartitionRecord } from '../../../common/protocol/generated/record/partition-record.ts';
import type { RemoveTopicRecord } from '../../../common/protocol/generated/record/remove-topic-record.ts';
import type { TopicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import type { TopicRenames } from '../../../common/protocol/generated/record/topic-renames.ts';
import type { TopicMirror } from '../../../common/protocol/mirror/topic-mirror.ts';
import { renamesIn } from './deleted-topics.ts';
import { foldIn } from './feature-records/fold.ts';
import { partitionChanged, partitionFromRecord, type PartitionImage } from './partition-image.ts';
import { mirrorIn } from './feature-records/topic-mirror.ts';
import {
  keptPartitionsIn,
  storedTopic,
  storedTopics,
  topicsWith,
  topicsWithout,
  type TopicImage,
  type TopicsImage,
} from './topics.ts';

export class TopicDelta {
  /** The topic before the change; undefined for a new topic. */
  readonly before: TopicImage | undefined;
  /** Indices of new and changed partitions. */
  readonly changedPartitions: Set<number> = new Set();
  #name: string;
  readonly #id: TopicId;
  readonly #partitions: PartitionImage[];
  #fold: Fold | undefined;
  #renames: TopicRenames | undefined;
  #mirror: TopicMirror | undefined;

  constructor(name: string, id: TopicId, before: TopicImage | undefined) {
    this.#name = name;
    this.#id = id;
    this.before = before;
    this.#fold = before?.fold;
    this.#renames = before?.renames;
    this.#mirror = before?.mirror;
    this.#partitions = before === undefined ? [] : [...before.partitions];
  }

  /** The topic after the records so far. Final once `toImage` was called. */
  get after(): TopicImage {
    return {
      name: this.#name,
      id: this.#id,
      partitions: this.#partitions,
      ...(this.#fold && { fold: this.#fold }),
      ...(this.#renames && { renames: this.#renames }),
      ...(this.#mirror && { mirror: this.#mirror }),
    };
  }

  /** Removes the partitions from index `kept` on. */
  applyTopic(record: TopicRecord, kept: number): void {
    this.#name = record.name;
    this.#fold = foldIn(record);
    this.#renames = renamesIn(record.unknownTags);
    this.#mirror = mirrorIn(record);
    while (this.#partitions.length > kept) {
      this.#partitions.pop();
      this.changedPartitions.delete(this.#partitions.length);
    }
  }

  apply(record: PartitionRecord): void {
    assert(record.partitionId <= this.#partitions.length, 'partition ids must be consecutive');
    this.#partitions[record.partitionId] = partitionFromRecord(record);
    this.changedPartitions.add(record.partitionId);
  }

  change(record: PartitionChangeRecord): void {
    const before = this.#partitions[record.partitionId];
    assert(before !== undefined, 'a changed partition must exist');
    this.#partitions[record.partitionId] = partitionChanged(before, record);
    this.changedPartitions.add(record.partitionId);
  }
}

export class TopicsDelta {
  readonly #before: TopicsImage;
  /** New and changed topics. */
  readonly changed: Map<TopicId, TopicDelta> = new Map();
  /** Topics that existed before this delta and are removed for good, with their image from before. */
  readonly deleted: Map<TopicId, TopicImage> = new Map();
  /**
   * Topic ids of all removal records, including topics that were created and deleted within this delta. After a restart, a folder
   * with one of these ids is left from an interrupted deletion. Folders of other unknown topics must not be touched.
   */
  readonly removedIds: Set<TopicId> = new Set();

  constructor(before: TopicsImage) {
    this.#before = before;
  }

  applyTopic(record: TopicRecord): void {
    const kept = keptPartitionsIn(record);
    if (kept === 0) this.changed.set(record.topicId, new TopicDelta(record.name, record.topicId, undefined));
    this.#topic(record.topicId).applyTopic(record, kept);
  }

  /** Topics that a deletion or an undelete has given another name. They are in `changed` too. */
  renamed(): { readonly before: TopicImage; readonly after: TopicImage }[] {
    return [...this.changed.values()].flatMap(({ after }) => {
      const before = after.renames && storedTopic(this.#before, after.id);
      return before === undefined || before.name === after.name ? [] : [{ before, after }];
    });
  }

  applyPartition(record: PartitionRecord): void {
    this.#topic(record.topicId).apply(record);
  }

  applyPartitionChange(record: PartitionChangeRecord): void {
    this.#topic(record.topicId).change(record);
  }

  /** Forgets the eligible leader replicas of a topic, or of all topics if the name is empty. */
  clearElr(topicName: string): void {
    const topics = new Map(storedTopics(this.#before).map((topic) => [topic.id, topic]));
    for (const id of this.deleted.keys()) topics.delete(id);
    for (const [id, { after }] of this.changed) topics.set(id, after);
    for (const { id: topicId, name, partitions } of topics.values()) {
      if (topicName !== '' && topicName !== name) continue;
      for (const [partitionId, { eligibleLeaderReplicas, lastKnownElr }] of partitions.entries())
        if (eligibleLeaderReplicas.length + lastKnownElr.length > 0)
          this.applyPartitionChange(
            partitionChangeRecord({ topicId, partitionId, eligibleLeaderReplicas: [], lastKnownElr: [] }),
          );
    }
  }

  /** Returns the name of the removed topic. */
  applyRemove(record: RemoveTopicRecord): string {
    const name = this.#topic(record.topicId).after.name;
    this.changed.delete(record.topicId);
    this.removedIds.add(record.topicId);
    const before = storedTopic(this.#before, record.topicId);
    if (before !== undefined) this.deleted.set(record.topicId, before);
    return name;
  }

  #topic(id: TopicId): TopicDelta {
    let topic = this.changed.get(id);
    if (topic === undefined) {
      const before = this.deleted.has(id) ? undefined : storedTopic(this.#before, id);
      assert(before !== undefined, 'the topic of a record must exist');
      topic = new TopicDelta(before.name, id, before);
      this.changed.set(id, topic);
    }
    return topic;
  }

  toImage(): TopicsImage {
    let topics = this.#before;
    for (const topic of this.deleted.values()) topics = topicsWithout(topics, topic);
    // All old names leave before a new one comes: topics may have swapped their names.
    for (const [id, { after }] of this.changed) {
      const before = storedTopic(this.#before, id);
      if (before !== undefined && before.renames !== after.renames) topics = topicsWithout(topics, before);
    }
    for (const topic of this.changed.values()) topics = topicsWith(topics, topic.after);
    return topics;
  }
}
