// The state of a batch after several steps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { produceRequest } from '../../../../common/protocol/generated/produce.ts';
import { BatchSampling } from '../../../host/replication/append/batch-sampling.ts';
import type { RequestContext } from '../../request-context.ts';
import type { RequestGate } from './append-gate.ts';
import { PreparedRequest } from './prepared-request.ts';

const data = { index: 0, records: null };
const newRequest = (): PreparedRequest =>
  new PreparedRequest(produceRequest({}), {} as RequestContext, {} as RequestGate, new BatchSampling());

test('a converted batch keeps the size of its message set and its check when it is recompressed', () => {
  const prepared = newRequest();
  const checked = { refusal: undefined, newestTimestamp: 7 };
  prepared.onConverted(data, { receivedBytes: 40, checked, errorCode: errorCode.NONE });
  prepared.onRecompressed(data, { receivedBytes: 90, refusal: undefined });
  assert.equal(prepared.batch(data).receivedBytes, 40);
  assert.equal(prepared.batch(data).checked, checked);
});

test('the first step that fails decides, and only for its own batch', () => {
  const prepared = newRequest();
  const refusal = { fault: 'too-large', message: 'no room' } as const;
  prepared.onRecompressed(data, { receivedBytes: 90, refusal });
  prepared.onVerified(data, errorCode.NOT_ENOUGH_REPLICAS);
  assert.deepEqual(prepared.batch(data).obstacle, { kind: 'not-recompressed', refusal });
  assert.equal(prepared.batch({ ...data }).obstacle, undefined);
});
