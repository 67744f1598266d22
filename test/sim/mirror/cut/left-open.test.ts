/** The search for the transactions that a cut leaves open reads a bounded part of the log. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayLeaveTransactionOpen } from '../../../../broker/features/mirror/cut/left-open.ts';
import type { PartitionLog } from '../../../../broker/log/partition-log.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { attribute } from '../../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../../common/protocol/transaction-marker.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { Follower } from '../../log/follower.ts';

const segmentBytes = 4_000;

/** A transaction has the offsets 0 and 2. The other batches up to offset 39 have 1,000 bytes each. */
async function longLog(): Promise<PartitionLog> {
  const follower = await Follower.start({ segmentBytes });
  const producer = { producerId: 7, producerEpoch: 0 };
  const fields = { ...producer, baseSequence: 0, attributes: attribute.transactional };
  await follower.copy(0, 0, batchOf([record('paid')], fields));
  await follower.copy(1, 0);
  await follower.copy(2, 0, encodeMarker({ ...producer, kind: 'commit', coordinatorEpoch: 0 }, 0, crc32c));
  for (let offset = 3; offset < 40; offset++) await follower.copy(offset, 0);
  await follower.checkpoint();
  return follower.stored.log;
}

test('with producer snapshots, the search reads at most one segment', async () => {
  const log = await longLog();
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 39, sourceStart: 1 }, 0), false);
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 39, sourceStart: 39 }, segmentBytes), false);
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 2, sourceStart: 1 }), true);
});

test('without snapshots, the search ends with the last old transaction, or assumes one at its limit', async () => {
  const log = await longLog();
  log.snapshots.removeAbove(-1);
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 39, sourceStart: 1 }, segmentBytes), false);
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 39, sourceStart: 39 }), false);
  assert.equal(await mayLeaveTransactionOpen(log, { cut: 39, sourceStart: 39 }, segmentBytes), true);
});
