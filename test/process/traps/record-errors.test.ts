/** A rejected Produce request names the invalid records (KIP-467), so that a producer can drop them and resend the others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { assertError, brokerOfFile } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile();
const dayMs = 86_400_000;

test('INVALID_TIMESTAMP names each record whose timestamp is out of range', async () => {
  const topic = await broker().topic({ configs: { 'message.timestamp.before.max.ms': String(dayMs) } });
  const now = Date.now();
  const records = [0, 2 * dayMs, 0, -2 * dayMs].map((late) => record('x', { timestamp: now + late }));
  const answer = await broker().client.produce(topic, batchOf(records));
  assertError(answer.errorCode, errorCode.INVALID_TIMESTAMP);
  assert.deepEqual(
    answer.recordErrors.map(({ batchIndex }) => batchIndex),
    [1, 3],
  );
  assert.ok(
    answer.recordErrors.every(({ batchIndexErrorMessage }) =>
      /timestamp/i.test(batchIndexErrorMessage ?? ''),
    ),
  );
});
