// Checks the batches that a source cluster sends, before a mirror stores them. It reads their headers and makes one CRC pass.
//
// The log asserts what it needs from a batch. So every batch that passes here must satisfy those assertions, whatever the source has sent.

import type { Crc32c } from '../../../../../common/port/checksum.ts';
import { compressionCodec } from '../../../../../common/port/compression.ts';
import { isOldEntry } from '../../../../../common/protocol/old-formats/message-run.ts';
import { ProtocolError } from '../../../../../common/protocol/protocol-error.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCodec,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  batchNewestTime,
  batchProducerId,
  batchRecordsCount,
  crcStart,
  currentMagic,
  isControlBatch,
} from '../../../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../../../common/protocol/transaction-marker.ts';

export interface SourceRules {
  /** The first batch must not begin before this offset. */
  readonly offsetMin: number;
  /** The end of the local log. */
  readonly logEnd: number;
  /** The high watermark of the source partition. A consumer gets no batch that begins there or later. */
  readonly highWatermark: number;
  readonly batchBytesMax: number;
  /** The check ends after this many batches. */
  readonly batchesMax: number;
  /** The check also ends after this many bytes, but not behind a gap: only the next batch can confirm the offsets there. */
  readonly enoughBytes: number;
}

export interface CheckedSourceBatches {
  /** The valid batches at the start of the bytes. They may have gaps between them. */
  readonly bytes: Uint8Array;
  readonly count: number;
  /** The offset after the last of them. Without a batch, it is `offsetMin`. */
  readonly nextOffset: number;
  /** Says why the next batch is invalid. Undefined if it is only incomplete, has an old format, or was not checked. */
  readonly fault: string | undefined;
}

function framingFault(bytes: Uint8Array, at: number, rules: SourceRules): string | undefined {
  const length = batchBytes(bytes, at);
  if (batchMagic(bytes, at) !== currentMagic) return `it has the unknown format ${batchMagic(bytes, at)}`;
  if (length < batchHeaderBytes) return `it claims to have ${length} bytes`;
  if (length > rules.batchBytesMax) return `it has ${length} bytes, and the limit is ${rules.batchBytesMax}`;
  return undefined;
}

/** The checksum does not cover the base offset. */
function offsetFault(bytes: Uint8Array, at: number, from: number, highWatermark: number): string | undefined {
  const baseOffset = batchBaseOffset(bytes, at);
  const lastOffset = batchLastOffset(bytes, at);
  if (baseOffset < from || lastOffset < baseOffset || !Number.isSafeInteger(lastOffset + 1))
    return `it has the offsets ${baseOffset} to ${lastOffset}`;
  if (lastOffset >= highWatermark)
    return `it ends at offset ${lastOffset}, but the partition ends at ${highWatermark}`;
  return undefined;
}

function contentFault(bytes: Uint8Array, at: number): string | undefined {
  const count = batchRecordsCount(bytes, at);
  const offsets = batchLastOffsetDelta(bytes, at) + 1;
  const codec = batchCodec(bytes, at);
  if (count < 0 || count > offsets) return `it claims ${count} records for ${offsets} offsets`;
  if (codec > compressionCodec.zstd) return `it has the unknown compression codec ${codec}`;
  // The log would take two such producers for one, and mix up their transactions.
  if (batchProducerId(bytes, at) > Number.MAX_SAFE_INTEGER) return 'its producer id is above 2^53 - 1';
  if (!isControlBatch(bytes, at)) return undefined;
  if (codec !== compressionCodec.none) return 'it is a compressed control batch';
  try {
    markerIn(bytes, at);
    return undefined;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return `its control record is invalid: ${error.message}`;
  }
}

export function checkSourceBatches(
  bytes: Uint8Array,
  rules: SourceRules,
  crc32c: Crc32c,
): CheckedSourceBatches {
  let at = 0;
  let count = 0;
  let nextOffset = rules.offsetMin;
  let fault: string | undefined;
  /** The result without the last batch, if a gap precedes that batch. */
  let beforeGap: CheckedSourceBatches | undefined;
  while (count < rules.batchesMax && at + batchHeaderBytes <= bytes.length && !isOldEntry(bytes, at)) {
    fault = framingFault(bytes, at, rules);
    const end = at + batchBytes(bytes, at);
    if (fault !== undefined || end > bytes.length) break;
    fault =
      crc32c(bytes, at + crcStart, end) === batchCrc(bytes, at)
        ? (offsetFault(bytes, at, nextOffset, rules.highWatermark) ?? contentFault(bytes, at))
        : 'its checksum is wrong';
    // If a damaged base offset has moved a batch forward, only the batch after it shows that.
    if (fault !== undefined && beforeGap !== undefined && batchBaseOffset(bytes, at) < nextOffset)
      return { ...beforeGap, fault: 'the offsets of the next batch are lower' };
    if (fault !== undefined) break;
    const followsGap = batchBaseOffset(bytes, at) > Math.max(nextOffset, rules.logEnd);
    beforeGap = followsGap ? { bytes: bytes.subarray(0, at), count, nextOffset, fault } : undefined;
    nextOffset = batchLastOffset(bytes, at) + 1;
    count++;
    at = end;
    if (at >= rules.enoughBytes && !followsGap) break;
  }
  return { bytes: bytes.subarray(0, at), count, nextOffset, fault };
}

/** Returns a view of each batch. `bytes` must have only whole batches. */
export function* eachBatch(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
    yield bytes.subarray(at, at + batchBytes(bytes, at));
}

/** Returns the size of the batches at the start of `bytes` that follow each other without a gap. */
export function adjacentBytes(bytes: Uint8Array): number {
  let at = 0;
  for (let next = batchBaseOffset(bytes, 0); at < bytes.length; at += batchBytes(bytes, at)) {
    if (batchBaseOffset(bytes, at) !== next) break;
    next = batchLastOffset(bytes, at) + 1;
  }
  return at;
}

/** Returns the size of the batches at the start of `bytes` that have one leader epoch. */
export function epochBytes(bytes: Uint8Array): number {
  const epoch = batchLeaderEpoch(bytes, 0);
  let at = 0;
  while (at < bytes.length && batchLeaderEpoch(bytes, at) === epoch) at += batchBytes(bytes, at);
  return at;
}

/** Identifies a batch, so that the same batch of the source cluster is recognized without a read. */
export interface BatchSummary {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly crc: number;
  /** Its newest timestamp, or -1. */
  readonly time: number;
}

export const summaryOf = (bytes: Uint8Array, at: number): BatchSummary => ({
  baseOffset: batchBaseOffset(bytes, at),
  lastOffset: batchLastOffset(bytes, at),
  crc: batchCrc(bytes, at),
  time: batchNewestTime(bytes, at),
});

export const isSameBatch = (one: BatchSummary, other: BatchSummary): boolean =>
  one.baseOffset === other.baseOffset && one.lastOffset === other.lastOffset && one.crc === other.crc;
