// The batches that a repair takes from the answer to a consumer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../../../test/support/wire/batch.ts';
import { gapBatch } from '../../../log/batch/empty-batches.ts';
import type { BrokerCalls } from '../../broker-calls.ts';
import { fetchBatches, type FetchedReplica } from './fetched-batches.ts';

test('an empty batch in the answer to a consumer replaces no records', async () => {
  const stored = new Uint8Array(batchOf([record('first')]));
  const records = Buffer.concat([stored, gapBatch(1, 2, 0)]);
  const response = { responses: [{ partitions: [{ errorCode: errorCode.NONE, records }] }] };
  const ask = (async () => response) as unknown as BrokerCalls['askOther'];
  const topic = { name: 'orders', config: { cleanupPolicy: ['delete'] } };
  const replica = { brokerId: 2, topic, partition: 0 } as unknown as FetchedReplica;
  const answer = await fetchBatches(ask, replica, { startOffset: 0, endOffset: 2, dropsAborted: false });
  assert.deepEqual(answer?.batches, [stored]);
});
