// Decides which partitions continue after an offset gap when they may have lost records (`common/protocol/history/offset-gaps.ts`).

import { writableCount } from './feature-records/fold.ts';
import { schemasTopicName } from './feature-records/schemas-topic.ts';
import { isInternalTopic } from './topic-name.ts';
import type { TopicImage } from './topics.ts';
import { partitionId } from '../../../common/base/brand.ts';
import { partitionChangeRecord } from '../../../common/protocol/generated/record/partition-change-record.ts';
import { type DueGap, gapsTagOf, withDueGap } from '../../../common/protocol/history/offset-gaps.ts';
import type { MetadataRecord } from './metadata-record.ts';
import { isWritable } from './feature-records/topic-mirror.ts';
import { isRestoring } from './feature-records/topic-restores.ts';

/** Brokers read their own topics from the start after a loss. A partition that a fold has closed gets no new records. */
export const getsOffsetGap = (
  topic: TopicImage,
  index: number,
  { caudalOffsetGap }: { readonly caudalOffsetGap: number },
): boolean =>
  caudalOffsetGap !== 0 &&
  !isInternalTopic(topic.name) &&
  topic.name !== schemasTopicName &&
  index < writableCount(topic);

/** For an election or a restore of the cluster. A mirror or a restore that still fills the log copies the lost records again. */
export const getsGapAfterLoss: typeof getsOffsetGap = (topic, index, config) =>
  getsOffsetGap(topic, index, config) && isWritable(topic, index) && !isRestoring(topic);

/** Notes that a gap is due. The leader chooses it when it begins its next epoch, which `beginsEpoch` causes now. */
export function dueGapRecord(
  { id: topicId, partitions }: TopicImage,
  index: number,
  { beginsEpoch = false, ...facts }: Partial<DueGap> & { readonly beginsEpoch?: boolean },
): MetadataRecord {
  const { gaps, leader } = partitions[index]!;
  const unknownTags = [gapsTagOf(withDueGap(gaps, facts))];
  const change = { topicId, partitionId: partitionId(index), unknownTags, ...(beginsEpoch && { leader }) };
  return { type: 'PartitionChangeRecord', value: partitionChangeRecord(change) };
}
