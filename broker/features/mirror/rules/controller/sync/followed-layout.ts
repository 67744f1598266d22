// The records with which a mirrored topic follows the folds and order barriers of its source, and with which a followed fold begins to run
// here when the copy ends. `broker/features/mirror/rules/sync/layout-plan.ts` has the rules.
//
// A topic has two places for a fold. `common/protocol/fold.ts` explains the phases.
//
//   followed   `topic.mirror.fold` only notes a fold of the source. Nothing runs here.
//   own        `topic.fold` is run by this cluster. During the copy it is `done`, and only keeps the history of the partitions.
//
// For example, the source folds from 6 to 2 partitions, and fails while it drains. The failover makes the followed fold an own one, so
// this cluster sends the writes for the partitions 2 to 5 to their targets. A failback does the reverse.
//
// See `docs/internals/mirror.md#folds-and-order-barriers-of-the-source`.

import { leaderEpoch, type WallMs } from '../../../../../../common/base/brand.ts';
import { barrierStateOf } from '../../../../../../common/base/order-barrier.ts';
import type { Fold } from '../../../../../../common/protocol/fold.ts';
import { topicMirrorRecordPartition } from '../../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { TopicMirror } from '../../../../../../common/protocol/mirror/topic-mirror.ts';
import { isCopiedTopicSetting } from '../../../../../core/config/copied-settings.ts';
import { foldVersion, levelRecord } from '../../../../../core/metadata/features.ts';
import { firstLeaderEpochOf, isForwarding } from '../../../../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import type { MirrorImage } from '../../../../../core/metadata/feature-records/mirrors.ts';
import { removalRecords } from '../../../../../core/metadata/feature-records/removals.ts';
import type { TopicOfMirror } from '../../control/mirror-reports.ts';
import type { LayoutChange } from '../../sync/layout-plan.ts';
import type { SourceTopic } from '../../sync/source-topic.ts';
import type { ControllerView } from '../../../../../core/controller/controller-view.ts';
import { barrierRecord } from '../../../../protection/rules/order-barrier-start.ts';
import { acceptSettings } from './mirrored-settings.ts';

function withFollowedFold({ fold: _former, ...state }: TopicMirror, fold: TopicMirror['fold']): TopicMirror {
  return fold === undefined ? state : { ...state, fold };
}

/** Returns the topic after the change, but without the partitions that it adds. Each replica empties a log of an earlier epoch. */
export function withLayout(topic: TopicOfMirror, change: LayoutChange): TopicOfMirror {
  const { fold, followed, layout, count } = change;
  const emptied = new Set(change.emptied);
  const partitions = topic.partitions
    .slice(0, count)
    .map((one, index) =>
      emptied.has(index)
        ? { ...one, leaderEpoch: leaderEpoch(one.leaderEpoch + 1), partitionEpoch: one.partitionEpoch + 1 }
        : one,
    );
  const before = topic.mirror.partitions;
  const states = before.slice(0, count).map((one, index) => {
    const { firstLeaderEpoch, lostOffsets } = one;
    return emptied.has(index) ? topicMirrorRecordPartition({ firstLeaderEpoch, lostOffsets }) : one;
  });
  const lostOffsets = before.slice(count).reduce((sum, one) => sum + one.lostOffsets, layout.lostOffsets);
  const mirror = {
    ...withFollowedFold(topic.mirror, followed),
    layout: { ...layout, lostOffsets },
    partitions: states,
  };
  return { ...topic, ...(fold && { fold }), partitions, mirror };
}

/** The feature of folds, and the note that lets the objects of emptied partitions be deleted. */
export function layoutNotes(
  image: MetadataImage,
  topic: TopicOfMirror,
  change: LayoutChange,
): MetadataRecord[] {
  const fold = change.followed ?? change.fold;
  if (fold === undefined) return [];
  const removes = change.emptied.length > 0 || change.count < topic.partitions.length;
  return [
    ...(image.features.has(foldVersion) ? [] : [levelRecord(foldVersion, 1)]),
    ...(removes
      ? removalRecords(image, { topicId: topic.id, cause: `fold ${fold.id}.${fold.revision}` })
      : []),
  ];
}

/** Ends the copy of all partitions. Only a new topic can follow the source again. */
export function withLostLayout(topic: TopicOfMirror, failureMessage: string): TopicOfMirror {
  const { layout, partitions } = topic.mirror;
  const failed = partitions.map((one) => ({ ...one, failure: 'diverged', failureMessage }));
  return { ...topic, mirror: { ...topic.mirror, layout: { ...layout, isLost: true }, partitions: failed } };
}

