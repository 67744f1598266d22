// Encodes and decodes the records of a batch v2: varint lengths, and deltas to the base offset and base timestamp of the batch
// (KIP-98). It creates an object per record. Code that runs for each produced batch uses `record-cursor.ts` instead.

import { assert } from '../base/assert.ts';
import { largeVarlongBytes, type Long, longDifference, longSum } from '../base/long.ts';
import { attribute, batchHeaderBytes, buildBatch, type BatchHeader } from './record-batch.ts';
import { ProtocolError } from './protocol-error.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export interface RecordHeader {
  readonly key: string;
  /** Set only if the key may not be valid UTF-8. It is then encoded instead of `key`. */
  readonly keyBytes?: Uint8Array;
  readonly value: Uint8Array | null;
}

export interface KafkaRecord {
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  /** Set only if `timestamp` is rounded: a producer may send any 64-bit value, such as nanoseconds. */
  readonly largeTimestamp?: bigint;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}

export const exactTimestamp = (record: Pick<KafkaRecord, 'timestamp' | 'largeTimestamp'>): Long =>
  record.largeTimestamp ?? record.timestamp;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

function readSized(reader: Reader): Uint8Array | null {
  const length = reader.varint();
  if (length < 0) return null;
  if (length > reader.remaining) throw new ProtocolError(`a record field claims ${length} bytes`);
  const bytes = reader.bytes.subarray(reader.position, reader.position + length);
  reader.position += length;
  return bytes;
}

/** Throws ProtocolError. */
export function readHeaders(reader: Reader): RecordHeader[] {
  const count = reader.varint();
  if (count < 0 || count > reader.remaining) throw new ProtocolError(`a record claims ${count} headers`);
  const headers: RecordHeader[] = [];
  for (let index = 0; index < count; index++) {
    const key = readSized(reader);
    if (key === null) throw new ProtocolError('a header key is null');
    const header = { key: decoder.decode(key), value: readSized(reader) };
    headers.push(header.key.includes('\uFFFD') ? { ...header, keyBytes: new Uint8Array(key) } : header);
  }
  return headers;
}

/**
 * Decodes the records of a batch from its header and its decompressed payload. Byte fields are views over `payload`. Throws
 * ProtocolError if the payload does not match the header.
 */
export function* decodeRecords(header: BatchHeader, payload: Uint8Array): Generator<KafkaRecord> {
  const reader = new Reader(payload);
  const appendTime = (header.attributes & attribute.logAppendTime) !== 0;
  for (let index = 0; index < header.recordsCount; index++) {
    const length = reader.varint();
    if (length < 0 || length > reader.remaining) throw new ProtocolError(`a record claims ${length} bytes`);
    const end = reader.position + length;
    reader.int8();
    const timestampDelta = reader.varlong();
    const offsetDelta = reader.varint();
    const key = readSized(reader);
    const value = readSized(reader);
    const headers = readHeaders(reader);
    if (reader.position !== end) throw new ProtocolError('the fields of a record do not match its length');
    const offset = header.baseOffset + offsetDelta;
    const timestamp = appendTime ? header.maxTimestamp : longSum(header.baseTimestamp, timestampDelta);
    yield typeof timestamp === 'number'
      ? { offset, timestamp, key, value, headers }
      : { offset, timestamp: Number(timestamp), largeTimestamp: timestamp, key, value, headers };
  }
  if (reader.remaining > 0) throw new ProtocolError('bytes follow the last record');
}

function writeSized(writer: Writer, bytes: Uint8Array | null): void {
  if (bytes === null) return writer.varint(-1);
  writer.varint(bytes.length);
  writer.raw(bytes);
}

function varintBytes(value: number): number {
  let left = value >= 0 ? value * 2 : -value * 2 - 1;
  let bytes = 1;
  while (left > 127) {
    left = Math.floor(left / 128);
    bytes++;
  }
  return bytes;
}

const varlongBytes = (value: Long): number =>
  typeof value === 'number' && Math.abs(value) < 2 ** 52
    ? varintBytes(value)
    : largeVarlongBytes(value).length;

const sizedBytes = (bytes: Uint8Array | null): number =>
  bytes === null ? 1 : varintBytes(bytes.length) + bytes.length;

interface EncodedHeader {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

const noHeaders: readonly EncodedHeader[] = [];

const encodedHeaders = ({ headers }: KafkaRecord): readonly EncodedHeader[] =>
  headers.length === 0
    ? noHeaders
    : headers.map(({ key, keyBytes, value }) => ({ key: keyBytes ?? encoder.encode(key), value }));

/**
 * Encodes `records` as an uncompressed payload, with deltas to `base`. Computes the size first, so that one buffer of the exact
 * size is enough.
 */
export function encodeRecords(
  records: readonly KafkaRecord[],
  base: { readonly offset: number; readonly timestamp: Long },
): Uint8Array {
  let total = 0;
  const sized = records.map((record) => {
    const headers = encodedHeaders(record);
    const timestampDelta = longDifference(exactTimestamp(record), base.timestamp);
    let bytes = 1 + varlongBytes(timestampDelta) + varintBytes(record.offset - base.offset);
    bytes += sizedBytes(record.key) + sizedBytes(record.value) + varintBytes(headers.length);
    for (const header of headers) bytes += sizedBytes(header.key) + sizedBytes(header.value);
    total += varintBytes(bytes) + bytes;
    return { record, timestampDelta, headers, bytes };
  });
  const writer = new Writer(total);
  for (const { record, timestampDelta, headers, bytes } of sized) {
    writer.varint(bytes);
    writer.int8(0);
    writer.varlong(timestampDelta);
    writer.varint(record.offset - base.offset);
    writeSized(writer, record.key);
    writeSized(writer, record.value);
    writer.varint(headers.length);
    for (const header of headers) {
      writeSized(writer, header.key);
      writeSized(writer, header.value);
    }
  }
  const [payload = new Uint8Array(0), ...rest] = writer.take();
  assert(payload.length === total && rest.length === 0, 'the computed size must match the encoded records');
  return payload;
}

/** The header fields for `records`, without a producer. Requires at least one record. */
export function headerFor(records: readonly KafkaRecord[]): BatchHeader {
  const first = records[0]!;
  let maxTimestamp = exactTimestamp(first);
  for (const record of records)
    if (exactTimestamp(record) > maxTimestamp) maxTimestamp = exactTimestamp(record);
  return {
    baseOffset: first.offset,
    leaderEpoch: -1,
    attributes: 0,
    lastOffsetDelta: records.at(-1)!.offset - first.offset,
    baseTimestamp: exactTimestamp(first),
    maxTimestamp,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    recordsCount: records.length,
  };
}

/** Encodes `records` as an uncompressed batch. The caller must then set the checksum. */
export function encodeBatch(records: readonly KafkaRecord[], fields: Partial<BatchHeader> = {}): Uint8Array {
  const header = { ...headerFor(records), ...fields };
  const payload = encodeRecords(records, { offset: records[0]!.offset, timestamp: header.baseTimestamp });
  return buildBatch(header, payload);
}

/** The stored payload of the batch that starts at `start` and has `length` bytes. */
export const batchPayload = (bytes: Uint8Array, start: number, length: number): Uint8Array =>
  bytes.subarray(start + batchHeaderBytes, start + length);
