// Stores the records that a group has lost in a partition. Like the mark of a reset (`reset-mark.ts`), it has the form of an offset commit
// for a topic that cannot exist. It is deleted with the offset of its partition.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { DescribeGroupRetentionResponseLoss as Loss } from '../../../../common/protocol/generated/describe-group-retention.ts';
import type { TopicOffsets } from './committed-offsets.ts';
import type { OffsetCommitRecord } from '../group-records.ts';
import type { CatalogTopic } from '../topic-catalog.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';

export interface LossMark {
  readonly topicId: TopicId;
  /** Includes old losses that are no longer in the list. */
  readonly records: number;
  /** Oldest first. */
  readonly losses: readonly Loss[];
}

const prefix = '__caudal_lost/';
const markTopicId = 'caudal-loss-mark-00-AA' as TopicId;

/** Returns the topic whose losses are stored under this name. Undefined for other names. */
export const topicOfLossMark = (name: string): string | undefined =>
  name.startsWith(prefix) ? name.slice(prefix.length) : undefined;

export const lossMarkName = (topic: string): string => prefix + topic;

export const isLossMark = ({ topicId }: OffsetCommitValue): boolean => topicId === markTopicId;

/** Returns undefined if the value is no mark. */
export const lossMarkIn = (value: OffsetCommitValue | undefined): LossMark | undefined =>
  value?.topicId === markTopicId ? (JSON.parse(value.metadata) as LossMark) : undefined;

export function lossMarkOf(
  offsets: TopicOffsets,
  { name, topicId }: Pick<CatalogTopic, 'name' | 'topicId'>,
  partition: number,
): LossMark | undefined {
  const mark = lossMarkIn(offsets.get(prefix + name)?.get(partition));
  return mark?.topicId === topicId ? mark : undefined;
}

/** The end of the newest loss; 0 without one. Each commit needs it, so it is stored outside of the JSON text. */
export const lossEndOf = (offsets: TopicOffsets, name: string, partition: number): number =>
  Number(offsets.get(prefix + name)?.get(partition)?.offset ?? 0);

/** `key` is that of the committed offset. */
export const lossRecord = (
  key: OffsetCommitRecord['key'],
  mark: LossMark,
  now: WallMs,
): OffsetCommitRecord => ({
  type: 'OffsetCommit',
  key: { ...key, topic: prefix + key.topic },
  value: {
    offset: mark.losses.at(-1)?.endOffset ?? 0,
    leaderEpoch: -1,
    metadata: JSON.stringify(mark),
    commitTimestamp: now,
    expireTimestamp: -1,
    topicId: markTopicId,
  },
});
