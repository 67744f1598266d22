/** Splits the bytes of a fetch into batches and records. Only the records that a caller takes are decoded, and decompression is bounded. */
import { AbortedFilter } from '../../../client/aborted.ts';
import type { ExactAnswer } from './exact-offsets.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { compressionCodec, DecompressionError } from '../../../common/port/compression.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import * as layout from '../../../common/protocol/record-batch.ts';
import { RecordCursor } from '../../../common/protocol/record-cursor.ts';
import type { TopicRecord } from '../../api/records.ts';
import { batchBytesMax } from '../limits.ts';

export interface StoredBatch {
  readonly partition: number;
  readonly base: bigint;
  /** The offset after the batch. */
  readonly end: bigint;
  readonly bytes: Buffer;
  readonly header: layout.BatchHeader;
  readonly isControl: boolean;
  readonly transaction: TopicRecord['transaction'];
}

export interface FoundRecord extends Omit<KafkaRecord, 'offset'> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly transaction: TopicRecord['transaction'];
  readonly sizeBytes: number;
}

/** Returns a test for the records of a payload, which is called in their order. Undefined if no record can match. */
export type ByteSieve = (payload: Buffer) => ((record: RecordCursor) => boolean) | undefined;

export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export const isUnreadable = (error: unknown): error is Error =>
  error instanceof ProtocolError || error instanceof DecompressionError;

/** Returns the complete batches of a fetch at `offset`. Throws ProtocolError. */
export function batchesOf(partition: number, offset: bigint, answer: ExactAnswer): StoredBatch[] {
  // The filter for aborted transactions takes numbers, which would round large offsets. So it gets distances from `offset`.
  const filter = new AbortedFilter(
    answer.aborted.map((one) => ({ ...one, firstOffset: Number(one.firstOffset - offset) })),
  );
  const all = bufferOf(answer.records);
  const batches: StoredBatch[] = [];
  for (let at = 0, length = 0; all.length - at >= layout.batchHeaderBytes; at += length) {
    length = layout.batchBytes(all, at);
    const base = all.readBigInt64BE(at);
    const header = layout.batchHeader(all, at);
    const isValid = length >= layout.batchHeaderBytes && header.lastOffsetDelta >= 0;
    if (!isValid || layout.batchMagic(all, at) !== layout.currentMagic)
      throw new ProtocolError(`the batch at offset ${base} does not have the format v2`);
    if (at + length > all.length) break;
    const bytes = all.subarray(at, at + length);
    const end = base + BigInt(header.lastOffsetDelta + 1);
    const isControl = layout.isControlBatch(bytes, 0);
    let transaction: StoredBatch['transaction'];
    if (layout.isTransactionalBatch(bytes, 0)) {
      const isCommitted = filter.accepts({ header, bytes, isControl, lastOffset: Number(end - 1n - offset) });
      if (base >= answer.lastStableOffset) transaction = 'open';
      else transaction = isCommitted ? 'committed' : 'aborted';
    }
    if (end > offset) batches.push({ partition, base, end, bytes, header, isControl, transaction });
  }
  return batches;
}

/** Returns the payload. Fails with an error that `isUnreadable` knows. */
export function payloadOf({ bytes }: StoredBatch): Buffer | Promise<Buffer> {
  if (nodeCrc32c(bytes, layout.crcStart, bytes.length) !== layout.batchCrc(bytes, 0))
    throw new ProtocolError('wrong checksum');
  const codec = layout.batchCodec(bytes, 0);
  const stored = bytes.subarray(layout.batchHeaderBytes);
  if (codec > compressionCodec.zstd) throw new ProtocolError(`unknown compression codec ${codec}`);
  if (codec === compressionCodec.none) return stored;
  return nodeCompression.decompress(codec, stored, batchBytesMax).then(bufferOf);
}

export interface BatchPart {
  readonly batch: StoredBatch;
  /** The offsets that are wanted: `from` to before `to`. */
  readonly from: bigint;
  readonly to: bigint;
}

/** Yields views of `payload`. Throws ProtocolError before the first record, so a batch is never returned in part. */
export function* recordsOf(
  { batch, from, to }: BatchPart,
  payload: Buffer,
  {
    topic,
    isBackward,
    sieve,
  }: { readonly topic: string; readonly isBackward: boolean; readonly sieve: ByteSieve | undefined },
): Generator<FoundRecord> {
  const mayMatch = sieve === undefined ? () => true : sieve(payload);
  if (mayMatch === undefined) return;
  const { partition, base, transaction } = batch;
  const first = Number(from - base);
  const last = Number(to - base);
  const bounds: number[] = [];
  for (const cursor = new RecordCursor().open(batch.bytes, 0, payload); cursor.next(); ) {
    if (cursor.offsetDelta < first || cursor.offsetDelta >= last || !mayMatch(cursor)) continue;
    cursor.checkHeaders();
    bounds.push(cursor.start, cursor.end);
  }
  const header = { ...batch.header, baseOffset: 0, recordsCount: 1 };
  for (let step = 0; step < bounds.length; step += 2) {
    const at = isBackward ? bounds.length - 2 - step : step;
    const bytes = payload.subarray(bounds[at], bounds[at + 1]);
    const [record] = decodeRecords(header, bytes);
    yield {
      ...record!,
      topic,
      partition,
      offset: base + BigInt(record!.offset),
      transaction,
      sizeBytes: bytes.length,
    };
  }
}

const copyOf = (bytes: Uint8Array | null): Uint8Array | null => bytes && new Uint8Array(bytes);

/** Copies a record, so that keeping it does not keep its whole batch in memory. */
export const detached = (record: FoundRecord): FoundRecord => ({
  ...record,
  key: copyOf(record.key),
  value: copyOf(record.value),
  headers: record.headers.map((header) => ({ ...header, value: copyOf(header.value) })),
});
