/**
 * Compares record batches with Kafka's Java classes: every codec, idempotent and transactional producers, control batches and
 * LogAppendTime. Our code decodes the batches of Java and builds the same bytes. java-reads.test.ts has the other direction.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import * as batch from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, encodeRecords } from '../../../common/protocol/record.ts';
import { batchJson, payloadBytesMax } from './batch-json.ts';
import type { JsonObject } from './compare.ts';
import { base64 } from './message-bytes.ts';
import { vectorLines } from './vectors.ts';

test('decodes all types of batches from Java, and builds the same bytes', async () => {
  const lines = vectorLines('record-batches');
  const kinds = new Set<string>();
  for (const line of lines) {
    const bytes = new Uint8Array(Buffer.from(line['b'] as string, 'base64'));
    const [expected] = line['batches'] as JsonObject[];
    assert.deepEqual(await batchJson(bytes), expected);
    const { codec: id, logAppendTime, transactional, control } = expected!;
    kinds.add(JSON.stringify([id, logAppendTime, transactional, control]));

    const header = batch.batchHeader(bytes, 0);
    const stored = batchPayload(bytes, 0, bytes.length);
    const codec = batch.batchCodec(bytes, 0);
    const payload = await nodeCompression.decompress(codec, stored, payloadBytesMax);
    // With LogAppendTime, the encoded deltas belong to the timestamps of the producer, which the decoded records do not have.
    if ((header.attributes & batch.attribute.logAppendTime) === 0) {
      const base = { offset: header.baseOffset, timestamp: header.baseTimestamp };
      assert.equal(base64(encodeRecords([...decodeRecords(header, payload)], base)), base64(payload));
    }
    const built = batch.buildBatch(header, stored);
    batch.setBatchCrc(built, 0, crc32c(built, batch.crcStart, built.length));
    assert.equal(base64(built), line['b']);
  }
  assert.equal(kinds.size, 5 * 2 * 2 + 1, [...kinds].join(', '));
});
