// The content of an object: unchanged batches of one leader epoch, then a trailer. All numbers are big-endian.
//
//   version i16 = 1 | baseOffset i64 | endOffset i64 | leaderEpoch i32
//   count i32 | blocks:                endOffset i64, bytes i32, maxTimestamp f64, heads u32
//   count i32 | leader epochs:         epoch i32, startOffset i64
//   count i32 | aborted transactions:  as in a `.txnindex` file, without the version
//   CRC-32C of the trailer before it, u32
//
// A block is a run of whole batches. The CRC of a batch leaves out its offset, length and epoch, so `heads` is a checksum of those.

import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import { type AbortedTxn, abortedTxnSchema } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import {
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchNewestTime,
  batchRecordsCount,
  crcStart,
  isControlBatch,
} from '../../../common/protocol/record-batch.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { readEpochs, writeEpochs } from './fetch-tags.ts';
import type { ObjectFacts } from './object-key.ts';

type Checksum = (bytes: Uint8Array, start: number, end: number) => number;
type Identity = Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'>;

export interface ObjectBlock {
  readonly endOffset: number;
  readonly bytes: number;
  readonly maxTimestamp: number;
  readonly heads: number;
}

export interface ObjectTrailer {
  readonly blocks: readonly ObjectBlock[];
  /** The history of the log up to the end of the object. */
  readonly epochs: readonly EpochStart[];
  /** All that have records in the object, wherever their markers are. */
  readonly aborted: readonly AbortedTxn[];
}

const version = 1;

const withHead = (heads: number, bytes: Uint8Array, at: number, crc32c: Checksum): number =>
  (Math.imul(heads, 31) + crc32c(bytes, at, at + crcStart)) >>> 0;

/** `bytes` are verified batches. `dataEndOffset` is -1 if all are markers. */
export function describeBlock(bytes: Uint8Array, crc32c: Checksum): ObjectBlock & { dataEndOffset: number } {
  const block = { endOffset: -1, dataEndOffset: -1, bytes: bytes.length, maxTimestamp: -1, heads: 0 };
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    block.endOffset = batchLastOffset(bytes, at) + 1;
    block.heads = withHead(block.heads, bytes, at, crc32c);
    if (!isControlBatch(bytes, at)) block.dataEndOffset = block.endOffset;
    if (batchRecordsCount(bytes, at) > 0)
      block.maxTimestamp = Math.max(block.maxTimestamp, batchNewestTime(bytes, at));
  }
  return block;
}

/** True if `bytes` are the batches that `block` describes. */
export function isIntactBlock(bytes: Uint8Array, block: ObjectBlock, crc32c: Checksum): boolean {
  let [heads, endOffset] = [0, -1];
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    const end = at + batchHeaderBytes > bytes.length ? at : at + batchBytes(bytes, at);
    if (end < at + batchHeaderBytes || end > bytes.length) return false;
    if (crc32c(bytes, at + crcStart, end) !== batchCrc(bytes, at)) return false;
    heads = withHead(heads, bytes, at, crc32c);
    endOffset = batchLastOffset(bytes, at) + 1;
  }
  return heads === block.heads && endOffset === block.endOffset;
}

export function encodeTrailer(identity: Identity, trailer: ObjectTrailer, crc32c: Checksum): Uint8Array {
  const writer = new Writer();
  writer.int16(version);
  writer.int64(identity.baseOffset);
  writer.int64(identity.endOffset);
  writer.int32(identity.leaderEpoch);
  writer.int32(trailer.blocks.length);
  for (const { endOffset, bytes, maxTimestamp, heads } of trailer.blocks) {
    writer.int64(endOffset);
    writer.int32(bytes);
    writer.float64(maxTimestamp);
    writer.uint32(heads);
  }
  writeEpochs(writer, trailer.epochs);
  writer.int32(trailer.aborted.length);
  for (const one of trailer.aborted) abortedTxnSchema.write(writer, one, 0);
  writer.uint32(0);
  const bytes = writer.toBytes();
  const end = bytes.length - 4;
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(end, crc32c(bytes, 0, end));
  return bytes;
}

/** Undefined if the bytes are damaged, have another version, or do not fit the key. */
export function decodeTrailer(
  bytes: Uint8Array,
  object: Identity & Pick<ObjectFacts, 'dataBytes'>,
  crc32c: Checksum,
): ObjectTrailer | undefined {
  const end = bytes.length - 4;
  if (end < 0 || new Reader(bytes, end).uint32() !== crc32c(bytes, 0, end)) return undefined;
  try {
    const reader = new Reader(bytes, 0, end, Infinity);
    const identity = [version, object.baseOffset, object.endOffset, object.leaderEpoch];
    if (
      [reader.int16(), reader.int64(), reader.int64(), reader.int32()].some((one, at) => one !== identity[at])
    )
      return undefined;
    const blocks = Array.from({ length: reader.arrayLength() }, () => ({
      endOffset: reader.int64(),
      bytes: reader.int32(),
      maxTimestamp: reader.float64(),
      heads: reader.uint32(),
    }));
    const epochs = readEpochs(reader);
    const aborted = Array.from({ length: reader.arrayLength() }, () => abortedTxnSchema.read(reader, 0));
    return reader.remaining === 0 && fillsObject(blocks, object) ? { blocks, epochs, aborted } : undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function fillsObject(
  blocks: readonly ObjectBlock[],
  object: Identity & Pick<ObjectFacts, 'dataBytes'>,
): boolean {
  let [offset, total] = [object.baseOffset, 0];
  for (const { endOffset, bytes } of blocks) {
    if (endOffset <= offset || bytes < batchHeaderBytes) return false;
    offset = endOffset;
    total += bytes;
  }
  return offset <= object.endOffset && total === object.dataBytes;
}
