// Sequence checks of idempotent producers, one row per rule. Also: `rollback` restores the former state completely.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import type { TransactionMarker } from '../../../common/protocol/transaction-marker.ts';
import { type ProducerBatch, ProducerState, producerBatchesKept, sequenceAdd } from './producer-state.ts';

const batch = (baseSequence: number, recordsCount = 10, producerEpoch = 1): ProducerBatch => ({
  producerId: 7,
  producerEpoch,
  baseSequence,
  recordsCount,
  transactional: false,
});

/** The base offset of a batch is ten times its index. */
function stateOf(batches: readonly ProducerBatch[]): ProducerState {
  const state = new ProducerState();
  for (const [place, one] of batches.entries())
    state.apply(one, (place * 10) as Offset, (place * 10 + 9) as Offset, 1000 + place);
  state.keep();
  return state;
}

const seven = Array.from({ length: 7 }, (_, place) => batch(place * 10));
const max = 0x7fffffff;

const rows: readonly (readonly [string, readonly ProducerBatch[], ProducerBatch, string])[] = [
  ['an unknown producer may start with any sequence', [], batch(55), 'fresh'],
  ['the next sequence', seven, batch(70), 'fresh'],
  ['a gap', seven, batch(71), 'out-of-order'],
  ['a retry of the last batch', seven, batch(60), 'duplicate'],
  ['a retry of the oldest of the last five batches', seven, batch(20), 'duplicate'],
  ['a retry of a batch older than the last five', seven, batch(10), 'out-of-order'],
  ['a known base sequence with another record count', seven, batch(60, 9), 'out-of-order'],
  ['an older epoch', seven, batch(70, 10, 0), 'stale-epoch'],
  ['a newer epoch that starts with sequence 0', seven, batch(0, 10, 2), 'fresh'],
  ['a newer epoch that starts with another sequence', seven, batch(70, 10, 2), 'out-of-order'],
  ['sequence 0 again in the same epoch', seven, batch(0), 'out-of-order'],
  ['the sequence wraps to 0', [batch(max - 9)], batch(0), 'fresh'],
  ['the sequence wraps within a batch', [batch(max - 4)], batch(5), 'fresh'],
  ['a retry of a batch whose sequence wrapped', [batch(max - 4)], batch(max - 4), 'duplicate'],
];
for (const [what, known, next, verdict] of rows)
  test(`${what}: ${verdict}`, () => assert.equal(stateOf(known).check(next).kind, verdict));

test('a duplicate returns the offsets of the first attempt', () => {
  const verdict = stateOf(seven).check(batch(40));
  assert.ok(verdict.kind === 'duplicate');
  assert.deepEqual([verdict.batch.baseOffset, verdict.batch.lastOffset], [40, 49]);
});

test('a new epoch discards the batches of the old one', () => {
  const state = stateOf([...seven, batch(0, 10, 2)]);
  assert.equal(state.get(7)?.batches.length, 1);
  assert.equal(state.check(batch(60, 10, 2)).kind, 'out-of-order');
});

test('only the last five batches are kept', () => {
  assert.equal(stateOf(seven).get(7)?.batches.length, producerBatchesKept);
});

/** Each leader gets twenty batches. The first offset of the last leader is `lastStart`. */
function stateAfterLeaders(leaders: number, lastStart = (leaders - 1) * 200): ProducerState {
  const state = new ProducerState();
  for (let sequence = 0; sequence < leaders * 200; sequence += 10) {
    const epoch = Math.floor(sequence / 200);
    const offset = epoch === leaders - 1 ? lastStart + (sequence % 200) : sequence;
    state.enterLeaderEpoch(epoch, offset);
    state.apply(batch(sequence), offset as Offset, (offset + 9) as Offset, 0);
  }
  return state;
}

const retriable = (state: ProducerState): readonly number[] =>
  Array.from({ length: 100 }, (_, place) => place * 10).filter(
    (sequence) => state.check(batch(sequence)).kind === 'duplicate',
  );
const fiveBefore = (end: number): readonly number[] => [50, 40, 30, 20, 10].map((back) => end - back);

test('the last five batches of each of the last three leaders can be retried', () => {
  assert.deepEqual(retriable(stateAfterLeaders(2)), [200, 400].flatMap(fiveBefore));
  assert.deepEqual(retriable(stateAfterLeaders(4)), [400, 600, 800].flatMap(fiveBefore));
});

test('batches of an earlier leader are forgotten before the sequences can wrap', () => {
  assert.deepEqual(retriable(stateAfterLeaders(2, 2 ** 30)), fiveBefore(400));
});

test('rollback reverts all changes since the last keep, also the first batches of a producer', () => {
  const state = stateOf(seven);
  state.apply(batch(70), 70 as Offset, 79 as Offset, 2000);
  state.apply({ ...batch(0), producerId: 8 }, 80 as Offset, 89 as Offset, 2000);
  state.rollback(70 as Offset);
  assert.equal(state.get(8), undefined);
  assert.equal(state.check(batch(70)).kind, 'fresh');
  assert.equal(state.get(7)?.lastTimestamp, 1006);
  state.rollback(70 as Offset);
  assert.equal(state.size, 1);
});

