// Compaction writes batches again. Their 64-bit values keep all bits, and the largest delete.retention.ms keeps tombstones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { crcStart, setBatchCrc } from '../../../common/protocol/record-batch.ts';
import { encodeBatch, exactTimestamp, type KafkaRecord } from '../../../common/protocol/record.ts';
import { batchOf, recordAt } from '../../support/wire/batch.ts';
import { CompactionFixture } from './compaction-fixture.ts';

const nanoseconds = 1_790_000_000_123_456_789n;
const longMax = 2n ** 63n - 1n;

const keyed = (key: string, value: string | null, timestamp: bigint): KafkaRecord => ({
  ...recordAt(value, timestamp),
  key: Buffer.from(key),
});

const timesOf = async (fixture: CompactionFixture): Promise<bigint[]> =>
  (await fixture.records()).map((one) => BigInt(exactTimestamp(one)));

const headerOf = (batch: Uint8Array): bigint[] =>
  [27, 35, 43].map((at) => Buffer.from(batch).readBigInt64BE(at));

test('a batch that loses records keeps its timestamps and its producer id', async () => {
  const fixture = await CompactionFixture.open();
  const batch = batchOf([keyed('a', 'old', 1n), keyed('a', 'new', 2n)], {
    producerEpoch: 0,
    baseSequence: 0,
  });
  const view = new DataView(batch.buffer);
  view.setBigInt64(27, nanoseconds);
  view.setBigInt64(35, nanoseconds + 1n);
  view.setBigInt64(43, 2n ** 53n + 1n);
  setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
  await fixture.append(batch);
  await fixture.clean();
  assert.deepEqual(headerOf(fixture.batches()[0]!), [nanoseconds, nanoseconds + 1n, 2n ** 53n + 1n]);
  assert.deepEqual(await timesOf(fixture), [nanoseconds + 1n]);
});

test('records keep their timestamps when their batch gets a deletion time, and when they are copied', async () => {
  const fixture = await CompactionFixture.open();
  const times = [nanoseconds, 1001n, -nanoseconds, longMax];
  await fixture.append(batchOf(times.map((time, at) => keyed(`key-${at}`, at === 0 ? null : 'value', time))));
  await fixture.clean();
  assert.deepEqual(await timesOf(fixture), times);
  assert.equal(headerOf(fixture.batches()[0]!)[1], longMax);
  // A fold copies keys in this way.
  assert.deepEqual(headerOf(encodeBatch(await fixture.records())), [nanoseconds, longMax, -1n]);
});

test('the largest delete.retention.ms keeps a tombstone and its timestamp', async () => {
  const fixture = await CompactionFixture.open({ config: { deleteRetentionMs: Number(longMax) } });
  await fixture.append(batchOf([keyed('a', null, 1001n)]));
  await fixture.clean();
  await fixture.append(batchOf([keyed('b', 'value', 1002n)]));
  await fixture.clean();
  assert.deepEqual(await timesOf(fixture), [1001n, 1002n]);
});

test('compaction does not renew the age of a segment whose records have no timestamps', async () => {
  const fixture = await CompactionFixture.open();
  await fixture.append(batchOf([keyed('a', 'old', -1n), keyed('a', 'new', -1n)]));
  const { lastWriteTime } = fixture.log.segments[0]!;
  fixture.time.nowMs += 60_000;
  await fixture.clean();
  assert.deepEqual(await timesOf(fixture), [-1n]);
  assert.equal(fixture.log.segments[0]!.lastWriteTime, lastWriteTime);
});
