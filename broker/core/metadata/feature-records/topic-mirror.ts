// Stores the state of a mirrored topic in the metadata, and answers questions about it. `common/protocol/mirror/topic-mirror.ts` explains the phases.
//
// KRaft has no record for this state, so it is a tagged field of TopicRecord. Each change writes the TopicRecord of the topic again.

import type { TopicRecord } from '../../../../common/protocol/generated/record/topic-record.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import {
  decodeTopicMirror,
  encodeTopicMirror,
  type TopicMirror,
} from '../../../../common/protocol/mirror/topic-mirror.ts';

export const mirrorTag = 10_003;

/** The part of a topic that these functions need. */
export interface MirroredTopic {
  /** Undefined if no mirror has copied the topic, or if that mirror was deleted. */
  readonly mirror?: TopicMirror;
}

export const mirrorField = (mirror: TopicMirror): UnknownTag => ({
  tag: mirrorTag,
  bytes: encodeTopicMirror(mirror),
});

export function mirrorIn({ unknownTags }: TopicRecord): TopicMirror | undefined {
  const field = unknownTags?.find(({ tag }) => tag === mirrorTag);
  return field && decodeTopicMirror(field.bytes);
}

/** True until all partitions of the topic are promoted or stopped. */
export const isMirrored = ({ mirror }: MirroredTopic): boolean =>
  mirror !== undefined && mirror.phase !== 'promoted' && mirror.phase !== 'stopped';

/** True until the promotion or the failover of the topic is decided. Until then, its groups follow the source cluster. */
export const followsSource = (topic: MirroredTopic): boolean =>
  isMirrored(topic) && topic.mirror?.phase !== 'promoting' && topic.mirror?.phase !== 'stopping';

/** True if clients write to this partition, and false if only its mirror does. */
export const isWritable = (topic: MirroredTopic, index: number): boolean =>
  !isMirrored(topic) || (topic.mirror?.partitions[index]?.resetOffset ?? -1) >= 0;

/**
 * True if the transactions that are open at the cut of this loss may end with another outcome than before. A restore aborts them, or gives them
 * their old markers. `mirror` is the state of the topic, and `index` the partition.
 */
export const reopensTransactions = (
  { leaderEpoch, offset }: PossibleLoss,
  mirror: Pick<TopicMirror, 'partitions'> | undefined,
  index: number,
): boolean =>
  offset < 0 || (mirror?.partitions[index]?.cuts ?? []).some((cut) => cut.leaderEpoch === leaderEpoch);
