// The producer snapshot of a segment may have an open transaction. Compaction can later remove its marker.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openTransactionsAt } from '../../../broker/log/read/open-transactions.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { encodeMarker, markerIn } from '../../../common/protocol/transaction-marker.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { readAll } from '../crash/store-fixture.ts';
import { Follower } from './follower.ts';

const keyed = (key: number, bytes: number) => [record(new Uint8Array(bytes), { key: Uint8Array.of(key) })];

/** The transaction has offset 1. The second segment has the offsets 3 to 5, and began with the marker. */
async function withRemovedMarker(): Promise<Follower> {
  const follower = await Follower.start({
    cleanupPolicy: ['compact'],
    segmentBytes: 1000,
    deleteRetentionMs: 0,
    minCleanableDirtyRatio: 0,
  });
  const { log } = follower.stored;
  const write = (batch: Uint8Array): Promise<void> => follower.copy(log.logEndOffset, 0, batch);
  const producer = { producerId: 7, producerEpoch: 0 };
  await write(batchOf(keyed(0, 600)));
  await write(batchOf(keyed(1, 10), { ...producer, baseSequence: 0, attributes: attribute.transactional }));
  await write(batchOf(keyed(2, 10)));
  log.roll();
  await write(encodeMarker({ ...producer, kind: 'abort', coordinatorEpoch: 0 }, 0, crc32c));
  for (const key of [3, 4]) await write(batchOf(keyed(key, 300)));
  await write(batchOf(keyed(5, 600), { ...producer, baseSequence: 1 }));
  for (const key of [6, 7, 8, 9]) {
    await write(batchOf(keyed(key, 600)));
    follower.topics.time.nowMs += 1000;
    await follower.life.cleaner.run();
  }
  assert.ok(readAll(log).every((batch) => markerIn(batch, 0) === undefined));
  await follower.loseUnsynced();
  return follower;
}

test('a transaction whose marker is compacted does not count as open at a later offset', async () => {
  const { stored } = await withRemovedMarker();
  assert.deepEqual([...(await openTransactionsAt(stored.log, 5)).firstOffsets], []);
});

test('a truncation does not open a transaction whose marker is compacted', async () => {
  const follower = await withRemovedMarker();
  await follower.truncate(5);
  assert.equal(follower.stored.log.producers.transactions.firstOpen, undefined);
});
