// Plans how a mirrored topic follows the fold of its source. No fold runs here during the copy: the state of the topic only notes it, and
// the end of the copy starts it (`../controller/sync/followed-layout.ts`).
//
//   The source                       The mirrored topic
//   drains its closed partitions     Copies them like the others. Those of a compacted topic keep their start.
//   has emptied them                 Keeps them as they are, until the other partitions have all records that the source had by then.
//                                    Then it empties them too, and hides or removes them like the source.
//
// The source tells only its last fold, but its history shows each partition that any fold has emptied. So a mirror that has missed whole
// folds treats them as one, which closes all partitions from the first emptied one on.
//
// For example, the source has folded from 4 to 2 partitions, and its partitions 0 and 1 then ended at 900 and 700. Until the copy has these
// offsets, the plan is `awaiting`: `endedFrom` is 2, so 2 and 3 are not fetched but keep their records.
// Then it is `settled`.
//
// `history[index].startOffset` is the end at which a fold has emptied a partition. The `foldStamp` rises when a fold begins, closes its
// partitions, and has emptied or reopened them. In a fold, `cuts` are the join offsets, and `copies` means that it merges keys.
//
// See `docs/internals/mirror.md#folds-and-order-barriers-of-the-source`.

import type { Fold } from '../../../../../common/protocol/fold.ts';
import { topicFoldIndexHistory } from '../../../../../common/protocol/generated/record/topic-fold.ts';
import type { SurveyMirrorResponsePartition } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { foldStampOf } from '../../../../../common/protocol/mirror/copy-fetch.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import {
  firstLeaderEpochOf,
  isForwarding,
  startOffsetOf,
} from '../../../../core/metadata/feature-records/fold.ts';
import { lastLossEpoch } from '../../../../core/metadata/partition-image.ts';
import { leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';
import type { TopicOfMirror } from '../control/mirror-reports.ts';
import type { SourceTopic } from './source-topic.ts';
import { noFailure } from '../outcomes.ts';

/** How far the partitions are copied. */
export interface CopiedSoFar {
  /** By partition. Undefined if its leader has not answered. */
  readonly reports: readonly (SurveyMirrorResponsePartition | undefined)[];
  /** The ends of the source's partitions, read after its layout. Empty if they are unknown. */
  readonly sourceEnds: readonly number[];
}

export interface LayoutChange {
  readonly kind: 'change';
  /** The last fold of the topic, in the phase `done`. It has the history. */
  readonly fold: Fold | undefined;
  /** The fold that has not ended here. */
  readonly followed: Fold | undefined;
  readonly layout: TopicMirror['layout'];
  /** The number of partitions afterwards. */
  readonly count: number;
  /** The partitions that lose all their records. Those below `count` begin again, in a new leader epoch. */
  readonly emptied: readonly number[];
}

export type LayoutPlan =
  | LayoutChange
  /** `unknown`: the answers are outdated or incomplete. `lacks-partitions`: no fold explains why the source has fewer. */
  | { readonly kind: 'same' | 'unknown' | 'lacks-partitions' }
  /** The source cluster has lost what this topic has followed. */
  | { readonly kind: 'lost'; readonly message: string };

interface LayoutInput extends CopiedSoFar {
  readonly topic: TopicOfMirror;
  readonly source: SourceTopic;
  readonly fold: Fold;
}

const indicesBelow = (end: number): number[] => Array.from({ length: end }, (_, index) => index);

const isDraining = ({ phase }: Fold): boolean => phase === 'fold' || phase === 'drain';

/** True if a fold of the source has emptied the partition since this topic last followed one. */
const hasNewStart = (topic: TopicOfMirror, source: SourceTopic, index: number): boolean =>
  (source.fold?.history[index]?.startOffset ?? 0) > startOffsetOf(topic, index);

/** True if the plan depends on how far the partitions are copied. */
export const needsProgress = (topic: TopicOfMirror, source: SourceTopic): boolean =>
  source.fold !== undefined &&
  topic.partitions.some(
    (_, index) =>
      !isHidden(topic, source.fold!, index) &&
      (index >= source.leaderEpochs.length || hasNewStart(topic, source, index) || hasEnded(topic, index)),
  );

/** This topic has followed the fold until its partitions were empty. Only markers can have moved their ends since. */
const isHidden = ({ mirror: { fold: followed } }: TopicOfMirror, fold: Fold, index: number): boolean =>
  followed?.phase === 'gone' && followed.id === fold.id && index >= followed.to;

const hasEnded = ({ mirror: { fold, layout } }: TopicOfMirror, index: number): boolean =>
  fold?.phase !== 'gone' && layout.endedFrom >= 0 && index >= layout.endedFrom;

const lostFold: LayoutPlan = {
  kind: 'lost',
  message: 'The source cluster was restored to a state before a fold that this copy has followed.',
};

export function planLayout(topic: TopicOfMirror, source: SourceTopic, copied: CopiedSoFar): LayoutPlan {
  const { layout, fold: followed } = topic.mirror;
  const { fold, leaderEpochs } = source;
  const foldStamp = foldStampOf(fold);
  const foldRevision = fold?.revision ?? 0;
  // An older fold can also be the answer of a broker that is behind. Only a restore raises the leader epochs that much.
  const isRestored = layout.foldStamp > 0 && leaderEpochs[0]! >= layout.leaderEpoch + leaderEpochJump / 2;
  const hasLowerStart = topic.partitions.some(
    (_, index) => (fold?.history[index]?.startOffset ?? 0) < startOffsetOf(topic, index),
  );
  if (isRestored && (foldStamp < layout.foldStamp || hasLowerStart)) return lostFold;
  if (!isRestored && (foldStamp < layout.foldStamp || foldRevision < layout.foldRevision))
    return { kind: 'unknown' };
  const count = leaderEpochs.length;
  const mayHaveShrunk = fold !== undefined && (foldStamp > layout.foldStamp || followed !== undefined);
  if (count < topic.partitions.length && !mayHaveShrunk) return { kind: 'lacks-partitions' };
  const isNew = isRestored || foldStamp > layout.foldStamp || foldRevision > layout.foldRevision;
  if (fold === undefined) {
    // A failback can leave the fold of this cluster, which its new source never had.
    if (followed === undefined && count === topic.partitions.length) return { kind: 'same' };
    return { kind: 'change', fold: topic.fold, followed: undefined, layout, count, emptied: [] };
  }
  const plan = planFold({ ...copied, topic, source, fold });
  if (plan.kind !== 'change') return plan;
  const isSame = plan.count === topic.partitions.length && plan.layout.endedFrom === layout.endedFrom;
  if (!isNew && isSame && plan.emptied.length === 0) return { kind: 'same' };
  return { ...plan, layout: { ...plan.layout, foldStamp, foldRevision, leaderEpoch: leaderEpochs[0]! } };
}

function planFold(input: LayoutInput): LayoutPlan {
  const { topic, source, fold, reports, sourceEnds } = input;
  const count = source.leaderEpochs.length;
  const local = indicesBelow(topic.partitions.length).filter((index) => !isHidden(topic, fold, index));
  // The copy has offsets beyond the end at which the source has emptied the partition.
  const isBeyond = (index: number): boolean =>
    reports[index]!.endOffset > (fold.history[index]?.startOffset ?? 0);
  // The source has emptied these, and lists them again after a growth.
  const reopened = local.filter((index) => index < count && hasNewStart(topic, source, index));
  // An earlier plan has stored which partitions have ended.
  const isDecided = local.some((index) => hasEnded(topic, index));
  if (!isDecided && reopened.some((index) => reports[index] === undefined)) return { kind: 'unknown' };
  // Release 0.2.0 stored no history. A partition that has records from after the fold has followed it long ago.
  const isFollowed = !isDecided && reopened.some(isBeyond);
  // The first partition that has ended.
  const first = local.find(
    (index) => index >= count || hasEnded(topic, index) || (!isFollowed && reopened.includes(index)),
  );
  if (first === undefined) return settled(input, []);
  const hasFailed = topic.mirror.partitions.some(({ failure }) => failure !== noFailure);
  const hasCaughtUp = local.every((index) => {
    const report = reports[index];
    if (report === undefined || index >= first) return report !== undefined;
    return report.isChecked && report.endOffset >= (sourceEnds[index] ?? Infinity);
  });
  if (hasFailed || !hasCaughtUp) return awaiting(input, first);
  const ended = local.filter((index) => index >= first);
  const ahead = ended.find((index) => index >= count && isBeyond(index));
  if (ahead === undefined)
    return settled(
      input,
      ended.filter((index) => !isBeyond(index)),
    );
  // In this phase, the source may not have noted a late transaction marker yet.
  if (fold.phase === 'gone') return awaiting(input, first);
  const message = `A fold has removed partition ${ahead} in the source cluster, but this copy has more offsets than it ever had there. The source cluster has lost records.`;
  return { kind: 'lost', message };
}

/** Each change has a new revision, for the mirrors that copy this cluster. */
const nextRevision = ({ fold, mirror }: TopicOfMirror): number =>
  Math.max(fold?.revision ?? 0, mirror.fold?.revision ?? 0) + 1;

const historyOf = ({ fold }: TopicOfMirror, count: number): Fold['history'] =>
  indicesBelow(Math.max(count, fold?.history.length ?? 0)).map(
    (index) => fold?.history[index] ?? topicFoldIndexHistory(),
  );

/** The partitions from `endedFrom` on wait until the others have caught up. A failover meanwhile folds them here. */
function awaiting({ topic, fold, reports }: LayoutInput, endedFrom: number): LayoutChange {
  const from = topic.partitions.length;
  const to = Math.min(endedFrom, isDraining(fold) ? fold.to : Infinity);
  const { fold: last, mirror } = topic;
  // True if the mirror has missed no fold: the id of a fold is at least that of the one before, plus its old partition count.
  const isNext = fold.id <= (last === undefined ? 0 : last.id + last.from);
  // The records of a missed fold are below the source's join offsets. But no record of any unknown fold is copied yet.
  const cuts = indicesBelow(to).map(
    (index) =>
      mirror.fold?.cuts[index] ??
      (isNext ? fold.cuts[index] : undefined) ??
      Math.min(fold.cuts[index] ?? Infinity, reports[index]?.endOffset ?? 0),
  );
  const followed: Fold = {
    ...fold,
    revision: nextRevision(topic),
    phase: 'drain',
    from,
    to,
    cuts,
    ends: indicesBelow(from - to).map((at) => reports[to + at]?.endOffset ?? 0),
    history: historyOf(topic, from),
  };
  const layout = { ...mirror.layout, endedFrom };
  return { kind: 'change', fold: last, followed, layout, count: from, emptied: [] };
}

/** The topic takes the layout of its source. */
function settled({ topic, source, fold, reports }: LayoutInput, emptied: readonly number[]): LayoutChange {
  const { partitions, mirror } = topic;
  const listed = source.leaderEpochs.length;
  // Producers that write to the hidden partitions of the source must find them after a failover.
  const hides = fold.phase === 'gone' && partitions.length > listed;
  const count = hides ? partitions.length : listed;
  // The source may have lost the copies of the keys before this cluster got them.
  // Any loss counts, because its time is from the clock of another cluster.
  const mayLackKeys = fold.copies && (source.lossAtMs ?? -1) >= 0;
  const history = historyOf(topic, Math.max(partitions.length, fold.history.length)).map((one, index) => {
    const startOffset = fold.history[index]?.startOffset ?? 0;
    const leaderEpoch = partitions[index]?.leaderEpoch;
    // Release 0.2.0 would add a removed partition in a lower epoch than its first one, and then empty its log at each election.
    const stored = (firstLeaderEpoch: number): number => (index < count ? firstLeaderEpoch : 0);
    if (leaderEpoch === undefined)
      return { ...one, startOffset, firstLeaderEpoch: stored(firstLeaderEpochOf(topic, index)) };
    const kept = { ...one, startOffset: Math.max(one.startOffset, startOffset) };
    const isOver = emptied.includes(index) || index >= count;
    // The source partition is gone, so nobody can check the copy against a loss there any more. The replicas then keep their records.
    const isUnchecked = (fold.history[index]?.lossEpoch ?? -1) > mirror.partitions[index]!.checkedLeaderEpoch;
    const lossEpoch =
      isUnchecked || mayLackKeys
        ? leaderEpoch + 1
        : Math.max(one.lossEpoch, lastLossEpoch(partitions[index]));
    return isOver ? { ...kept, leaderEpoch, firstLeaderEpoch: stored(leaderEpoch + 1), lossEpoch } : kept;
  });
  const own = { ...fold, revision: nextRevision(topic), history };
  const ends = history.slice(listed, count).map(({ startOffset }) => startOffset);
  const followed = hides ? { ...own, from: count, ends } : isDraining(fold) ? own : undefined;
  // The keys of a compacted partition are in its target. A copy that has not begun has lost nothing.
  const lostOffsets = (fold.copies ? [] : emptied)
    .filter((index) => reports[index]!.endOffset > 0)
    .reduce((sum, index) => sum + history[index]!.startOffset - reports[index]!.endOffset, 0);
  return {
    kind: 'change',
    // A fold that has closed nothing yet must not look like one that has ended.
    fold: { ...own, id: fold.phase === 'prepare' ? fold.id - 1 : fold.id, phase: 'done', writers: [] },
    followed,
    layout: {
      ...mirror.layout,
      endedFrom: hides ? listed : -1,
      lostOffsets: mirror.layout.lostOffsets + lostOffsets,
    },
    count,
    emptied,
  };
}

/** Returns false for a fold that no controller writes. The source cluster may be faulty, and its fold becomes state of this one. */
export function isPlausibleFold(fold: Fold, count: number, countMax: number): boolean {
  const { id, revision, phase, from, to, cuts, ends, history } = fold;
  const numbers = [id + 1, revision, ...cuts, ...ends, ...history.map(({ startOffset }) => startOffset)];
  // `foldStampOf` multiplies the id by 3.
  if (!numbers.every((one) => Number.isSafeInteger(3 * one) && one >= 0)) return false;
  if (to < 1 || from <= to || history.length < from || history.length > countMax) return false;
  if (history[0]!.startOffset !== 0 || (isForwarding(fold) && cuts.length !== to)) return false;
  if (phase === 'drain' && ends.length !== from - to) return false;
  return phase === 'gone' ? count === to : !isDraining(fold) || count === from;
}
