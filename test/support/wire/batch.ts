/**
 * Builds record batches, including invalid ones. Each header field can be overridden. The length and the checksum are then
 * computed, unless they are overridden too.
 */
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import type { CompressionCodec } from '../../../common/port/compression.ts';
import {
  type BatchHeader,
  buildBatch,
  crcStart,
  setBatchCrc,
} from '../../../common/protocol/record-batch.ts';
import {
  encodeRecords,
  exactTimestamp,
  headerFor,
  type KafkaRecord,
} from '../../../common/protocol/record.ts';

export interface BatchFields extends Partial<BatchHeader> {
  /** Replaces the encoded records. */
  readonly payload?: Uint8Array;
  readonly batchLength?: number;
  readonly magic?: number;
  readonly crc?: number;
}

const encoder = new TextEncoder();

/** A record with only a value. Its offset is its index in the batch. */
export function record(value: string | Uint8Array | null, fields: Partial<KafkaRecord> = {}): KafkaRecord {
  const bytes = typeof value === 'string' ? encoder.encode(value) : value;
  return { offset: 0, timestamp: Date.now(), key: null, value: bytes, headers: [], ...fields };
}

/** A record with any 64-bit timestamp. */
export function recordAt(value: string | null, exact: bigint): KafkaRecord {
  const timestamp = Number(exact);
  return record(
    value,
    Number.isSafeInteger(timestamp) ? { timestamp } : { timestamp, largeTimestamp: exact },
  );
}

/** Builds one batch. The offsets of `records` start at 0. At least one record is required, even if `fields` contradicts it. */
export function batchOf(records: readonly KafkaRecord[], fields: BatchFields = {}): Uint8Array {
  const { payload, batchLength, magic, crc, ...header } = fields;
  const numbered = records.map((one, index) => ({ ...one, offset: index }));
  const base = { offset: 0, timestamp: exactTimestamp(numbered[0]!) };
  const bytes = buildBatch({ ...headerFor(numbered), ...header }, payload ?? encodeRecords(numbered, base));
  const view = new DataView(bytes.buffer);
  if (batchLength !== undefined) view.setInt32(8, batchLength);
  if (magic !== undefined) view.setInt8(16, magic);
  setBatchCrc(bytes, 0, crc ?? crc32c(bytes, crcStart, bytes.length));
  return bytes;
}

/** Builds one batch with compressed records. */
export async function packedBatchOf(
  records: readonly KafkaRecord[],
  codec: CompressionCodec,
  fields: BatchFields = {},
): Promise<Uint8Array> {
  const numbered = records.map((one, offset) => ({ ...one, offset }));
  const timestamp = fields.baseTimestamp ?? exactTimestamp(records[0]!);
  const payload = encodeRecords(numbered, { offset: 0, timestamp });
  const stored = Uint8Array.from(await nodeCompression.compress(codec, payload));
  return batchOf(records, { attributes: codec, payload: stored, ...fields });
}

/** Builds a batch with one incompressible record of about `bytes` bytes. */
export function batchOfBytes(bytes: number, fields: BatchFields = {}): Uint8Array {
  const value = new Uint8Array(Math.max(1, bytes - 80));
  for (let at = 0, state = bytes; at < value.length; at++) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    value[at] = state >>> 24;
  }
  return batchOf([record(value)], fields);
}

/** Returns a copy of `bytes` with one inverted bit. */
export function withFlippedBit(bytes: Uint8Array, at: number, bit = 0): Uint8Array {
  const flipped = bytes.slice();
  flipped[at] = flipped[at]! ^ (1 << bit);
  return flipped;
}
