// The state of a producer whose batches are in two logs.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { Offset } from '../../../../common/base/brand.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import { topicFold } from '../../../../common/protocol/generated/record/topic-fold.ts';
import { foldedState, laneStart } from './producer-lanes.ts';
import { type ProducerEntry, ProducerState } from '../../../core/partition/producer-state.ts';
import { isLaneOf } from '../../../core/partition/producer-id-ranges.ts';

/** Each batch has one record, and is given as its sequence and its offset. */
function entryOf(
  producerEpoch: number,
  ...batches: readonly (readonly [number, number])[]
): ProducerEntry | undefined {
  const state = new ProducerState();
  for (const [baseSequence, offset] of batches) {
    const batch = { producerId: 7, producerEpoch, baseSequence, recordsCount: 1, transactional: false };
    state.apply(batch, offset as Offset, offset as Offset, 0);
  }
  return state.get(7);
}

const sequencesOf = (entry: ProducerEntry | undefined): readonly number[] | undefined =>
  entry?.batches.map(({ baseSequence }) => baseSequence);

const undo: Fold = { ...topicFold({ from: 2, to: 1, inherits: true, ends: [10] }), phase: 'undo' };

test('the highest lane and producer id are exact numbers, and lanes wrap around to 1', () => {
  const id = laneStart(0, 2 ** 17 - 1) + 2 ** 36 - 1;
  assert.ok(Number.isSafeInteger(id) && isLaneOf(id, 2 ** 36 - 1));
  assert.equal(laneStart(2 ** 17 - 1, 1), laneStart(0, 1));
});

test('after an undo, the batches of the lane stand between the old and the new ones, whatever their sequences are', () => {
  const own = entryOf(0, [2 ** 31 - 2, 9], [0, 10]);
  const inherited = entryOf(0, [2 ** 31 - 1, 500]);
  assert.deepEqual(sequencesOf(foldedState(undo, 1, { own, inherited })), [2 ** 31 - 2, 2 ** 31 - 1, 0]);
});

test('only the newest epoch of a producer counts', () => {
  assert.deepEqual(
    sequencesOf(foldedState(undo, 1, { own: entryOf(0, [5, 9]), inherited: entryOf(1, [0, 3]) })),
    [0],
  );
});

test('after a long fold, a producer without a lane is unknown to the reopened partition', () => {
  const producer = { own: entryOf(0, [5, 9]), inherited: undefined };
  assert.deepEqual(sequencesOf(foldedState(undo, 1, producer)), [5]);
  assert.equal(foldedState({ ...undo, inherits: false }, 1, producer), undefined);
});
