/**
 * Produce 0-2. Apache Kafka 4 does not serve them, so these tests start Kafka 3.9.1 with `CAUDAL_PEER=kafka`. The built broker runs them,
 * which proves that it finds its conversion thread.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { nodeCompression } from '../../../common/os/compression.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import {
  produceApi,
  produceRequest,
  produceRequestTopicData,
} from '../../../common/protocol/generated/produce.ts';
import { batchCodec, batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import { startPeer } from '../../support/peer.ts';
import { startOldKafka } from '../../support/programs/old-kafka.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { produceOf, type TopicSpec } from '../../support/wire/requests.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { oldProduceCases } from './old-produce-cases.ts';
import { assertError, onKafka } from '../../support/brokers/peer-fixture.ts';

let broker: { readonly bootstrap: string; remove(): Promise<void> };
let client: WireClient;
before(async () => {
  broker = await (onKafka ? startOldKafka({ version: '3.9.1' }) : startPeer({}));
  client = await WireClient.connect(broker.bootstrap);
});
after(async () => {
  await client.close();
  await broker.remove();
});

let topics = 0;

async function newTopic(spec: TopicSpec = {}): Promise<string> {
  const name = `old-${topics++}`;
  await client.createTopic(name, spec);
  return name;
}

async function stored(topic: string): Promise<(KafkaRecord & { readonly codec: number })[]> {
  const records = [];
  for (const { bytes, header } of batchesOf(await client.fetchPartition(topic, { offset: 0 }))) {
    const codec = batchCodec(bytes, 0);
    const payload = await nodeCompression.decompress(codec, bytes.subarray(batchHeaderBytes), 1 << 24);
    for (const one of decodeRecords(header, payload)) records.push({ ...one, codec });
  }
  return records;
}

const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString();

function frameOf(topic: string, records: Uint8Array, acks: number): Uint8Array {
  const body = requestBody(produceApi, 2, produceOf(topic, records, { acks }));
  return requestFrame(produceApi, 2, body, { correlationId: 1 });
}

for (const { what, set, version = 2, configs = {}, ...outcomes } of oldProduceCases) {
  const expected = (onKafka ? outcomes.onKafka : undefined) ?? outcomes.outcome;
  const result = typeof expected === 'number' ? `stores ${expected} records` : `gets ${expected}`;
  test(`a set with ${what} ${result}`, async () => {
    const topic = await newTopic({ configs });
    const { errorCode: code } = await client.produce(topic, set, { version });
    assert.deepEqual(
      [errorName(code), await client.highWatermark(topic)],
      typeof expected === 'number' ? ['NONE', expected] : [expected, 0],
    );
  });
}

test('records keep key, value, timestamp and codec, and those of format 0 have no timestamp', async () => {
  const topic = await newTopic();
  const now = Date.now();
  const first = messageSet({ magic: 1, timestamp: now, key: '' }, { magic: 1, timestamp: 5, value: '' });
  assert.equal((await client.produce(topic, first, { version: 2 })).baseOffset, 0);
  const second = gzipWrapper({ magic: 0 }, messageSet({ magic: 0, key: 'k', value: 'v' }));
  assert.equal((await client.produce(topic, second, { version: 0 })).baseOffset, 2);
  assert.deepEqual(
    (await stored(topic)).map((one) => [
      one.offset,
      one.timestamp,
      text(one.key),
      text(one.value),
      one.codec,
    ]),
    [
      [0, now, '', null, compressionCodec.none],
      [1, 5, null, '', compressionCodec.none],
      [2, -1, 'k', 'v', compressionCodec.gzip],
    ],
  );
});

test('the topic decides on the codec and the append time, also for format 0', async () => {
  const configs = { 'compression.type': 'zstd', 'message.timestamp.type': 'LogAppendTime' };
  const topic = await newTopic({ configs });
  const plain = messageSet({ magic: 0, value: 'v' });
  const expected = [];
  for (const set of [plain, gzipWrapper({ magic: 0 }, plain)]) {
    const { logAppendTimeMs } = await client.produce(topic, set, { version: 2 });
    assert.ok(logAppendTimeMs > 0);
    expected.push([logAppendTimeMs, compressionCodec.zstd, 'v']);
  }
  assert.deepEqual(
    (await stored(topic)).map((one) => [one.timestamp, one.codec, text(one.value)]),
    expected,
  );
});

test('pipelined requests of old and new versions are stored in their order', async () => {
  const topic = await newTopic();
  const values = Array.from({ length: 120 }, (_, index) => `${index} `.repeat(index % 7 === 0 ? 9_000 : 1));
  const answers = values.map((value, index) => {
    const plain = messageSet({ magic: 1, value });
    if (index % 10 === 9) return client.produce(topic, batchOf([record(value)]));
    return client.produce(topic, index % 10 === 0 ? gzipWrapper({ magic: 1 }, plain) : plain, { version: 2 });
  });
  assert.deepEqual(
    (await Promise.all(answers)).map(({ baseOffset }) => baseOffset),
    [...values.keys()],
  );
  assert.deepEqual(
    (await stored(topic)).map(({ value }) => text(value)),
    values,
  );
});

test('each partition of a request has its own result', async () => {
  const topic = await newTopic({ partitions: 3 });
  const plain = messageSet({ magic: 1, value: 'v' });
  const sets = [plain, Buffer.from(plain).fill(0, 12, 16), gzipWrapper({ magic: 1 }, plain), plain];
  const partitionData = sets.map((records, index) => ({ index, records }));
  const topicData = [
    produceRequestTopicData({ name: topic, partitionData }),
    produceRequestTopicData({ name: 'missing', partitionData: [{ index: 0, records: plain }] }),
  ];
  const request = produceRequest({ acks: -1, timeoutMs: 30_000, topicData });
  const { responses } = await client.connection.request(produceApi, 2, request);
  const codesOf = (name: string): string[] =>
    responses
      .find((one) => one.name === name)!
      .partitionResponses.toSorted((a, b) => a.index - b.index)
      .map((answer) => errorName(answer.errorCode));
  assert.deepEqual(codesOf(topic), ['NONE', 'CORRUPT_MESSAGE', 'NONE', 'UNKNOWN_TOPIC_OR_PARTITION']);
  assert.deepEqual(codesOf('missing'), ['UNKNOWN_TOPIC_OR_PARTITION']);
});

test('with acks=0, a valid set is stored without a response, and an invalid one closes the connection', async () => {
  const topic = await newTopic();
  const own = await WireClient.connect(broker.bootstrap);
  const wrapper = gzipWrapper({ magic: 1 }, messageSet({ magic: 1, value: 'v' }));
  own.connection.send(frameOf(topic, wrapper, 0));
  const answer = await own.produce(topic, wrapper, { version: 2 });
  assertError(answer.errorCode, errorCode.NONE);
  assert.equal(answer.baseOffset, 1);
  own.connection.send(frameOf(topic, gzipWrapper({ magic: 1 }, wrapper), 0));
  await own.connection.closed;
  assert.equal(await client.highWatermark(topic), 2);
});
