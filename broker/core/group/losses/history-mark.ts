// Says to which history of its partition a committed offset refers. Many clients commit no leader epoch, so the coordinator notes the last
// possible loss (`common/protocol/history/possible-losses.ts`) that the offset has *followed*. Only offsets of partitions with such a loss
// get this tagged field. Apache Kafka and older releases ignore it.
//
// A consumer that is no member cannot be fenced, and may still commit its old position. So its commits are *doubted* for some time after
// a loss, until the leader of the partition has confirmed them.
//
// The time of a loss in the metadata is from another machine's clock. So these rules use its age on this broker instead.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { OffsetCommitKey } from '../../../../common/protocol/generated/record/offset-commit-key.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import {
  lossesMax,
  type PossibleLoss,
  withUnnotedLoss,
} from '../../../../common/protocol/history/possible-losses.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import { followsSource } from '../../metadata/feature-records/topic-mirror.ts';
import { noLeader, type PartitionImage } from '../../metadata/partition-image.ts';
import type { GroupView } from '../group-view.ts';
import { isOfTopic } from '../offsets/committed-offsets.ts';
import type { CatalogTopic, TopicCatalog } from '../topic-catalog.ts';

/** The first offset that a loss has removed. */
export type LossCut = Pick<PossibleLoss, 'leaderEpoch' | 'offset'>;

export interface HistoryMark {
  /** The offset has followed all losses up to this leader epoch. */
  readonly lossEpoch: number;
  /** The offset may be from before this many of these losses, counted from the last. 0 if it is not doubted. */
  readonly doubts: number;
  /** Oldest first. A later election may bring back a log from before them. The last ones are missing until the leader has named them. */
  readonly cuts: readonly LossCut[];
}

interface KnownLoss extends PossibleLoss {
  /** A failback that release 0.2.0 has made, of a topic that is promoted since. */
  readonly isPastFailback?: boolean;
}

export interface LossyPartition extends Pick<PartitionImage, 'leader' | 'leaderEpoch'> {
  readonly losses: readonly KnownLoss[];
  /** See `TopicCatalog.lossAgeMs`. */
  readonly ageMsOf: (loss: PossibleLoss) => number;
}

const historyTag = 10_001;
const headBytes = 5;
const cutBytes = 12;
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
    doubts: reader.int8(),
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
  writer.int8(mark.doubts);
  for (const { leaderEpoch, offset } of cuts) {
    writer.int32(leaderEpoch);
    writer.int64(offset);
  }
  const others = value.unknownTags?.filter(({ tag }) => tag < historyTag) ?? [];
  return { ...value, unknownTags: [...others, { tag: historyTag, bytes: writer.toBytes() }] };
}

/**
 * Returns the possible losses of a partition. A controller of release 0.2.0 notes none, but the state of the mirror has the cut of its
 * failback.
 */
export function lossesOf(
  topic: Pick<CatalogTopic, 'partitions' | 'mirror'>,
  index: number,
): readonly KnownLoss[] | undefined {
  const noted = topic.partitions?.[index]?.losses;
  const state = topic.mirror?.partitions[index];
  const cut = state?.cuts.find(({ leaderEpoch }) => leaderEpoch > state.firstLeaderEpoch);
  if (cut === undefined) return noted;
  const loss: KnownLoss = { ...cut, atMs: topic.mirror!.startedAtMs, isPastFailback: !followsSource(topic) };
  return withUnnotedLoss(noted, loss);
}

/** Returns the partition of an offset, if it has had a possible loss and the offset belongs to its topic. */
export function lossyPartition(
  catalog: TopicCatalog,
  topic: CatalogTopic | undefined,
  index: number,
  topicId: TopicId,
): LossyPartition | undefined {
  const partition = topic?.partitions?.[index];
  if (topic === undefined || partition === undefined) return undefined;
  const losses = lossesOf(topic, index);
  if (losses === undefined || index >= topic.partitionCount || !isOfTopic(topicId, topic.topicId))
    return undefined;
  const ageMsOf = (loss: PossibleLoss): number => catalog.lossAgeMs(topic.topicId, index, loss.leaderEpoch);
  return { leader: partition.leader, leaderEpoch: partition.leaderEpoch, losses, ageMsOf };
}

/**
 * Returns the losses that an offset has yet to follow, oldest first. An offset without a mark may be newer than a loss. But then it is from a
 * coordinator of Apache Kafka or of an older release, which has not followed that loss either.
 */
export function dueLosses(partition: LossyPartition, value: OffsetCommitValue): readonly PossibleLoss[] {
  const mark = historyMarkIn(value);
  // An epoch that the partition has not reached is from another cluster.
  const ownEpoch = value.leaderEpoch <= partition.leaderEpoch ? value.leaderEpoch : -1;
  const followed = Math.max(ownEpoch, mark?.lossEpoch ?? -1);
  // An upgrade must not return all groups to a failback of long ago. It repairs only the offsets that release 0.2.0 has left behind.
  const isSettled = ({ isPastFailback, atMs }: KnownLoss): boolean =>
    isPastFailback === true && mark === undefined && value.commitTimestamp >= atMs;
  return partition.losses.filter((loss) => loss.leaderEpoch > followed && !isSettled(loss));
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
  const { catalog } = view;
  const last = lossyPartition(catalog, catalog.visibleById(topicId), key.partition, topicId)?.losses.at(-1);
  if (last === undefined) return value;
  const stored = storedOffset(view, key, topicId);
  const cuts = (stored && historyMarkIn(stored))?.cuts ?? [];
  return withHistoryMark(value, { lossEpoch: last.leaderEpoch, doubts: 0, cuts });
}

