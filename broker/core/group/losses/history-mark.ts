// Says to which history of its partition a committed offset refers. Many clients commit no leader epoch, so the coordinator notes the last
// possible loss (`common/protocol/history/possible-losses.ts`) that the offset has *followed*. Only offsets of partitions with such a loss
// get this tagged field. Apache Kafka and older releases ignore it.
//
// A consumer that is no member cannot be fenced, and may still commit its old position. So its commits are *doubted* for some time after
// a loss, until the leader of the partition has confirmed them.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { OffsetCommitKey } from '../../../../common/protocol/generated/record/offset-commit-key.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import {
  lossesMax,
  type PossibleLoss,
  withUnnotedLoss,
} from '../../../../common/protocol/history/possible-losses.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import { noLeader, type PartitionImage } from '../../metadata/partition-image.ts';
import type { GroupView } from '../group-view.ts';
import { isOfTopic } from '../offsets/committed-offsets.ts';
import type { CatalogTopic } from '../topic-catalog.ts';

/** The first offset that a loss has removed. */
export type LossCut = Pick<PossibleLoss, 'leaderEpoch' | 'offset'>;

export interface HistoryMark {
  /** The offset has followed all losses up to this leader epoch. */
  readonly lossEpoch: number;
  readonly isDoubted: boolean;
  /** Oldest first. A later election may bring back a log from before them. The last ones are missing until the leader has named them. */
  readonly cuts: readonly LossCut[];
}

const historyTag = 10_001;
const headBytes = 5;
const cutBytes = 12;
/** The clocks of two brokers, and their metadata, are assumed to differ by less than this. */
const skewMs = 300_000;
/** Commits are doubted for this time after a loss. Some clients commit a constant epoch, so the doubt must end. */
export const doubtMs = 600_000;
/** A leader that serves has named its cut within this time. */
const answerMs = 10_000;

export function historyMarkIn({ unknownTags }: OffsetCommitValue): HistoryMark | undefined {
  const bytes = unknownTags?.find(({ tag }) => tag === historyTag)?.bytes;
  if (bytes === undefined || bytes.length % cutBytes !== headBytes) return undefined;
  const reader = new Reader(bytes);
  return {
    lossEpoch: reader.int32(),
    isDoubted: reader.int8() !== 0,
    cuts: Array.from({ length: (bytes.length - headBytes) / cutBytes }, () => ({
      leaderEpoch: reader.int32(),
      offset: reader.int64(),
    })),
  };
}

export function withHistoryMark(value: OffsetCommitValue, mark: HistoryMark): OffsetCommitValue {
  const cuts = mark.cuts.slice(-lossesMax);
  const writer = new Writer(headBytes + cuts.length * cutBytes);
  writer.int32(mark.lossEpoch);
  writer.int8(mark.isDoubted ? 1 : 0);
  for (const { leaderEpoch, offset } of cuts) {
    writer.int32(leaderEpoch);
    writer.int64(offset);
  }
  const others = value.unknownTags?.filter(({ tag }) => tag < historyTag) ?? [];
  return { ...value, unknownTags: [...others, { tag: historyTag, bytes: writer.toBytes() }] };
}

/**
 * Returns the possible losses of a partition. A controller of release 0.2.0 notes none, but the state of the mirror has the cut of its
 * failback. Only the offsets from before that failback have yet to follow it.
 */
export function lossesOf(
  { partitions, mirror }: Pick<CatalogTopic, 'partitions' | 'mirror'>,
  index: number,
): readonly PossibleLoss[] | undefined {
  const noted = partitions?.[index]?.losses;
  const state = mirror?.partitions[index];
  const cut = state?.cuts.find(({ leaderEpoch }) => leaderEpoch > state.firstLeaderEpoch);
  return cut === undefined
    ? noted
    : withUnnotedLoss(noted, { ...cut, atMs: mirror!.startedAtMs - 1 - skewMs });
}

/** Returns the partition of an offset, if it has had a possible loss and the offset belongs to its topic. */
export function lossyPartition(
  topic: CatalogTopic | undefined,
  index: number,
  topicId: TopicId,
): PartitionImage | undefined {
  const partition = topic?.partitions?.[index];
  if (topic === undefined || partition === undefined) return undefined;
  const losses = lossesOf(topic, index);
  if (losses === undefined || index >= topic.partitionCount || !isOfTopic(topicId, topic.topicId))
    return undefined;
  return losses === partition.losses ? partition : { ...partition, losses };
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

function storedOffset(
  view: GroupView,
  key: OffsetCommitKey,
  topicId: TopicId,
): OffsetCommitValue | undefined {
  const found = view.offsets.get(key.group, key.topic, key.partition);
  return found !== undefined && isOfTopic(found.topicId, topicId) ? found : undefined;
}

/** Marks an offset that the broker itself has found in the present log. */
export function inPresentHistory(
  view: GroupView,
  key: OffsetCommitKey,
  value: OffsetCommitValue,
): OffsetCommitValue {
  const { topicId } = value;
  const last = lossyPartition(view.catalog.visibleById(topicId), key.partition, topicId)?.losses?.at(-1);
  if (last === undefined) return value;
  const stored = storedOffset(view, key, topicId);
  const cuts = (stored && historyMarkIn(stored))?.cuts ?? [];
  return withHistoryMark(value, { lossEpoch: last.leaderEpoch, isDoubted: false, cuts });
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
  const stored = storedOffset(view, key, value.topicId);
  const before = stored && historyMarkIn(stored);
  const cuts = before?.cuts ?? [];
  const [due] = stored === undefined ? [] : dueLosses(partition, stored);
  if (due !== undefined)
    return withHistoryMark(value, { lossEpoch: due.leaderEpoch - 1, isDoubted: false, cuts });
  // The members of a group with an offset here were fenced, and have read that offset since.
  const isProven =
    (isOfMember && stored !== undefined) ||
    value.leaderEpoch >= last.leaderEpoch ||
    value.offset <= (cuts.find(({ leaderEpoch }) => leaderEpoch === last.leaderEpoch) ?? last).offset;
  const isDoubted = !isProven && value.commitTimestamp < last.atMs + doubtMs;
  return withHistoryMark(value, {
    lossEpoch: Math.max(last.leaderEpoch, before?.lossEpoch ?? -1),
    isDoubted,
    cuts,
  });
}

/**
 * True if the offset must not be served yet. The wait blocks the other partitions of a request too, so it is short if the old offset is
 * harmless: a tool only shows it, and members are fenced later. `loadedAtMs` is the time since which the coordinator could ask the leader.
 */
export function awaitsCut(
  partition: PartitionImage,
  value: OffsetCommitValue,
  { now, loadedAtMs, isHarmless }: { now: WallMs; loadedAtMs: number; isHarmless: () => boolean },
): boolean {
  const last = dueLosses(partition, value).at(-1);
  if (last === undefined) return false;
  if (now < Math.max(last.atMs, loadedAtMs) + answerMs) return true;
  return !isHarmless() && (partition.leader !== noLeader || now < last.atMs + doubtMs);
}

/** True if the leader must confirm the offset, or name a cut for its mark. */
export function awaitsLeader(value: OffsetCommitValue): boolean {
  const mark = historyMarkIn(value);
  return mark !== undefined && (mark.isDoubted || (mark.cuts.at(-1)?.leaderEpoch ?? -1) < mark.lossEpoch);
}

export const isUnchecked = (partition: PartitionImage, value: OffsetCommitValue): boolean =>
  awaitsLeader(value) || dueLosses(partition, value).length > 0;
