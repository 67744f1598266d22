// Says to which history of its partition a committed offset refers. Many clients commit no leader epoch, so the coordinator notes the last
// possible loss (`common/protocol/history/possible-losses.ts`) that the offset has *followed*. Only offsets of partitions with such a loss
// get this tagged field. Apache Kafka and older releases ignore it.
//
// A consumer that is no member cannot be fenced, and may still commit its old position. So its commits are *doubted* for some time after
// a loss, until the leader of the partition has confirmed them.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { OffsetCommitKey } from '../../../../common/protocol/generated/record/offset-commit-key.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import { noLeader, type PartitionImage } from '../../metadata/partition-image.ts';
import type { GroupView } from '../group-view.ts';
import { isOfTopic } from '../offsets/committed-offsets.ts';
import type { CatalogTopic } from '../topic-catalog.ts';

export interface HistoryMark {
  /** The offset has followed all losses up to this leader epoch. */
  readonly lossEpoch: number;
  /** The first offset that the last of these losses has removed. -1 if it is not known. */
  readonly cutOffset: number;
  readonly isDoubted: boolean;
}

const historyTag = 10_001;
const markBytes = 13;
/** The clocks of two brokers, and their metadata, are assumed to differ by less than this. */
const skewMs = 300_000;
/** Commits are doubted for this time after a loss. Some clients commit a constant epoch, so the doubt must end. */
const doubtMs = 600_000;

export function historyMarkIn({ unknownTags }: OffsetCommitValue): HistoryMark | undefined {
  const bytes = unknownTags?.find(({ tag }) => tag === historyTag)?.bytes;
  if (bytes?.length !== markBytes) return undefined;
  const reader = new Reader(bytes);
  return { lossEpoch: reader.int32(), cutOffset: reader.int64(), isDoubted: reader.int8() !== 0 };
}

export function withHistoryMark(value: OffsetCommitValue, mark: HistoryMark): OffsetCommitValue {
  const writer = new Writer(markBytes);
  writer.int32(mark.lossEpoch);
  writer.int64(mark.cutOffset);
  writer.int8(mark.isDoubted ? 1 : 0);
  const others = value.unknownTags?.filter(({ tag }) => tag < historyTag) ?? [];
  return { ...value, unknownTags: [...others, { tag: historyTag, bytes: writer.toBytes() }] };
}

/** Returns the partition of an offset, if it has had a possible loss and the offset belongs to its topic. */
export function lossyPartition(
  topic: CatalogTopic | undefined,
  index: number,
  topicId: TopicId,
): PartitionImage | undefined {
  const partition = topic?.partitions?.[index];
  if (topic === undefined || partition?.losses === undefined) return undefined;
  return index < topic.partitionCount && isOfTopic(topicId, topic.topicId) ? partition : undefined;
}

/** Returns the losses that an offset has yet to follow, oldest first. */
export function dueLosses(partition: PartitionImage, value: OffsetCommitValue): readonly PossibleLoss[] {
  const mark = historyMarkIn(value);
  // An epoch that the partition has not reached is from another cluster.
  const ownEpoch = value.leaderEpoch <= partition.leaderEpoch ? value.leaderEpoch : -1;
  const followed = Math.max(ownEpoch, mark?.lossEpoch ?? -1);
  // A coordinator of Apache Kafka or of an older release writes no mark, also long after the loss.
  const committedMs = mark === undefined ? value.commitTimestamp : -Infinity;
  return (partition.losses ?? []).filter(
    ({ leaderEpoch, atMs }) => leaderEpoch > followed && committedMs <= atMs + skewMs,
  );
}

/** Marks an offset that the broker itself has found in the present log. */
export function inPresentHistory(
  topic: CatalogTopic | undefined,
  index: number,
  value: OffsetCommitValue,
): OffsetCommitValue {
  const last = lossyPartition(topic, index, value.topicId)?.losses?.at(-1);
  if (last === undefined) return value;
  return withHistoryMark(value, { lossEpoch: last.leaderEpoch, cutOffset: last.offset, isDoubted: false });
}

interface ClientCommit {
  readonly key: OffsetCommitKey;
  readonly value: OffsetCommitValue;
  readonly isOfMember: boolean;
}

/** Marks the offset of a client. Until the group has followed a loss, its commits continue the history before that loss. */
export function markedCommit(
  view: GroupView,
  partition: PartitionImage,
  { key, value, isOfMember }: ClientCommit,
): OffsetCommitValue {
  const last = partition.losses!.at(-1)!;
  const found = view.offsets.get(key.group, key.topic, key.partition);
  const stored = found !== undefined && isOfTopic(found.topicId, value.topicId) ? found : undefined;
  const before = stored && historyMarkIn(stored);
  const [due] = stored === undefined ? [] : dueLosses(partition, stored);
  if (due !== undefined) {
    const followed = partition.losses!.findLast(({ leaderEpoch }) => leaderEpoch < due.leaderEpoch);
    const lossEpoch = followed?.leaderEpoch ?? -1;
    const cutOffset = before?.lossEpoch === lossEpoch ? before.cutOffset : -1;
    return withHistoryMark(value, { lossEpoch, cutOffset, isDoubted: false });
  }
  const cutOffset = before?.lossEpoch === last.leaderEpoch ? before.cutOffset : last.offset;
  // The members of a group with an offset here were fenced, and have read that offset since.
  const isProven =
    (isOfMember && stored !== undefined) ||
    value.leaderEpoch >= last.leaderEpoch ||
    value.offset <= cutOffset;
  const isDoubted = !isProven && value.commitTimestamp < last.atMs + doubtMs;
  return withHistoryMark(value, { lossEpoch: last.leaderEpoch, cutOffset, isDoubted });
}

/** True if the offset must not be served yet. A partition that stays without a leader does not block its group for ever. */
export function awaitsCut(partition: PartitionImage, value: OffsetCommitValue, now: WallMs): boolean {
  const last = dueLosses(partition, value).at(-1);
  return last !== undefined && (partition.leader !== noLeader || now < last.atMs + doubtMs);
}

export const isUnchecked = (partition: PartitionImage, value: OffsetCommitValue): boolean =>
  historyMarkIn(value)?.isDoubted === true || dueLosses(partition, value).length > 0;
