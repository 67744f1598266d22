// The rules of replication that differ for a topic that has folded. They hold before the other code of folds is loaded.
//
// - The batches of a producer move between a closed partition and its target. So a leader checks sequences against the state of both logs.
// - A growth can add a removed partition again. It continues at its old end offset, in a later leader epoch.
//
// `usual` are the wrapped rules. `broker/host/replication/partition-rules.ts` defines each rule.
//
// See `docs/internals/folds.md#the-end-of-a-closed-partition`.

import {
  closes,
  endOf,
  firstLeaderEpochOf,
  type FoldedTopic,
  presentFold,
  startOffsetOf,
} from '../../../core/metadata/feature-records/fold.ts';
import type { ProducerEntry } from '../../../core/partition/producer-state.ts';
import type { PartitionRules, RuledLeader } from '../../../host/replication/partition-rules.ts';
import { foldedState } from '../rules/producer-lanes.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { offsetAdd } from '../../../../common/base/brand.ts';

type ProducersById = Map<number, ProducerEntry>;

/**
 * The producer state that leaders have got in a fold: a target from its closed partitions, a reopened partition from its target.
 * It is not stored, and ends with its leader.
 */
export class InheritedProducers {
  readonly #byLeader = new WeakMap<
    RuledLeader,
    { readonly foldId: number; readonly producers: ProducersById }
  >();

  /** Undefined until the leader has got any state in this fold. */
  of(leader: RuledLeader, foldId: number): ProducersById | undefined {
    const known = this.#byLeader.get(leader);
    return known?.foldId === foldId ? known.producers : undefined;
  }

  /** Returns `producers`. */
  replace(leader: RuledLeader, foldId: number, producers: ProducersById): ProducersById {
    this.#byLeader.set(leader, { foldId, producers });
    return producers;
  }
}

/**
 * The end of the records that a drain has deleted. An end above the first offset belongs to a drain that was undone.
 *
 * The first offset alone proves no deletion: a mirror takes it from its source, also for a partition that it does not empty.
 */
function drainedEnd(topic: FoldedTopic, index: number): number {
  const fold = presentFold(topic);
  if (fold === undefined) return 0;
  // Release 0.3.0 stores no `drainedOffset`. The other ends stand in for it until the next fold.
  const { drainedOffset = 0, resumeOffset = 0 } = fold.history[index] ?? {};
  const ends = [drainedOffset, resumeOffset];
  if ((fold.phase === 'gone' || fold.phase === 'undo') && closes(fold, index)) ends.push(endOf(fold, index));
  return Math.max(0, ...ends.filter((end) => end <= startOffsetOf(topic, index)));
}

const drainedEpochOf = ({ fold }: FoldedTopic, index: number): number =>
  fold?.history[index]?.drainedEpoch ?? 0;

/** A log from before the drain may have uncommitted records at the offsets of late transaction markers. */
function deletedBelow({ epochs, logEndOffset, partition }: PartitionLog, topic: FoldedTopic): number {
  const lastEpoch = epochs.epochFor(offsetAdd(logEndOffset, -1)) ?? Infinity;
  return lastEpoch < drainedEpochOf(topic, partition)
    ? startOffsetOf(topic, partition)
    : drainedEnd(topic, partition);
}

export const withFoldRules = (
  usual: PartitionRules,
  inheritedProducers: InheritedProducers,
): PartitionRules => ({
  ...usual,
  producer(leader, producerId) {
    const own = usual.producer(leader, producerId);
    const { fold } = leader.topicImage;
    if (fold === undefined) return own;
    const inherited =
      fold.phase === 'done' ? undefined : inheritedProducers.of(leader, fold.id)?.get(producerId);
    return foldedState(fold, leader.partition, { own, inherited });
  },
  // A target stores the batches of each closed partition in a lane of producer ids. A transaction needs a marker in each of its lanes.
  hasLanes: (leader) => leader.topicImage.fold !== undefined,
  // Recognizes the log of a removed partition, which has the same index as one that a growth has added since.
  staleLogReason(log, topic) {
    const { logStartOffset, logEndOffset, epochs, partition } = log;
    if (logEndOffset < startOffsetOf(topic, partition)) return 'removed-partition';
    // Records from before a drain that reach beyond the first offset were never committed.
    const hasTail = logEndOffset > Math.max(logStartOffset, startOffsetOf(topic, partition));
    const drainedEpoch = hasTail ? drainedEpochOf(topic, partition) : 0;
    // This broker has missed the drain or the removal, or a hidden partition has had an unclean election.
    if ((epochs.latest()?.epoch ?? Infinity) < Math.max(drainedEpoch, firstLeaderEpochOf(topic, partition)))
      return 'removed-partition';
    return usual.staleLogReason(log, topic);
  },
  firstOffset: startOffsetOf,
  deletedBelow,
  formerLossEpoch: ({ fold }, partition) => fold?.history[partition]?.lossEpoch ?? -1,
  removedPartitionReason: () => 'folded',
});
