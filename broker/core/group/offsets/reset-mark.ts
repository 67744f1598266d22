// Stores the id of the last offset reset of a group. A client that got no response can retry the reset, and it is done only once.
//
// The id is a record in the same batch as the new offsets, in the form of an offset commit: topic `__caudal_reset`, partition 0,
// the id as metadata, and a topic id that no topic has. So it is as durable as the offsets, and it is compacted, expired and
// deleted like them. Apache Kafka reads it as an offset of a deleted topic. OffsetFetch does not return it.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import type { TopicOffsets } from './committed-offsets.ts';
import type { OffsetCommitRecord } from '../group-records.ts';

/** A real topic could have the same name; only the topic id is unique. */
export const resetMarkTopic = '__caudal_reset';
const markTopicId = 'caudal-reset-mark-0-AA' as TopicId;

export const resetMark = (groupId: string, resetId: string, now: WallMs): OffsetCommitRecord => ({
  type: 'OffsetCommit',
  key: { group: groupId, topic: resetMarkTopic, partition: 0 },
  value: {
    offset: 0,
    leaderEpoch: -1,
    metadata: resetId,
    commitTimestamp: now,
    expireTimestamp: -1,
    topicId: markTopicId,
  },
});

/** Returns the id of the last reset that had one. It expires with the offsets. */
export function lastResetId(offsets: TopicOffsets): string | undefined {
  const value = offsets.get(resetMarkTopic)?.get(0);
  return value !== undefined && isResetMark(value) ? value.metadata : undefined;
}

export const isResetMark = ({ topicId }: OffsetCommitValue): boolean => topicId === markTopicId;
