// FoldPartitions begins a fold, changes its deadline, or undoes it. All other changes of the phase follow from the reports of the leaders
// (`fold-phases.ts`). A topic has one fold at a time.
//
// The first fold of a cluster finalizes `caudal.fold.version`. So every node must support folds, and a node without this support cannot
// join later.
//
// See `docs/internals/folds.md#phases`.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import type { FoldPartitionsRequest } from '../../../../common/protocol/generated/fold-partitions.ts';
import { topicFold, topicFoldIndexHistory } from '../../../../common/protocol/generated/record/topic-fold.ts';
import { changedSincePlanMessage, ShownTopics } from '../../../../common/protocol/history/shown-topics.ts';
import { foldVersion, levelRecord } from '../../../core/metadata/features.ts';
import { closes, endOf, isForwarding } from '../../../core/metadata/feature-records/fold.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { lastLossEpoch } from '../../../core/metadata/partition-image.ts';
import { isInternalTopic } from '../../../core/metadata/topic-name.ts';
import { recordOfTopic, type TopicImage } from '../../../core/metadata/topics.ts';
import { removalRecords } from '../../../core/metadata/feature-records/removals.ts';
import { generationOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { apiError, type ApiError, noError } from '../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../core/controller/controller-view.ts';
import { supportProblem } from '../../../core/controller/feature-update.ts';
import { partitionsPerRequestMax } from '../../../core/config/new-partitions.ts';
import { isMirrored } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { assertFoldChange } from './fold-invariants.ts';

export interface FoldCommand extends FoldPartitionsRequest {
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds: readonly number[];
}

export interface FoldStepCommand {
  readonly topicId: TopicId;
  /** The new state. Its `revision` is still that of the state that it replaces. */
  readonly next: Fold;
}

/** A fold uses one lane for each partition of its topic, and a topic with more partitions than this cannot fold. */
const foldIdJump = partitionsPerRequestMax;

const removes = (before: Fold | undefined, next: Fold): boolean =>
  before?.phase === 'gone' && next.phase === 'done';

/** Returns the metadata records that store a changed fold. The step from `gone` to `done` also removes the closed partitions. */
function foldRecords(topic: TopicImage, changed: Fold, now: WallMs): MetadataRecord[] {
  const { partitions, fold: before } = topic;
  const isRemoval = removes(before, changed);
  const fold: Fold = {
    ...changed,
    revision: (before?.revision ?? 0) + 1,
    sinceMs: before?.phase === changed.phase ? before.sinceMs : now,
    // A growth may add a removed partition again. Its leader epoch must then continue, because clients ignore metadata with a lower one.
    history: changed.history.map((one, index) => {
      if (!(isRemoval || changed.phase === 'gone') || index >= partitions.length) return one;
      // A replica or a mirror that is away may have records that an election has lost.
      const lossEpoch = Math.max(
        one.lossEpoch,
        closes(changed, index) ? lastLossEpoch(partitions[index]) : -1,
      );
      const { leaderEpoch } = partitions[index]!;
      if (before?.phase === 'drain' && closes(changed, index))
        return { ...one, lossEpoch, drainedOffset: endOf(changed, index), drainedEpoch: leaderEpoch };
      if (!isRemoval) return { ...one, lossEpoch };
      const firstLeaderEpoch = closes(changed, index) ? leaderEpoch + 1 : one.firstLeaderEpoch;
      return { ...one, leaderEpoch, firstLeaderEpoch, lossEpoch };
    }),
  };
  return [recordOfTopic({ ...topic, fold }, isRemoval ? fold.to : partitions.length)];
}

/** The step has no effect if the fold has changed since the leaders were asked. */
export function decideFoldStep(
  view: ControllerView,
  { topicId, next }: FoldStepCommand,
  now: WallMs,
): Decision<MetadataRecord, void> {
  const topic = view.image.topics.visibleById.get(topicId);
  if (topic?.fold?.revision !== next.revision || isMirrored(topic))
    return { records: [], response: undefined };
  const note = removes(topic.fold, next)
    ? removalRecords(view.image, { topicId, cause: `fold ${next.id}` })
    : [];
  return { records: [...foldRecords(topic, next, now), ...note], response: undefined };
}

export function decideFold(
  view: ControllerView,
  command: FoldCommand,
  now: WallMs,
): Decision<MetadataRecord, ApiError> {
  const topic = view.image.topics.visibleByName.get(command.name);
  if (topic === undefined) {
    const response = apiError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${command.name} does not exist.`);
    return { records: [], response };
  }
  if (ShownTopics.in(command.unknownTags)?.hasChanged(command.name, topic) === true)
    return { records: [], response: apiError('INCONSISTENT_TOPIC_ID', changedSincePlanMessage) };
  const refused = view.rules.resizeError(topic);
  if (refused !== undefined) return { records: [], response: refused };
  const { fold } = topic;
  const next =
    fold === undefined || fold.phase === 'done' ? begun(view, topic, command) : changed(fold, command);
  if ('errorCode' in next) return { records: [], response: next };
  if (next === fold) return { records: [], response: noError };
  assertFoldChange(fold, next);
  const barrier = barrierFor(view, topic, next, now);
  if ('errorCode' in barrier) return { records: [], response: barrier };
  if (command.validateOnly) return { records: [], response: noError };
  const feature = view.image.features.has(foldVersion) ? [] : [levelRecord(foldVersion, 1)];
  return { records: [...feature, ...foldRecords(topic, next, now), ...barrier], response: noError };
}

/** The number of writable partitions when this fold, or its undo, has ended. */
const countAfter = ({ phase, wantsUndo, from, to }: Fold): number =>
  wantsUndo || phase === 'undo' || phase === 'done' ? from : to;

function barrierFor(
  view: ControllerView,
  { name, partitions, fold }: TopicImage,
  next: Fold,
  sinceMs: WallMs,
): MetadataRecord[] | ApiError {
  const from = fold === undefined || fold.phase === 'done' ? partitions.length : countAfter(fold);
  const to = countAfter(next);
  return from === to ? [] : view.rules.resizeRecords(view, name, { from, to, sinceMs });
}

/** Returns the first state of a new fold, or the reason why the topic cannot fold. */
function begun(
  { image, configs, rules }: ControllerView,
  { name, partitions, fold: last }: TopicImage,
  { count: to, drainUntilMs, voterIds }: FoldCommand,
): Fold | ApiError {
  const from = partitions.length;
  if (isInternalTopic(name)) return apiError('INVALID_TOPIC_EXCEPTION', `${name} is an internal topic.`);
  const owned = rules.ownTopicError(image, name, 'get fewer partitions');
  if (owned !== undefined) return owned;
  if (to < 1 || to >= from || from % to !== 0) {
    const message = `The topic ${name} has ${from} partition(s). It can only fold to a lower number that divides ${from}.`;
    return apiError('INVALID_PARTITIONS', message);
  }
  if (from > partitionsPerRequestMax) {
    const message = `A topic with more than ${partitionsPerRequestMax} partitions cannot fold.`;
    return apiError('POLICY_VIOLATION', message);
  }
  const problem = supportProblem(image, { feature: foldVersion, maxVersionLevel: 1 }, voterIds);
  if (problem !== undefined)
    return apiError('UNSUPPORTED_VERSION', `A fold needs ${foldVersion} on all nodes. ${problem}`);
  const history = Array.from(
    { length: Math.max(from, last?.history.length ?? 0) },
    (_, index) => last?.history[index] ?? topicFoldIndexHistory(),
  );
  // The generation counts the restores of this cluster, and each one gets a new range of ids.
  // A lost cluster may have folded after its last restore point. The objects of the targets then have batches in the lanes of that fold.
  const id = Math.max(last === undefined ? 0 : last.id + last.from, generationOf(image) * foldIdJump);
  const copies = configs.topicConfig(image, name).cleanupPolicy.includes('compact');
  return { ...topicFold({ id, from, to, copies, inherits: true, drainUntilMs, history }), phase: 'prepare' };
}

/**
 * Applies a request to a running fold: `count` is `to` for a new deadline, or `from` for an undo. Returns `fold` itself if nothing changes.
 */
function changed(fold: Fold, { name, count, drainUntilMs }: FoldCommand): Fold | ApiError {
  const { phase, from, to } = fold;
  // The topic shows the requested count already.
  if (phase === 'undo' ? count === from : phase === 'gone' && count === to) return fold;
  if (phase === 'undo' || phase === 'gone' || (count !== to && count !== from))
    return foldRunningError(name, fold);
  if (count === to)
    return fold.drainUntilMs === drainUntilMs && !fold.wantsUndo
      ? fold
      : { ...fold, drainUntilMs, wantsUndo: false };
  // From here on, the request is an undo. In `prepare`, no partition is closed yet, so the fold just ends.
  if (phase === 'prepare') return { ...fold, phase: 'done' };
  if (fold.copies)
    return apiError('POLICY_VIOLATION', `The fold of the compacted topic ${name} cannot be undone.`);
  // An undo needs the end offsets of the closed partitions. They are known only when the phase `fold` ends, so the request is stored until
  // then.
  return phase === 'fold' ? { ...fold, wantsUndo: true } : undone(fold);
}

/**
 * A topic that folds cannot grow before the phase `gone`. In that phase, it can only grow to its old count or more, which reopens all
 * closed partitions. So clients that still use the old count keep their keys in the same partitions.
 */
export function reopeningRecords(topic: TopicImage, count: number, now: WallMs): MetadataRecord[] | ApiError {
  const { fold } = topic;
  if (fold === undefined) return [];
  if (fold.phase === 'gone' && count >= topic.partitions.length) {
    const next = undone(fold);
    assertFoldChange(fold, next);
    return foldRecords(topic, next, now);
  }
  return fold.phase === 'prepare' || isForwarding(fold) ? foldRunningError(topic.name, fold) : [];
}

export const undone = (fold: Fold): Fold => ({ ...fold, phase: 'undo', wantsUndo: false, writers: [] });

/** The error for a change of the partition count that must wait for the end of a fold. */
function foldRunningError(name: string, { phase, from, to }: Fold): ApiError {
  const hint = {
    undo: 'It ends after caudal.fold.grace.ms.',
    gone: `The topic can grow to ${from} or more now. Other counts must wait until no client has written to a closed partition for caudal.fold.grace.ms.`,
  }[phase as string];
  const message = `The fold of ${name} from ${from} to ${to} partitions is in the phase ${phase}. ${hint ?? 'Undo it, or wait for its end.'}`;
  return apiError('REASSIGNMENT_IN_PROGRESS', message);
}
