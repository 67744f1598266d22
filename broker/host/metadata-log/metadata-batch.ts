// Encodes metadata records as record batches v2 (KIP-98, KIP-595), so that Kafka's DumpLogSegments can read the log. One batch is
// committed as a whole: after a crash, its CRC shows if it is complete.

import { offset, offsetAdd, type LeaderEpoch, type Offset } from '../../../common/base/brand.ts';
import {
  readMetadataRecord,
  writeMetadataRecord,
  type MetadataRecord,
} from '../../core/metadata/metadata-record.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Timers } from '../../../common/port/timers.ts';
import {
  batchPayload,
  decodeRecords,
  encodeBatch,
  type KafkaRecord,
} from '../../../common/protocol/record.ts';
import {
  attribute,
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeader,
  batchHeaderBytes,
  batchLeaderEpoch,
  batchMagic,
  crcStart,
  currentMagic,
  isControlBatch,
  setBatchCrc,
} from '../../../common/protocol/record-batch.ts';
import { wholeRecordBytes, Writer } from '../../../common/protocol/writer.ts';

export interface MetadataBatchStart {
  readonly baseOffset: Offset;
  readonly epoch: LeaderEpoch;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
}

/** Types of control records (KIP-595, KIP-630, KIP-853). */
export const controlType = {
  leaderChange: 2,
  snapshotHeader: 3,
  snapshotFooter: 4,
  kRaftVersion: 5,
  voters: 6,
} as const;

export interface ControlRecord {
  readonly type: number;
  readonly value: Uint8Array;
}

/** A record of the log, without its offset and its time. */
export interface EncodedRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array;
}

const usualRecordBytes = 128;
/** More records are encoded in slices. */
const recordsAtOnce = 1_000;
/** The records of a step share one buffer. */
const recordsPerStep = 100;

function encodeRecordsNow(records: readonly MetadataRecord[]): EncodedRecord[] {
  const writer = new Writer(records.length * usualRecordBytes);
  return records.map((record) => {
    writeMetadataRecord(writer, record);
    const parts = writer.take();
    return { key: null, value: parts.length === 1 ? parts[0]! : wholeRecordBytes(parts) };
  });
}

/** With `timers`, many records are encoded over the next turns of the event loop. The present turn has already decided them. */
export async function encodeMetadataRecords(
  records: readonly MetadataRecord[],
  timers: Timers | undefined,
): Promise<EncodedRecord[]> {
  if (timers === undefined || records.length <= recordsAtOnce) return encodeRecordsNow(records);
  const encoded: EncodedRecord[] = [];
  for (let from = 0; from < records.length; from += recordsPerStep) {
    if (from === 0 || timers.budget.isSpent()) await timers.budget.nextSlice();
    encoded.push(...encodeRecordsNow(records.slice(from, from + recordsPerStep)));
  }
  return encoded;
}

export const metadataBatchOf = (
  records: readonly EncodedRecord[],
  place: MetadataBatchStart,
  crc32c: Crc32c,
): Uint8Array => encodeWithCrc(records, place, { crc32c, attributes: 0 });

export const encodeMetadataBatch = (
  records: readonly MetadataRecord[],
  place: MetadataBatchStart,
  crc32c: Crc32c,
): Uint8Array => metadataBatchOf(encodeRecordsNow(records), place, crc32c);

export function encodeControlBatch(
  records: readonly ControlRecord[],
  place: MetadataBatchStart,
  crc32c: Crc32c,
): Uint8Array {
  const values = records.map(({ type, value }) => ({
    key: Uint8Array.of(0, 0, type >>> 8, type & 255),
    value,
  }));
  return encodeWithCrc(values, place, { crc32c, attributes: attribute.control });
}

function encodeWithCrc(
  values: readonly EncodedRecord[],
  place: MetadataBatchStart,
  options: { readonly crc32c: Crc32c; readonly attributes: number },
): Uint8Array {
  const records: KafkaRecord[] = values.map(({ key, value }, index) => ({
    offset: place.baseOffset + index,
    timestamp: place.timestamp,
    key,
    value,
    headers: [],
  }));
  const bytes = encodeBatch(records, { leaderEpoch: place.epoch, attributes: options.attributes });
  setBatchCrc(bytes, 0, options.crc32c(bytes, crcStart, bytes.length));
  return bytes;
}

/** True when a complete batch with a valid checksum starts at `start`. */
export function isWholeBatch(bytes: Uint8Array, start: number, crc32c: Crc32c): boolean {
  if (bytes.length - start < batchHeaderBytes || batchMagic(bytes, start) !== currentMagic) return false;
  const length = batchBytes(bytes, start);
  if (length < batchHeaderBytes || length > bytes.length - start) return false;
  return crc32c(bytes, start + crcStart, start + length) === batchCrc(bytes, start);
}

/**
 * True if a complete batch starts at `start`, and it can follow a log that ends at `next` in `epoch`. The checksum of a batch does not
 * cover its offset and its epoch.
 */
export function isNextBatch(
  bytes: Uint8Array,
  start: number,
  { next, epoch }: { readonly next: Offset; readonly epoch: number },
  crc32c: Crc32c,
): boolean {
  if (!isWholeBatch(bytes, start, crc32c)) return false;
  return batchBaseOffset(bytes, start) === next && batchLeaderEpoch(bytes, start) >= epoch;
}

export interface OffsetRecord {
  readonly record: MetadataRecord;
  readonly offset: Offset;
}

/** Throws ProtocolError for records that this release does not know. The caller has checked that the batch is complete. */
export function* metadataRecordsIn(bytes: Uint8Array, start: number): Generator<OffsetRecord> {
  if (isControlBatch(bytes, start)) return;
  const base = offset(batchBaseOffset(bytes, start));
  for (const record of rawRecordsIn(bytes, start)) {
    if (record.value === null) continue;
    yield { record: readMetadataRecord(record.value), offset: offsetAdd(base, record.offset - base) };
  }
}

/** The control records of a batch with their offsets; none if it is another batch. */
export function controlRecordsIn(
  bytes: Uint8Array,
  start: number,
): (ControlRecord & { readonly at: number })[] {
  if (!isControlBatch(bytes, start)) return [];
  return Array.from(rawRecordsIn(bytes, start)).flatMap(({ key, value, offset: at }) =>
    key === null || key.length < 4 || value === null ? [] : [{ type: (key[2]! << 8) | key[3]!, value, at }],
  );
}

function rawRecordsIn(bytes: Uint8Array, start: number): Generator<KafkaRecord> {
  return decodeRecords(batchHeader(bytes, start), batchPayload(bytes, start, batchBytes(bytes, start)));
}