const openCount = ({ mirror, partitions }: TopicOfMirror): number => mirror.fold?.to ?? partitions.length;

/**
 * True if the topic needs the order barrier of its source for its own consumers. These may lag although the groups of the source have
 * caught up. So a change that arrives after the source's barrier has ended starts one too.
 */
export function needsBarrier(before: TopicOfMirror, after: TopicOfMirror, { barrier }: SourceTopic): boolean {
  if (barrier === undefined) return false;
  const isNew = barrier.sinceMs > before.mirror.layout.barrierMs;
  const isHolding = barrier.state === 'holding';
  const reachesNewCount = openCount(after) === barrier.to && openCount(before) !== barrier.to;
  if (isHolding) return isNew || reachesNewCount;
  // A topic that is only now created here has no consumers that could lag.
  const existedBefore = before.partitions.length > 0;
  return isNew && reachesNewCount && existedBefore;
}

/** The timeout of the barrier counts from now. */
export function barrierRecords(
  view: ControllerView,
  mirror: MirrorImage,
  { name, barrier }: SourceTopic,
  now: WallMs,
): MetadataRecord[] {
  const last = barrierStateOf(view.configs.topicConfig(view.image, name).caudalOrderingBarrier);
  const sinceMs = Math.max(Math.floor(now), (last?.sinceMs ?? 0) + 1);
  // The settings are copied later in the pass, and a barrier gives up at once in a topic that is not strict.
  const isStrict = barrier!.state === 'holding' && isCopiedTopicSetting(mirror.settings, 'caudal.ordering');
  const setting = isStrict
    ? acceptSettings(view, name, new Map([['caudal.ordering', 'strict']])).records
    : [];
  return [...setting, barrierRecord(name, { ...barrier!, sinceMs })];
}

/**
 * Call it with each new state of a topic that leaves its mirror. The followed fold becomes the topic's own one, in the record that lets the
 * first partition take writes. Its driver waits until all partitions do.
 */
export function withOwnFold(topic: TopicOfMirror, now: WallMs): TopicOfMirror {
  const { fold: followed, partitions, layout } = topic.mirror;
  const last = followed ?? topic.fold;
  // `resetOffset` is that of the reset marker, or -1 while the partition has none.
  const takesWrites = partitions.some(({ resetOffset }) => resetOffset >= 0);
  if (last === undefined || !takesWrites) return topic;
  // If this cluster later adds a removed partition again, it stores no first epoch for it. So the history gets these epochs now.
  const history = last.history.map((one, index) => ({
    ...one,
    firstLeaderEpoch: firstLeaderEpochOf(topic, index),
  }));
  const fold = { ...last, history };
  if (!isForwarding(fold)) return { ...topic, fold };
  // A copy that has ended below its join offset gets newer records from there on.
  const joinOffsets = fold.cuts.map((joinOffset, index) => {
    const { resetOffset } = partitions[index]!;
    return resetOffset < 0 ? joinOffset : Math.min(joinOffset, resetOffset);
  });
  const changed = { ...fold, cuts: joinOffsets, revision: fold.revision + 1 };
  // The fold became an own one with an earlier partition.
  if (followed === undefined) return { ...topic, fold: changed };
  // The closed partitions have other ends here than in the source cluster, and the phase `fold` finds them.
  // With `inherits`, they hand over their producer state. In the phase `gone`, they are empty already.
  const own: Partial<Fold> = followed.phase === 'gone' ? {} : { phase: 'fold', ends: [], inherits: true };
  // `endedFrom` was the first partition that the source had emptied, and that was no longer copied.
  const mirror = { ...withFollowedFold(topic.mirror, undefined), layout: { ...layout, endedFrom: -1 } };
  return { ...topic, fold: { ...changed, ...own, wantsUndo: false, sinceMs: Math.floor(now) }, mirror };
}

/** In a failback, the running fold of this cluster becomes a followed one. The next pass replaces it by the layout of the source. */
export function withoutOwnFold(topic: TopicOfMirror): TopicOfMirror {
  const { fold } = topic;
  if (fold === undefined || fold.phase === 'done') return topic;
  const own = { ...fold, revision: fold.revision + 1 };
  const mirror = withFollowedFold(topic.mirror, isForwarding(fold) ? own : undefined);
  return { ...topic, fold: { ...own, phase: 'done', writers: [] }, mirror };
}
