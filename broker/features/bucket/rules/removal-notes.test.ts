// Which removed objects `retention.bytes` covers. Only the bytes that a log would have after an object count.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ListedInvalidation } from './invalidation.ts';
import type { RemoteObject } from './object-key.ts';
import { removalNotes } from './removal-notes.ts';

/** Each record has ten bytes. */
const objectOf = (baseOffset: number, endOffset: number, leaderEpoch = 0): RemoteObject => ({
  key: `${endOffset}-${baseOffset}-${leaderEpoch}`,
  baseOffset,
  endOffset,
  dataEndOffset: endOffset,
  leaderEpoch,
  maxTimestamp: 0,
  uploadTime: 0,
  dataBytes: 10 * (endOffset - baseOffset),
  trailerBytes: 1,
  crc: 0,
});

/** The first offset that stays, with a `retention.bytes` of 200. */
function keptFrom(objects: readonly RemoteObject[], known: readonly ListedInvalidation[] = []): number {
  const retention = { retentionMs: -1, retentionBytes: 200, cleanupPolicy: ['delete'] };
  const rules = [{ reason: 'other-owner', endEpoch: 9, retention }] as const;
  return removalNotes(objects, { rules, known, laterBytes: 0, aheadMsMax: Infinity, now: 0 })[0]!.offset;
}

test('an object is not kept if retention.bytes of records follow it', () => {
  assert.equal(keptFrom([objectOf(0, 10), objectOf(10, 20), objectOf(20, 30)]), 10);
});

test('records that were uploaded twice count once for retention.bytes', () => {
  assert.equal(keptFrom([objectOf(0, 10), objectOf(10, 20), objectOf(10, 20)]), 0);
  assert.equal(keptFrom([objectOf(0, 10), objectOf(10, 20), objectOf(10, 25)]), 0);
});

test('the records of an object do not count as later ones for that object', () => {
  assert.equal(keptFrom([objectOf(0, 20), objectOf(10, 35)]), 0);
});

test('records that an election has lost do not count for retention.bytes', () => {
  const loss = { firstEpoch: 0, endEpoch: 1, offset: 10, sinceMs: 0 } as ListedInvalidation;
  assert.equal(keptFrom([objectOf(0, 10), objectOf(10, 15, 1), objectOf(15, 40)], [loss]), 0);
});
