// Keeps the sequence numbers of idempotent producers apart in the target of a fold.
//
// A producer counts sequence numbers for each partition. So a target gets several sequences from one producer: its own, and one for each
// closed partition. The target therefore stores the batches of a closed partition under other producer ids. This range of ids is the lane
// of that partition:
//
//   producer id in the target = lane * 2^36 + real producer id        lane 0: batches that were sent to the target itself
//
// Consumers, tools, followers and the recovery treat these ids like any others. In the first fold of a topic, the lane is the index of the
// closed partition. Each later fold uses new lanes, so a lane has no state from an earlier fold.
//
// See `docs/internals/folds.md#writes`.

import { type Fold, laneSize } from '../../../../common/protocol/fold.ts';
import {
  type KeptBatch,
  producerBatchesMax,
  type ProducerEntry,
} from '../../../core/partition/producer-state.ts';

const lanesMax = 2 ** 17 - 1;

/** Returns the id that producer 0 has in the lane of a closed partition. */
export const laneStart = (foldId: number, closed: number): number =>
  (((foldId + closed - 1) % lanesMax) + 1) * laneSize;

/** Joins parts of the state of one producer, oldest first. Only its newest epoch counts. */
function joined(parts: readonly (ProducerEntry | undefined)[]): ProducerEntry | undefined {
  const known = parts.filter((part) => part !== undefined);
  const epoch = Math.max(...known.map(({ producerEpoch }) => producerEpoch));
  const newest = known.filter(({ producerEpoch }) => producerEpoch === epoch);
  const batches = newest.flatMap((part) => part.batches).slice(-producerBatchesMax);
  return newest[0] && { ...newest[0], batches };
}

function partOf(
  entry: ProducerEntry | undefined,
  isKept: (batch: KeptBatch) => boolean,
): ProducerEntry | undefined {
  const batches = entry?.batches.filter(isKept) ?? [];
  return entry && batches.length > 0 ? { ...entry, batches } : undefined;
}

export interface FoldedProducer {
  /** The state of the producer in the log of this partition. */
  readonly own: ProducerEntry | undefined;
  /**
   * Its state in the other log. A target inherits it from the closed partition. After an undo, the reopened partition inherits it from its
   * lane in the target.
   */
  readonly inherited: ProducerEntry | undefined;
}

/**
 * Returns the state against which the sequence number of a producer's next batch is checked.
 *
 * A reopened partition has a gap in its sequences: the batches that went to its target. In the phase `undo`, the inherited state fills that
 * gap. After this phase, the state from before the fold counts as expired.
 */
export function foldedState(
  fold: Fold,
  partition: number,
  { own, inherited }: FoldedProducer,
): ProducerEntry | undefined {
  // Only a reopened partition has an `end`. With 100, its own batches below 100 come first, then the inherited ones, then its own from 100
  // on.
  const end = fold.phase === 'undo' ? fold.ends[partition - fold.to] : undefined;
  // After a long fold, the target may have expired the producer. The state from before the fold is even older, so it is ignored.
  const resumeOffset = (fold.inherits ? undefined : end) ?? fold.history[partition]?.resumeOffset ?? -1;
  const valid = resumeOffset < 0 ? own : partOf(own, ({ baseOffset }) => baseOffset >= resumeOffset);
  if (inherited === undefined) return valid;
  if (end === undefined) return joined([inherited, valid]);
  return joined([
    partOf(valid, ({ baseOffset }) => baseOffset < end),
    inherited,
    partOf(valid, ({ baseOffset }) => baseOffset >= end),
  ]);
}
