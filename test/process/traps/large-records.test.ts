/**
 * Records of 50 MB in a topic that allows them: produce, fetch with smaller limits, recovery after a crash, and compaction. A topic
 * may allow more than the largest batch.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { compressionCodec } from '../../../common/port/compression.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { batchCodec } from '../../../common/protocol/record-batch.ts';
import { batchOf, batchOfBytes, packedBatchOf, record } from '../../support/wire/batch.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { assertError, brokerOfFile, eventually, onKafka } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile({ 'log.cleaner.backoff.ms': '100' });
const valueBytes = 50 << 20;
const segmentMs = 200;
const compacted = {
  'cleanup.policy': 'compact',
  'segment.ms': String(segmentMs),
  'min.cleanable.dirty.ratio': '0.01',
};

const large = (key: string, fill: number): Uint8Array =>
  batchOf([record(new Uint8Array(valueBytes).fill(fill), { key: Buffer.from(key) })]);
const small = (key: string): Uint8Array => batchOf([record('small', { key: Buffer.from(key) })]);

/** First byte and size of each value from `offset` on. Fetches one batch at a time with a limit of 1 MB. */
async function valuesOf(topic: string, offset = 0): Promise<(readonly [number, number])[]> {
  const { client } = broker();
  const values: (readonly [number, number])[] = [];
  for (let next = offset, end = await client.highWatermark(topic); next < end; ) {
    const answer = await client.fetchPartition(topic, { offset: next, partitionMaxBytes: 1 << 20 });
    assertError(answer.errorCode, errorCode.NONE);
    const [batch] = batchesOf(answer);
    assert.ok(batch !== undefined, `nothing at ${next}`);
    next = batch.header.baseOffset + batch.header.lastOffsetDelta + 1;
    if (batch.header.recordsCount > 0) values.push([batch.bytes.at(-2)!, batch.bytes.length >> 20]);
  }
  return values;
}

test('writes, reads, recovers and compacts records of 50 MB', async () => {
  const topic = await broker().topic({ configs: { 'max.message.bytes': String(valueBytes + 1000) } });
  for (const batch of [large('a', 1), small('b'), large('a', 2)]) await broker().client.append(topic, batch);
  const smallValue = ['l'.charCodeAt(0), 0];
  assert.deepEqual(await valuesOf(topic), [[1, 50], smallValue, [2, 50]]);
  await broker().restart('kill');
  assert.deepEqual(await valuesOf(topic), [[1, 50], smallValue, [2, 50]]);
  assertError(await broker().client.alterTopic(topic, compacted), errorCode.NONE);
  await sleep(segmentMs + 50);
  await broker().client.append(topic, small('end'));
  const left = await eventually(
    () => valuesOf(topic),
    (values) => values.length < 4,
  );
  assert.deepEqual(left, [smallValue, [2, 50], smallValue]);
});

/** One record that is larger than the default of `max.decompressed.message.bytes`, in a small batch. */
const packed = (key: string, timestamp: number): Promise<Uint8Array> =>
  packedBatchOf(
    [record(new Uint8Array(20 << 20), { key: Buffer.from(key), timestamp })],
    compressionCodec.lz4,
  );

/** Waits until compaction has removed the record at offset 0. */
async function untilFirstIsReplaced(topic: string): Promise<void> {
  const { client } = broker();
  await sleep(segmentMs + 50);
  await client.append(topic, small('end'));
  const firstOffset = async (): Promise<number | undefined> =>
    batchesOf(await client.fetchPartition(topic, { offset: 0 })).find(({ header }) => header.recordsCount > 0)
      ?.header.baseOffset;
  assert.equal(await eventually(firstOffset, (offset) => offset !== 0), 1);
}

test('a compacted topic accepts and compacts a compressed record that max.message.bytes allows uncompressed', async () => {
  const topic = await broker().topic({ configs: { ...compacted, 'max.message.bytes': '50000000' } });
  for (let count = 0; count < 2; count++) await broker().client.append(topic, await packed('a', Date.now()));
  await untilFirstIsReplaced(topic);
});

for (const maxMessageBytes of ['50000000', '1000000'])
  test(`finds a compressed record of 20 MB by time, and compacts it later (max.message.bytes=${maxMessageBytes})`, async () => {
    const { client } = broker();
    const topic = await broker().topic({ configs: { 'max.message.bytes': maxMessageBytes } });
    const time = Date.now() - 1_000;
    for (const at of [0, 1]) await client.append(topic, await packed('a', time + at));
    assert.deepEqual([await client.offsetFor(topic, time + 1), await client.offsetFor(topic, -3)], [1, 1]);
    assertError(await client.alterTopic(topic, compacted), errorCode.NONE);
    await untilFirstIsReplaced(topic);
  });

test('a lookup by time skips no record of a batch that is too large to decompress', async () => {
  const { client } = broker();
  const topic = await broker().topic();
  const time = Date.now() - 1_000;
  const records = [0, 1, 2].map((at) => record(new Uint8Array(7 << 20), { timestamp: time + at }));
  await client.append(topic, batchOf([record('older', { timestamp: time - 1 })]));
  await client.append(topic, await packedBatchOf(records, compressionCodec.lz4));
  const offsets = [];
  for (const at of [0, 2, 3]) offsets.push(await client.offsetFor(topic, time + at));
  assert.deepEqual(offsets, [1, onKafka ? 3 : 1, -1]);
});

test('recompresses a batch of 40 MB with the codec of the topic', async () => {
  const batch = batchOfBytes(40 << 20);
  const configs = { 'max.message.bytes': String(valueBytes), 'compression.type': 'lz4' };
  const topic = await broker().topic({ configs });
  await broker().client.append(topic, batch);
  const [stored] = batchesOf(await broker().client.fetchPartition(topic, { offset: 0 }));
  assert.equal(batchCodec(stored!.bytes, 0), compressionCodec.lz4);
});

test('accepts the largest max.message.bytes, and a batch above the default with it', async () => {
  const { client } = broker();
  const largest = { 'max.message.bytes': String(2 ** 31 - 1) };
  const altered = await broker().topic();
  assertError(await client.alterTopic(altered, largest), errorCode.NONE);
  for (const topic of [altered, await broker().topic({ configs: largest })]) {
    await client.append(topic, batchOfBytes(2 << 20));
    assert.equal(await client.highWatermark(topic), 1);
  }
});
