// Reads for consumers, without the empty batches of the log. Only replicas and mirrors need those, and some
// clients fail on them. A read that finds only empty batches goes on to the next records.
//
// If no record follows now, the consumer gets one empty batch, so that its position reaches the end of the log.
// A range of a file has no empty batch and no reset marker (`check-batches.ts`).

import { resetProducerId } from '../../../core/partition/producer-id-ranges.ts';
import { gapBatch } from '../../../log/batch/empty-batches.ts';
import { nothingRead } from '../../../log/read/log-reader.ts';
import { type ReadRange, type ReadResult, releaseRead } from '../../../log/read/read-result.ts';
import { compressionCodec } from '../../../../common/port/compression.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCodec,
  batchHeader,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchProducerId,
  batchRecordsCount,
  buildBatch,
  crcStart,
  isControlBatch,
  setBatchCrc,
} from '../../../../common/protocol/record-batch.ts';
import { EmptyRanges, type PartitionInEpoch } from './empty-ranges.ts';
import type { ReadPath } from './read-path.ts';

export interface ConsumerTarget {
  readonly partition: PartitionInEpoch;
  readonly fetchOffset: number;
  /** The fetch waits for records from here on. Above `fetchOffset`, its result is only an empty batch. */
  waitOffset: number;
  /** The number of records in the last read, if `ConsumerReads` has counted them. */
  recordCount?: number | undefined;
}

interface SkippedBatches {
  readonly reads: number;
  /** An empty batch with the offsets and the leader epoch of the last one, without a checksum. */
  readonly last: Uint8Array;
}

/** For one partition of one fetch. The next fetch continues after them. */
const readsMax = 32;

const gzipOfNothing = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

const isResetBatch = (bytes: Uint8Array, at: number): boolean =>
  isControlBatch(bytes, at) && batchProducerId(bytes, at) === resetProducerId;

/** Counts the records without transaction markers. Undefined if a batch is empty or a reset marker. */
function countIfOrdinary(parts: readonly Uint8Array[]): number | undefined {
  let total = 0;
  for (const part of parts)
    for (let at = 0; at < part.length; at += batchBytes(part, at)) {
      const count = batchRecordsCount(part, at);
      if (count === 0) return undefined;
      if (!isControlBatch(part, at)) total += count;
      else if (isResetBatch(part, at)) return undefined;
    }
  return total;
}

/** kafka-go delivers markers as records. For it, the reset marker of a mirror counts as an empty batch. */
function withoutEmptyBatches(read: ReadResult, mayBeKafkaGo: boolean): ReadResult {
  const parts: Uint8Array[] = [];
  for (const part of read.parts) {
    let start = 0;
    for (let at = 0; at < part.length; at += batchBytes(part, at)) {
      if (batchRecordsCount(part, at) > 0 && !(mayBeKafkaGo && isResetBatch(part, at))) continue;
      if (at > start) parts.push(part.subarray(start, at));
      start = at + batchBytes(part, at);
    }
    if (start < part.length) parts.push(part.subarray(start));
  }
  return { ...read, parts, bytes: parts.reduce((sum, { length }) => sum + length, 0) };
}

function gapForLastBatch(part: Uint8Array): Uint8Array {
  let at = 0;
  while (at + batchBytes(part, at) < part.length) at += batchBytes(part, at);
  return gapBatch(batchBaseOffset(part, at), batchLastOffset(part, at) + 1, batchLeaderEpoch(part, at));
}

function withBatch(read: ReadResult, batch: Uint8Array, { partition }: ConsumerTarget): ReadResult {
  setBatchCrc(batch, 0, partition.stored.log.context.crc32c(batch, crcStart, batch.length));
  return { ...read, parts: [...read.parts, batch], bytes: read.bytes + batch.length };
}

/**
 * kafka-go asks for a compressed batch again and again if compaction has removed its last record. It leaves
 * that batch when any other one follows.
 */
