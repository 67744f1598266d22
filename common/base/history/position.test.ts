// The comparison of a position with a log: it agrees only with a proof.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leaderEpoch, offset, type TopicId } from '../brand.ts';
import { zeroUuid } from '../uuid.ts';
import { type Agreement, agreementOf, epochEndIn } from './position.ts';

const orders = 'b3JkZXJzb3JkZXJzb3JkZQ' as TopicId;
const startsOf = (...starts: readonly (readonly [number, number])[]) =>
  starts.map(([epoch, start]) => ({ epoch: leaderEpoch(epoch), startOffset: offset(start) }));

/** The log has the offsets 50 to 299. Epoch 3 has those from 50, epoch 5 from 100, and epoch 8 from 200. */
const epochs = startsOf([3, 50], [5, 100], [8, 200]);

const compare = (at: number, epoch: number, topicId = orders): Agreement =>
  agreementOf(
    { topicId, offset: at, leaderEpoch: epoch },
    { topicId: orders, startOffset: 50, epochEnd: epochEndIn(epochs, epoch, 300) },
  );

const cases: readonly (readonly [string, number, number, Agreement])[] = [
  ['agrees inside its epoch', 150, 5, { kind: 'agrees' }],
  ['agrees at the end of its epoch', 200, 5, { kind: 'agrees' }],
  ['agrees at the end of the log', 300, 8, { kind: 'agrees' }],
  ['agrees at offset 0 without an epoch', 0, -1, { kind: 'agrees' }],
  ['is cut where a later epoch has its offsets', 201, 5, { kind: 'cut', offset: 200, isExact: true }],
  ['is cut at the end of a shorter log', 301, 8, { kind: 'cut', offset: 300, isExact: true }],
  ['is cut at a bound if the log lacks its epoch', 250, 6, { kind: 'cut', offset: 200, isExact: false }],
  ['is cut at a bound if its epoch is forgotten', 60, 2, { kind: 'cut', offset: 50, isExact: false }],
  ['is unknown below that bound', 150, 6, { kind: 'unknown' }],
  ['is unknown if the start has passed its epoch', 50, 2, { kind: 'unknown' }],
  ['is unknown if its epoch is later than all of the log', 250, 9, { kind: 'unknown' }],
  ['is unknown without an epoch', 150, -1, { kind: 'unknown' }],
];
for (const [title, at, epoch, expected] of cases)
  test(`a position ${title}`, () => assert.deepEqual(compare(at, epoch), expected));

test('a position of a topic that was created again belongs to another topic', () => {
  assert.deepEqual(compare(150, 5, 'cGF5bWVudHNwYXltZW50cw' as TopicId), { kind: 'other-topic' });
});

test('a position without a known topic id never agrees, but can be cut', () => {
  assert.deepEqual(compare(150, 5, zeroUuid), { kind: 'unknown' });
  assert.deepEqual(compare(201, 5, zeroUuid), { kind: 'cut', offset: 200, isExact: false });
});

test('an empty log proves only a position of its present leader', () => {
  const position = { offset: 1_000, leaderEpoch: 4 };
  const log = { startOffset: 1_000, epochEnd: { epoch: 4, endOffset: 1_000 } };
  assert.deepEqual(agreementOf(position, { ...log, leaderEpoch: 4 }), { kind: 'agrees' });
  assert.deepEqual(agreementOf(position, { ...log, leaderEpoch: 5 }), { kind: 'unknown' });
});

test('the answer of a leader that does not know the epoch proves nothing', () => {
  const log = { startOffset: 0, epochEnd: { epoch: -1, endOffset: -1 } };
  assert.deepEqual(agreementOf({ offset: 10, leaderEpoch: 4 }, log), { kind: 'unknown' });
});
