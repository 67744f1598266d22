// The effect of the reset marker on the state of producers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import { laneSize } from '../../../common/protocol/fold.ts';
import {
  forwardedProducerId,
  isForwardableProducerId,
  isForwardedProducerId,
  resetProducerId,
} from './producer-id-ranges.ts';
import { producersBefore } from './earlier-producers.ts';
import { type ProducerBatch, ProducerState } from './producer-state.ts';
import { resetMarker } from './reset-marker.ts';

const batch = (producerId: number, baseSequence: number, transactional = false): ProducerBatch => ({
  producerId,
  producerEpoch: 0,
  baseSequence,
  recordsCount: 1,
  transactional,
});

function write(state: ProducerState, offset: number, written: ProducerBatch): void {
  state.apply(written, offset as Offset, offset as Offset, 0);
}

const idsOf = (state: ProducerState): number[] =>
  [...state.entries()].map(({ producerId }) => producerId).toSorted((one, other) => one - other);

/** Producers 7 and 8 of the other cluster, and the local producer 8 in the forwarded lane. */
function copiedState(): ProducerState {
  const state = new ProducerState();
  write(state, 0, batch(7, 0));
  write(state, 1, batch(forwardedProducerId(8), 40));
  write(state, 2, batch(8, 0));
  state.keep();
  return state;
}

test('a new producer with the id of a copied one is no duplicate after the reset', () => {
  const state = copiedState();
  assert.equal(state.check(batch(7, 0)).kind, 'duplicate');
  state.applyMarker(resetMarker(0, 5), 3, 0);
  assert.equal(state.check(batch(7, 0)).kind, 'fresh');
});

test('the retry of a forwarded batch is a duplicate under the real id after the reset', () => {
  const state = copiedState();
  state.applyMarker(resetMarker(0, 5), 3, 0);
  assert.deepEqual(idsOf(state), [8, resetProducerId]);
  const verdict = state.check(batch(8, 40));
  assert.equal(verdict.kind === 'duplicate' && verdict.batch.baseOffset, 1);
  assert.equal(state.check(batch(8, 41)).kind, 'fresh');
});

test('a second reset removes the producers that the first one has taken from the lane', () => {
  const state = copiedState();
  state.applyMarker(resetMarker(0, 5), 3, 0);
  write(state, 4, batch(forwardedProducerId(9), 0));
  state.applyMarker(resetMarker(2, 6), 7, 0);
  assert.deepEqual(idsOf(state), [9, resetProducerId]);
  assert.deepEqual(state.reset, { offset: 5, markerOffset: 7, writerEpoch: 6 });
});

test('a copied reset keeps a transaction whose abort marker is missing', () => {
  const state = copiedState();
  write(state, 3, batch(9, 0, true));
  state.applyMarker(resetMarker(0, 5), 5, 0);
  assert.equal(state.isInTransaction(9, 0), true);
  assert.equal(state.transactions.firstOpen, 3);
});

test('a rollback restores the producers from before the reset', () => {
  const state = copiedState();
  state.applyMarker(resetMarker(0, 5), 3, 0);
  state.rollback(3 as Offset);
  assert.deepEqual(new Set(state.entries()), new Set(copiedState().entries()));
  assert.equal(state.reset, undefined);
});

test('a roll and a rollback undo the batches on both sides of a reset', () => {
  const state = copiedState();
  write(state, 3, batch(9, 0));
  state.applyMarker(resetMarker(0, 5), 4, 0);
  write(state, 5, batch(7, 0));
  const expected = new Set(copiedState().entries());
  assert.deepEqual(new Set(state.entriesAfter(() => undefined)), expected);
  state.rollback(3 as Offset);
  assert.deepEqual(new Set(state.entries()), expected);
});

test('the reset does not expire', () => {
  const state = copiedState();
  state.applyMarker(resetMarker(0, 5), 3, 0);
  state.expire(0, 10);
  state.expire(100, 10);
  assert.deepEqual(idsOf(state), [resetProducerId]);
});

test('a replica that resumes before the reset derives the state of its leader', () => {
  const leader = copiedState();
  leader.applyMarker(resetMarker(0, 5), 3, 0);
  const replica = new ProducerState();
  replica.restore(producersBefore(leader.entries(), 2));
  write(replica, 2, batch(8, 0));
  replica.applyMarker(resetMarker(0, 5), 3, 0);
  assert.deepEqual(new Set(replica.entries()), new Set(leader.entries()));
});

test('the forwarded lane shares no id with real producers, the reset, restored topics or the lanes of other partitions', () => {
  for (const id of [0, resetProducerId - 1].map(forwardedProducerId)) {
    assert.ok(isForwardedProducerId(id) && !isForwardableProducerId(id));
    assert.ok(id > resetProducerId && id < laneSize / 2);
    assert.ok(!isForwardedProducerId(laneSize + id));
  }
  assert.ok(!isForwardableProducerId(resetProducerId) && !isForwardedProducerId(resetProducerId));
});
