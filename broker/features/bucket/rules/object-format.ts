// The content of an object: unchanged record batches of one leader epoch, then a trailer with the fields below. All
// numbers are big-endian.
//
//   version i16 = 1 | baseOffset i64 | endOffset i64 | leaderEpoch i32
//   count i32 | blocks:                endOffset i64, bytes i32, maxTimestamp f64, heads u32
//   count i32 | leader epochs:         epoch i32, startOffset i64
//   count i32 | aborted transactions:  as in a `.txnindex` file, without the version
//   CRC-32C of the trailer before it, u32
//
// The list of aborted transactions ends with the transactions that are open at the end of the object. Such an entry begins at
// `endOffset`, so it covers no record, and older releases ignore it. Its last field is the producer epoch.
// An object with transactional batches has one more entry, whose fields are all -1. Older releases find no record for that either.
//
// A block is a sequence of whole batches, and the smallest unit that a reader downloads and verifies. The CRC of a
// batch does not cover its base offset, length and leader epoch. So each block has a checksum of those fields, `heads`.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import {
  type AbortedTxn,
  abortedTxnSchema,
} from '../../../../common/protocol/generated/record/aborted-txn.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import {
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchNewestTime,
  batchRecordsCount,
  crcStart,
  isControlBatch,
} from '../../../../common/protocol/record-batch.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import { readEpochs, writeEpochs } from '../../../core/partition/fetch-tags.ts';
import type { ObjectFacts } from './object-key.ts';

type Checksum = (bytes: Uint8Array, start: number, end: number) => number;
type Identity = Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'>;

export interface ObjectBlock {
  readonly endOffset: number;
  readonly bytes: number;
  readonly maxTimestamp: number;
  /** The checksum of the header fields that the CRCs of the batches do not cover. */
  readonly heads: number;
}

export interface OpenTransaction {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface ObjectTrailer {
  readonly blocks: readonly ObjectBlock[];
  /** The leader epochs of the log, up to the end of the object. */
  readonly epochs: readonly EpochStart[];
  /** All aborted transactions that have records in the object, even if their markers come after it. */
  readonly aborted: readonly AbortedTxn[];
  /** The transactions whose markers come after the object (`open-transactions.ts`). Releases before 0.3.0 name none. */
  readonly open: readonly OpenTransaction[];
  /** True if a batch is a part or a marker of a transaction. Releases before 0.6.0 never say so. */
  readonly hasTransactions?: boolean;
}

const version = 1;
const transactionsEntry: AbortedTxn = {
  producerId: -1,
  firstOffset: -1,
  lastOffset: -1,
  lastStableOffset: -1,
};

/** Adds the batch that begins at `at` to the checksum `heads`. */
const withHead = (heads: number, bytes: Uint8Array, at: number, crc32c: Checksum): number =>
  // The bytes before `crcStart` are the part of the batch header that the batch's own CRC does not cover.
  (Math.imul(heads, 31) + crc32c(bytes, at, at + crcStart)) >>> 0;

/** `bytes` must be verified batches. The returned `dataEndOffset` is -1 if all of them are empty or transaction markers. */
export function describeBlock(bytes: Uint8Array, crc32c: Checksum): ObjectBlock & { dataEndOffset: number } {
  const block = { endOffset: -1, dataEndOffset: -1, bytes: bytes.length, maxTimestamp: -1, heads: 0 };
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    block.endOffset = batchLastOffset(bytes, at) + 1;
    block.heads = withHead(block.heads, bytes, at, crc32c);
    if (!isControlBatch(bytes, at) && batchRecordsCount(bytes, at) > 0) block.dataEndOffset = block.endOffset;
    if (batchRecordsCount(bytes, at) > 0)
      block.maxTimestamp = Math.max(block.maxTimestamp, batchNewestTime(bytes, at));
  }
  return block;
}

/** True if `bytes` are the batches that `block` describes. */
export function isIntactBlock(bytes: Uint8Array, block: ObjectBlock, crc32c: Checksum): boolean {
  let heads = 0;
  let endOffset = -1;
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
  const aborted =
    trailer.hasTransactions === true ? [transactionsEntry, ...trailer.aborted] : trailer.aborted;
  writer.int32(aborted.length + trailer.open.length);
  for (const one of aborted) abortedTxnSchema.write(writer, one, 0);
  const afterRecords = { firstOffset: identity.endOffset, lastOffset: Number.MAX_SAFE_INTEGER };
  for (const { producerId, producerEpoch } of trailer.open)
    abortedTxnSchema.write(writer, { producerId, ...afterRecords, lastStableOffset: producerEpoch }, 0);
  writer.uint32(0);
  const bytes = writer.toBytes();
  const end = bytes.length - 4;
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(end, crc32c(bytes, 0, end));
  return bytes;
}

/** Returns undefined if the trailer is damaged, has an unknown version, or disagrees with the key of the object. */
export function decodeTrailer(
  bytes: Uint8Array,
  object: Identity & Pick<ObjectFacts, 'dataBytes'>,
  crc32c: Checksum,
): ObjectTrailer | undefined {
  const end = bytes.length - 4;
  if (end < 0 || new Reader(bytes, end).uint32() !== crc32c(bytes, 0, end)) return undefined;
  try {
    const reader = new Reader(bytes, 0, end, Infinity);
    const isOfObject =
      reader.int16() === version &&
      reader.int64() === object.baseOffset &&
      reader.int64() === object.endOffset &&
      reader.int32() === object.leaderEpoch;
    if (!isOfObject) return undefined;
    const blocks = Array.from({ length: reader.arrayLength() }, () => ({
      endOffset: reader.int64(),
      bytes: reader.int32(),
      maxTimestamp: reader.float64(),
      heads: reader.uint32(),
    }));
    const epochs = readEpochs(reader);
    const entries = Array.from({ length: reader.arrayLength() }, () => abortedTxnSchema.read(reader, 0));
    if (reader.remaining > 0 || !fillsObject(blocks, object)) return undefined;
    const aborted = entries.filter(
      ({ firstOffset, lastOffset }) => lastOffset >= 0 && firstOffset < object.endOffset,
    );
    const open = entries
      .filter(({ firstOffset }) => firstOffset >= object.endOffset)
      .map(({ producerId, lastStableOffset }) => ({ producerId, producerEpoch: lastStableOffset }));
    return { blocks, epochs, aborted, open, hasTransactions: entries[0]?.lastOffset === -1 };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** True if the blocks have rising offsets within the object, and together have exactly its `dataBytes`. */
function fillsObject(
  blocks: readonly ObjectBlock[],
  object: Identity & Pick<ObjectFacts, 'dataBytes'>,
): boolean {
  let offset = object.baseOffset;
  let total = 0;
  for (const { endOffset, bytes } of blocks) {
    if (endOffset <= offset || bytes < batchHeaderBytes) return false;
    offset = endOffset;
    total += bytes;
  }
  return offset <= object.endOffset && total === object.dataBytes;
}
