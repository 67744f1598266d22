/**
 * Records of 50 MB in a topic that allows them: produce, fetch with smaller limits, recovery after a crash, and compaction. A topic
 * may allow more than the largest batch.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { compressionCodec } from '../../broker/port/compression.ts';
import { errorCode } from '../../broker/protocol/error-codes.ts';
import { batchCodec } from '../../broker/protocol/record-batch.ts';
import { batchOf, batchOfBytes, record } from '../wire/batch.ts';
import { batchesOf } from '../wire/client.ts';
import { assertError, brokerOfFile, eventually } from './trial.ts';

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
