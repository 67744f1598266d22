// Trims a record batch to the records that a member has acquired. Otherwise each retry, and each part of a large batch, would
// send all bytes of the batch again. As after compaction, the batch keeps its header, so its records keep their offsets and
// timestamps.

import type { Crc32c } from '../../../../common/port/checksum.ts';
import { compressionCodec } from '../../../../common/port/compression.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import {
  batchCodec,
  batchHeader,
  buildBatch,
  crcStart,
  setBatchCrc,
} from '../../../../common/protocol/record-batch.ts';
import { RecordCursor } from '../../../../common/protocol/record-cursor.ts';
import { wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import type { AcquiredRange } from '../rules/partition/claim.ts';
import type { DataBatch } from './share-log.ts';

/** A batch below this size is sent whole, because the copy would cost more than it saves. */
const trimmedBytesMin = 4_096;

/**
 * Returns a copy with only the acquired records, or the batch itself if it is small, compressed, or more than half acquired.
 * `count` is the number of its acquired offsets, which are the last ones in `acquired`.
 */
export function trimmedBatch(
  batch: DataBatch,
  acquired: readonly AcquiredRange[],
  count: number,
  crc32c: Crc32c,
): DataBatch {
  const { bytes, start, length, first, end } = batch;
  if (
    length < trimmedBytesMin ||
    2 * count > end - first ||
    batchCodec(bytes, start) !== compressionCodec.none
  )
    return batch;
  const records = acquiredRecords(batch, acquired);
  if (records.length === 0) return batch;
  const header = { ...batchHeader(bytes, start), recordsCount: records.length };
  const trimmed = buildBatch(header, wholeRecordBytes(records));
  setBatchCrc(trimmed, 0, crc32c(trimmed, crcStart, trimmed.length));
  return { first, end, bytes: trimmed, start: 0, length: trimmed.length };
}

/**
 * Returns the bytes of each acquired record, or none if the batch cannot be decoded. It is then sent whole, and the client
 * reports the error.
 */
function acquiredRecords(
  { bytes, start, first }: DataBatch,
  acquired: readonly AcquiredRange[],
): Uint8Array[] {
  const records: Uint8Array[] = [];
  const cursor = new RecordCursor().openPlain(bytes, start);
  let index = acquired.findLastIndex(({ lastOffset }) => lastOffset < first) + 1;
  try {
    while (index < acquired.length && cursor.next()) {
      const offset = first + cursor.offsetDelta;
      while (index < acquired.length && acquired[index]!.lastOffset < offset) index++;
      if (offset >= (acquired[index]?.firstOffset ?? Infinity))
        records.push(bytes.subarray(cursor.start, cursor.end));
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return [];
  }
  return records;
}
