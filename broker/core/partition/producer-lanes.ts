// The producers of a topic that folds. A producer counts its sequences for each partition, so a target has several sequences of it. Each
// gets a producer id of its own in the log, which clients, tools, followers and the recovery treat like any other:
//
//   id in the target = lane * 2^36 + id of the producer        lane 0: batches for the target itself
//
// The lane is the index of the source in the first fold of a topic. Later folds use new lanes, so a lane never has old state.

import type { Fold } from '../../../common/protocol/fold.ts';
import { type KeptBatch, producerBatchesMax, type ProducerEntry } from './producer-state.ts';

export const laneSize: number = 2 ** 36;
const lanesMax = 2 ** 17 - 1;

/** Returns the id that producer 0 has in the lane of a source. */
export const laneStart = (foldId: number, source: number): number =>
  (((foldId + source - 1) % lanesMax) + 1) * laneSize;

export const isLaneOf = (id: number, producerId: number): boolean =>
  id >= laneSize && id % laneSize === producerId;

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
  /** The state in the log of the partition. */
  readonly own: ProducerEntry | undefined;
  /** The state in the other log: for a lane that of the source, and after an undo that of the lane. */
  readonly inherited: ProducerEntry | undefined;
}

/**
 * Returns the state that decides on the next batch of a producer. A reopened partition lacks the sequences that went to its target. During
 * the undo it inherits them. Later, its state from before the fold counts as expired.
 */
export function foldedState(
  fold: Fold,
  partition: number,
  { own, inherited }: FoldedProducer,
): ProducerEntry | undefined {
  const end = fold.phase === 'undo' ? fold.ends[partition - fold.to] : undefined;
  // After a long fold, the lane may have expired. The older state here must not replace it.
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
