/**
 * Decodes the record batches of a Fetch response. The byte limit may have truncated the last batch, which is then ignored.
 *
 * Invariants:
 * - Length and checksum are checked before a batch is decompressed.
 * - The decompressed size is bounded.
 * - Records are decoded lazily, so a header with a wrong, very large record count costs nothing.
 */
import type { Crc32c } from '../common/port/checksum.ts';
import { type Compression, compressionCodec, DecompressionError } from '../common/port/compression.ts';
import { ProtocolError } from '../common/protocol/protocol-error.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../common/protocol/record.ts';
import {
  batchBytes,
  batchCodec,
  batchCrc,
  batchHeader,
  batchHeaderBytes,
  batchMagic,
  type BatchHeader,
  crcStart,
  currentMagic,
  isControlBatch,
} from '../common/protocol/record-batch.ts';
import { CorruptBatchError } from './errors.ts';

/** Maximum decompressed size of a batch. */
export const payloadBytesMax: number = 128 * 1024 * 1024;

/** A complete batch with a correct checksum. */
export interface FetchedBatch {
  readonly header: BatchHeader;
  readonly lastOffset: number;
  readonly isControl: boolean;
  /** The bytes of the batch, as a view of the response. */
  readonly bytes: Uint8Array;
}

/** Returns the complete batches in `bytes`, in order. Throws CorruptBatchError, with `partition` in its message. */
export function splitBatches(bytes: Uint8Array, partition: string, crc32c: Crc32c): FetchedBatch[] {
  const batches: FetchedBatch[] = [];
  let start = 0;
  while (bytes.length - start >= batchHeaderBytes) {
    const length = batchBytes(bytes, start);
    const header = batchHeader(bytes, start);
    const refuse = (why: string): never => {
      throw new CorruptBatchError(partition, header.baseOffset, why);
    };
    if (batchMagic(bytes, start) !== currentMagic)
      refuse(`its magic byte is ${batchMagic(bytes, start)}, not 2`);
    if (length < batchHeaderBytes) refuse(`its length of ${length} bytes is less than a batch header`);
    if (start + length > bytes.length) break;
    if (crc32c(bytes, start + crcStart, start + length) !== batchCrc(bytes, start)) refuse('wrong checksum');
    const lastOffset = header.baseOffset + header.lastOffsetDelta;
    if (header.baseOffset < 0 || header.lastOffsetDelta < 0 || !Number.isSafeInteger(lastOffset + 1)) {
      refuse(`its offsets are ${header.baseOffset} to ${lastOffset}`);
    }
    const isControl = isControlBatch(bytes, start);
    batches.push({ header, lastOffset, isControl, bytes: bytes.subarray(start, start + length) });
    start += length;
  }
  return batches;
}

/** Decompresses a batch and returns its records, which are decoded lazily. Both steps can throw CorruptBatchError. */
export async function openBatch(
  batch: FetchedBatch,
  partition: string,
  compression: Compression,
): Promise<Iterable<KafkaRecord>> {
  const { header, bytes } = batch;
  const stored = batchPayload(bytes, 0, bytes.length);
  const codec = batchCodec(bytes, 0);
  const fail = (why: string): CorruptBatchError => new CorruptBatchError(partition, header.baseOffset, why);
  if (codec > compressionCodec.zstd) throw fail(`its compression codec ${codec} is unknown`);
  if (codec === compressionCodec.none) return convertErrors(decodeRecords(header, stored), fail);
  try {
    const payload = await compression.decompress(codec, stored, payloadBytesMax);
    return convertErrors(decodeRecords(header, payload), fail);
  } catch (error) {
    if (error instanceof DecompressionError) throw fail(error.message);
    throw error;
  }
}

/** Yields the records. Converts a ProtocolError with `fail`. */
function* convertErrors(
  records: Iterable<KafkaRecord>,
  fail: (why: string) => Error,
): Generator<KafkaRecord> {
  try {
    yield* records;
  } catch (error) {
    if (error instanceof ProtocolError) throw fail(error.message);
    throw error;
  }
}