function withEndOfBatch(read: ReadResult, target: ConsumerTarget): ReadResult {
  const batch = read.parts[0];
  if (batch === undefined || batchBaseOffset(batch, 0) >= target.fetchOffset) return read;
  if (batchBytes(batch, 0) < read.bytes || batchCodec(batch, 0) === compressionCodec.none) return read;
  if (batchRecordsCount(batch, 0) > batchLastOffsetDelta(batch, 0)) return read;
  const lastOffset = batchLastOffset(batch, 0);
  return withBatch(read, gapBatch(lastOffset, lastOffset + 1, batchLeaderEpoch(batch, 0)), target);
}

export class ConsumerReads {
  readonly #readPath: ReadPath;
  /** The client may be segmentio/kafka-go. The results are right for other clients too. */
  readonly #mayBeKafkaGo: boolean;
  readonly #emptyRanges = new EmptyRanges();

  constructor(readPath: ReadPath, { mayBeKafkaGo }: { readonly mayBeKafkaGo: boolean }) {
    this.#readPath = readPath;
    this.#mayBeKafkaGo = mayBeKafkaGo;
  }

  /** Like `ReadPath.poll`. During a download, the result has no records. */
  poll(target: ConsumerTarget, range: ReadRange, skipped?: SkippedBatches): ReadResult | Promise<ReadResult> {
    const { log } = target.partition.stored;
    const { truncations } = log;
    const read = this.#readPath.poll(log, range);
    if (!(read instanceof Promise))
      return this.#onRead(target, range, read === 'downloading' ? nothingRead : read, skipped);
    return read.then((result) => {
      if (log.truncations === truncations) return this.#onRead(target, range, result, skipped);
      releaseRead(result);
      return nothingRead;
    });
  }

  #onRead(
    target: ConsumerTarget,
    range: ReadRange,
    read: ReadResult,
    skipped: SkippedBatches | undefined,
  ): ReadResult | Promise<ReadResult> {
    if (read.bytes === 0) return skipped ? this.#withoutRecords(target, skipped.last, range.offset) : read;
    target.recordCount = read.inFile?.records ?? countIfOrdinary(read.parts);
    const shown = target.recordCount === undefined ? withoutEmptyBatches(read, this.#mayBeKafkaGo) : read;
    if (shown.bytes > 0) return this.#mayBeKafkaGo ? withEndOfBatch(shown, target) : shown;
    const last = gapForLastBatch(read.parts.at(-1)!);
    releaseRead(read);
    const { partition, fetchOffset } = target;
    const lastOffset = batchLastOffset(last, 0);
    // The last batch is read again, because a consumer at the end of the log needs it.
    this.#emptyRanges.add(partition, { from: fetchOffset, to: lastOffset });
    const knownEnd = this.#emptyRanges.skip(partition, fetchOffset);
    const offset = Math.max(lastOffset + 1, Math.min(knownEnd, range.limitOffset - 1));
    const reads = (skipped?.reads ?? 0) + 1;
    if (offset >= range.limitOffset || reads === readsMax || partition.stored.log.closed)
      return this.#withoutRecords(target, last, offset);
    return this.poll(target, { ...range, offset }, { reads, last });
  }

  /**
   * After a response with only a plain empty batch, kafka-go goes back to offset 1. After a compressed one, it
   * keeps its position and asks again. So its fetch must wait for records at `offset`.
   */
  #withoutRecords(target: ConsumerTarget, gap: Uint8Array, offset: number): ReadResult {
    // Retention may have deleted records before that batch meanwhile. The next fetch tells the consumer.
    if (target.fetchOffset < target.partition.stored.log.logStartOffset) return nothingRead;
    const none = { ...nothingRead, aborted: [] };
    if (!this.#mayBeKafkaGo) return withBatch(none, gap, target);
    target.waitOffset = offset;
    const header = { ...batchHeader(gap, 0), attributes: compressionCodec.gzip };
    return withBatch(none, buildBatch(header, Uint8Array.from(gzipOfNothing)), target);
  }
}