interface ClientCommit {
  readonly key: OffsetCommitKey;
  readonly value: OffsetCommitValue;
  readonly isOfMember: boolean;
}

/** Returns the leader epoch of the oldest loss that a doubted offset may have missed, or Infinity. */
export function firstDoubtedEpoch({ losses }: LossyPartition, mark: HistoryMark | undefined): number {
  if (mark === undefined || mark.doubts <= 0) return Infinity;
  const followed = losses.filter(({ leaderEpoch }) => leaderEpoch <= mark.lossEpoch);
  return followed.slice(-mark.doubts)[0]?.leaderEpoch ?? mark.lossEpoch;
}

/** Marks the offset of a client. Until the group has followed a loss, its commits continue the history before that loss. */
export function markedCommit(
  view: GroupView,
  partition: LossyPartition,
  { key, value, isOfMember }: ClientCommit,
): OffsetCommitValue {
  const last = partition.losses.at(-1)!;
  const stored = storedOffset(view, key, value.topicId);
  const before = stored && historyMarkIn(stored);
  const cuts = before?.cuts ?? [];
  const [due] = stored === undefined ? [] : dueLosses(partition, stored);
  const lossEpoch =
    due === undefined ? Math.max(last.leaderEpoch, before?.lossEpoch ?? -1) : due.leaderEpoch - 1;
  const doubtedEpoch = firstDoubtedEpoch(partition, before);
  // Losses that the group has followed at once share one cut.
  const cutOf = (loss: PossibleLoss): number =>
    (cuts.find(({ leaderEpoch }) => leaderEpoch >= loss.leaderEpoch) ?? loss).offset;
  const seemsLostIn = (loss: PossibleLoss): boolean =>
    value.leaderEpoch < loss.leaderEpoch && value.offset > cutOf(loss);
  // A coordinator has accepted an offset beyond the cut. After a restart all losses look new, which must not renew the doubt.
  const hasPassed = (loss: PossibleLoss): boolean =>
    before !== undefined && cutOf(loss) >= 0 && stored!.offset > cutOf(loss);
  const mayHaveMissed = (loss: PossibleLoss): boolean => {
    if (!seemsLostIn(loss)) return false;
    // A doubt lasts until the leader has answered.
    if (doubtedEpoch < Infinity) return loss.leaderEpoch >= doubtedEpoch;
    // The members of a group with an offset here were fenced, and have read that offset since.
    if (isOfMember && stored !== undefined) return false;
    const hasConstantEpoch = value.leaderEpoch >= 0 && value.leaderEpoch === stored?.leaderEpoch;
    if (hasPassed(loss) && (hasConstantEpoch || loss !== last)) return false;
    return partition.ageMsOf(loss) < doubtMs;
  };
  const followed = partition.losses.filter(({ leaderEpoch }) => leaderEpoch <= lossEpoch);
  const first = followed.findIndex(mayHaveMissed);
  const mark = { lossEpoch, doubts: first < 0 ? 0 : followed.length - first, cuts };
  // A mirror lowers an offset whose epoch has ended at a cut. Long after the fence, such an epoch of a member is a constant, so it is dropped.
  const isLongPast = (loss: PossibleLoss): boolean =>
    partition.ageMsOf(loss) >= doubtMs || (hasPassed(loss) && stored!.leaderEpoch < 0);
  const isTrusted = isOfMember && stored !== undefined && !isUnchecked(partition, stored);
  const crossed = followed.filter(seemsLostIn);
  const hasFalseEpoch = isTrusted && crossed.length > 0 && crossed.every(isLongPast);
  return withHistoryMark(hasFalseEpoch ? { ...value, leaderEpoch: -1 } : value, mark);
}

/**
 * True if the offset must not be served yet. The wait blocks the other partitions of a request too, so it is short if the old offset is
 * harmless: a tool only shows it, and members are fenced later. `servedMs` is the time for which the coordinator could ask the leader.
 */
export function awaitsCut(
  partition: LossyPartition,
  value: OffsetCommitValue,
  { servedMs, isHarmless }: { servedMs: number; isHarmless: () => boolean },
): boolean {
  const last = dueLosses(partition, value).at(-1);
  if (last === undefined) return false;
  const ageMs = partition.ageMsOf(last);
  if (Math.min(ageMs, servedMs) < answerMs) return true;
  return !isHarmless() && (partition.leader !== noLeader || ageMs < doubtMs);
}

/** True if the leader must confirm the offset, or name a cut for its mark. */
export function awaitsLeader(value: OffsetCommitValue): boolean {
  const mark = historyMarkIn(value);
  return mark !== undefined && (mark.doubts > 0 || (mark.cuts.at(-1)?.leaderEpoch ?? -1) < mark.lossEpoch);
}

export const isUnchecked = (partition: LossyPartition, value: OffsetCommitValue): boolean =>
  awaitsLeader(value) || dueLosses(partition, value).length > 0;
