/** Converts record batches to the JSON in which the Java program of the vectors describes them. */
import assert from 'node:assert/strict';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import * as batch from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import type { JsonObject } from './compare.ts';
import { base64 } from './message-bytes.ts';

export const payloadBytesMax: number = 1 << 20;

const base64OrNull = (bytes: Uint8Array | null): string | null => (bytes === null ? null : base64(bytes));

const recordJson = (record: KafkaRecord): JsonObject => ({
  offset: record.offset,
  timestamp: record.timestamp,
  key: base64OrNull(record.key),
  value: base64OrNull(record.value),
  headers: record.headers.map(({ key, value }) => ({ key, value: base64OrNull(value) })),
});

/** Converts the batch at `start` to the JSON format of the vectors. */
export async function batchJson(bytes: Uint8Array, start = 0): Promise<JsonObject> {
  const header = batch.batchHeader(bytes, start);
  const length = batch.batchBytes(bytes, start);
  const codec = batch.batchCodec(bytes, start);
  const payload = await nodeCompression.decompress(
    codec,
    batchPayload(bytes, start, length),
    payloadBytesMax,
  );
  assert.equal(batch.batchMagic(bytes, start), batch.currentMagic);
  assert.equal(batch.batchCrc(bytes, start), crc32c(bytes, start + batch.crcStart, start + length));
  return {
    codec,
    crc: batch.batchCrc(bytes, start),
    baseOffset: header.baseOffset,
    lastOffset: batch.batchLastOffset(bytes, start),
    leaderEpoch: header.leaderEpoch,
    maxTimestamp: Number(header.maxTimestamp),
    logAppendTime: (header.attributes & batch.attribute.logAppendTime) !== 0,
    producerId: Number(header.producerId),
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
    transactional: batch.isTransactionalBatch(bytes, start),
    control: batch.isControlBatch(bytes, start),
    bytes: length,
    recordsCount: header.recordsCount,
    records: [...decodeRecords(header, payload)].map(recordJson),
  };
}