const transactional = (producerId: number, baseSequence: number, producerEpoch = 1): ProducerBatch => ({
  ...batch(baseSequence, 1, producerEpoch),
  producerId,
  transactional: true,
});
const marker = (producerId: number, producerEpoch: number, coordinatorEpoch = 3): TransactionMarker => ({
  kind: 'abort',
  producerId,
  producerEpoch,
  coordinatorEpoch,
});

test('a marker ends the transaction of its producer, and returns what it has aborted', () => {
  const state = stateOf([]);
  const add = (producerId: number, sequence: number, offset: number): void =>
    state.apply(transactional(producerId, sequence), offset as Offset, offset as Offset, 1);
  add(7, 0, 5);
  add(8, 0, 6);
  add(7, 1, 7);
  assert.equal(state.transactions.firstOpen, 5);
  const seven = { producerId: 7, firstOffset: 5, lastOffset: 8, lastStableOffset: 6 };
  assert.deepEqual(state.applyMarker(marker(7, 1), 8, 2), seven);
  assert.equal(state.applyMarker({ ...marker(8, 1), kind: 'commit' }, 9, 2), undefined);
  assert.equal(state.applyMarker(marker(7, 1), 10, 2), undefined, 'the transaction had no records');
  assert.equal(state.transactions.firstOpen, undefined);
  state.rollback(7 as Offset);
  assert.deepEqual([state.transactions.firstOpen, state.size], [5, 0]);
});

test('a snapshot restores open transactions in the order of their offsets', () => {
  const state = stateOf([]);
  for (const [producerId, offset] of [
    [8, 5],
    [7, 9],
  ] as const)
    state.apply(transactional(producerId, 0), offset as Offset, offset as Offset, 1);
  const copy = new ProducerState();
  copy.restore([...state.entries()].reverse());
  copy.applyMarker(marker(8, 1), 10, 2);
  assert.deepEqual([copy.transactions.firstOpen, copy.transactions.firstOffset(10)], [9, 5]);
});

/** The producer has written in epoch 1, and coordinator 3 has ended its last transaction if it is not open. */
const markerRows: readonly (readonly [string, boolean, TransactionMarker, number, string])[] = [
  ['the epoch of the records', true, marker(7, 1), 0, 'fresh'],
  ['the epoch of the records, since version 2', true, marker(7, 1), 2, 'stale-epoch'],
  ['the next epoch, since version 2', true, marker(7, 2), 2, 'fresh'],
  ['an older epoch', true, marker(7, 0), 0, 'stale-epoch'],
  ['a repeated marker, since version 2', false, marker(7, 1), 2, 'duplicate'],
  ['a repeated marker of version 1', false, marker(7, 1), 1, 'fresh'],
  ['an older coordinator', false, marker(7, 2, 2), 2, 'stale-coordinator'],
  ['an unknown producer', false, marker(9, 0), 2, 'fresh'],
];
for (const [what, isOpen, next, version, verdict] of markerRows)
  test(`marker with ${what}: ${verdict}`, () => {
    const state = stateOf([]);
    state.apply(transactional(7, 0), 0 as Offset, 0 as Offset, 1);
    if (!isOpen) state.applyMarker(marker(7, 1), 1, 1);
    assert.equal(state.checkMarker(next, version), verdict);
  });

test('after a marker with a new epoch, the first sequence must be 0', () => {
  const state = stateOf(seven);
  state.applyMarker(marker(7, 2), 70, 1);
  assert.deepEqual(
    [70, 0].map((sequence) => state.check(batch(sequence, 10, 2)).kind),
    ['out-of-order', 'fresh'],
  );
});

test('a producer expires after its idle time by the clock of the broker, whatever timestamps its batches have', () => {
  const state = stateOf(seven);
  const of = (producerId: number): ProducerBatch => ({ ...batch(0), producerId });
  state.apply({ ...of(8), transactional: true }, 80 as Offset, 89 as Offset, 5);
  state.apply(of(9), 90 as Offset, 99 as Offset, -1);
  state.apply(of(10), 100 as Offset, 109 as Offset, 1e15);
  const left = (): number[] => [...state.entries()].map((entry) => entry.producerId);
  const start = 1_800_000_000_000;
  assert.equal(state.expire(start, 1000), 0);
  state.apply(batch(90), 110 as Offset, 119 as Offset, 0);
  assert.equal(state.expire(start + 999, 1000), 0);
  assert.equal(state.expire(start + 1000, 1000), 2);
  assert.deepEqual(left(), [7, 8]);
  assert.equal(state.expire(start + 1999, 1000), 1);
  assert.deepEqual(left(), [8], 'its transaction is open');
});

test('sequences wrap to 0 after 2^31 - 1', () => {
  assert.equal(sequenceAdd(max, 1), 0);
  assert.equal(sequenceAdd(max - 1, 1), max);
  assert.equal(sequenceAdd(max - 1, 5), 3);
});
