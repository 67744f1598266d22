/** The decision if a coordinator will end an open transaction, in the target of a fold. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { laneSize } from '../../../common/protocol/fold.ts';
import { type OpenTransaction, willEnd } from './hanging-transactions.ts';

const old: OpenTransaction = {
  topic: 'paid',
  partition: 0,
  startOffset: 1,
  producerId: 7,
  producerEpoch: 0,
  coordinatorEpoch: 0,
  lastTimestampMs: 0,
};
const view = { state: 'Ongoing', topics: [{ topic: 'paid', partitions: [2] }] };

test('a transaction hangs if its producer has gone on in other partitions', () => {
  const ofOtherProducer = { ...old, startOffset: 5, producerId: laneSize + 8 };
  assert.equal(willEnd(view, old, [old, ofOtherProducer]), false);
});

test('a transaction does not hang if its abort would also end the folded batches of a live one', () => {
  const folded = { ...old, startOffset: 5, producerId: laneSize + 7 };
  assert.equal(willEnd(view, folded, [old, folded]), true);
  assert.equal(willEnd(view, old, [old, folded]), true);
});
