/** Kafka's Java classes decode the random messages and record batches that our code has written. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { type CompressionCodec, compressionCodec } from '../../../common/port/compression.ts';
import * as batch from '../../../common/protocol/record-batch.ts';
import { encodeRecords, headerFor, type KafkaRecord } from '../../../common/protocol/record.ts';
import { catalog, type CatalogEntry } from '../../support/messages/catalog.ts';
import { randomBytes, randomMessage } from '../../support/messages/random-message.ts';
import { mustRun } from '../../support/process.ts';
import { seedOfRun } from '../../support/seed.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { batchJson } from './batch-json.ts';
import { assertSameAsKafka, type JsonObject } from './compare.ts';
import { base64, decode, encode } from './message-bytes.ts';
import { goldenClassPath, goldenCommand } from './vectors.ts';

const messagesPerVersion = 3;
const seed = seedOfRun(20261129);
const skip = await skipWithout('java');

test('Java decodes our random messages to the same values, for every API and record in every version', {
  skip,
}, async (context) => {
  context.diagnostic(`CAUDAL_SEED=${seed}`);
  const questions: Array<{ entry: CatalogEntry; value: object; version: number; bytes: string }> = [];
  const random = new Prng(seed);
  for (const entry of await catalog())
    for (let version = entry.minVersion; version <= entry.maxVersion; version++)
      for (let count = 0; count < messagesPerVersion; count++) {
        const value = randomMessage(entry, version, random);
        const bytes = encode(entry, value, version);
        assert.deepEqual(decode(entry, bytes, version), value, `${entry.name} v${version}, seed ${seed}`);
        questions.push({ entry, value, version, bytes: base64(bytes) });
      }
  const input = questions.map(({ entry, version, bytes }) =>
    JSON.stringify({ n: entry.name, v: version, b: bytes }),
  );
  const output = await mustRun('java', goldenCommand(await goldenClassPath(), 'read'), {
    input: input.join('\n'),
    timeoutMs: 120_000,
  });
  const answers = output.stdout.toString('utf8').trimEnd().split('\n');
  assert.equal(answers.length, questions.length);
  for (const [index, { entry, value, version, bytes }] of questions.entries()) {
    const answer = JSON.parse(answers[index]!) as JsonObject;
    const where = `${entry.name} v${version}, seed ${seed}`;
    assert.equal(answer['error'], undefined, where);
    assert.equal(answer['b'], bytes, where);
    assertSameAsKafka(entry, value, answer['j']!);
  }
});

const text = new TextEncoder();

function randomRecords(random: Prng): KafkaRecord[] {
  const field = (): Uint8Array | null =>
    random.pick([
      null,
      new Uint8Array(0),
      randomBytes(random, random.below(40)),
      text.encode('abc '.repeat(100)),
    ]);
  let offset = random.below(1_000_000);
  return Array.from({ length: 1 + random.below(20) }, () => ({
    offset: (offset += 1 + random.below(3)),
    timestamp: 1_700_000_000_000 + random.below(2_000_000) - 1_000_000,
    key: field(),
    value: field(),
    headers: Array.from({ length: random.below(3) }, (_, index) => ({ key: `hé${index}`, value: field() })),
  }));
}

async function randomBatch(random: Prng, codec: CompressionCodec): Promise<Uint8Array> {
  const records = randomRecords(random);
  const header = headerFor(records);
  const payload = encodeRecords(records, { offset: header.baseOffset, timestamp: header.baseTimestamp });
  const producer =
    random.below(2) === 0
      ? {}
      : {
          producerId: random.below(2 ** 32) * 256,
          producerEpoch: random.below(100),
          baseSequence: random.below(1e6),
        };
  const transactional = 'producerId' in producer && random.below(2) === 0 ? batch.attribute.transactional : 0;
  const bytes = batch.buildBatch(
    { ...header, ...producer, attributes: codec | transactional, leaderEpoch: random.below(9) },
    await nodeCompression.compress(codec, payload),
  );
  if (random.below(3) === 0) batch.stampLogAppendTime(bytes, 0, 1_800_000_000_000);
  batch.setBatchCrc(bytes, 0, crc32c(bytes, batch.crcStart, bytes.length));
  return bytes;
}

test('Java validates our batches and decodes the same records, with every codec', {
  skip,
}, async (context) => {
  context.diagnostic(`CAUDAL_SEED=${seed}`);
  const random = new Prng(seed);
  const batches: Uint8Array[] = [];
  for (const codec of Object.values(compressionCodec))
    for (let count = 0; count < 8; count++) batches.push(await randomBatch(random, codec));
  const all = Buffer.concat(batches);
  const output = await mustRun('java', goldenCommand(await goldenClassPath(), 'read'), {
    input: JSON.stringify({ batches: base64(all) }),
  });
  const answer = JSON.parse(output.stdout.toString('utf8')) as JsonObject;
  assert.equal(answer['error'], undefined);
  assert.deepEqual(answer['batches'], await Promise.all(batches.map((bytes) => batchJson(bytes))));
});
