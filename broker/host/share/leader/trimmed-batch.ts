// A member that acquires a small part of a batch gets only these records. Otherwise each retry, and each part of a large batch, would
// carry all its bytes again. As after compaction, the batch keeps its header, and so the offsets and timestamps of its records.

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
import type { AcquiredRange } from '../../../core/share/partition/claim.ts';
import type { DataBatch } from './share-log.ts';

/** A smaller batch is sent faster than it is copied. */
const trimmedBytesMin = 4_096;

/** `count` offsets of the batch are in `acquired`, which ends with them. A compressed batch stays whole. */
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

/** Returns none if the batch cannot be decoded. The member then reports the fault. */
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
