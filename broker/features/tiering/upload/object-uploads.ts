// Reads the next object of a log from its segments, and puts it into the bucket. An upload counts only when it is verified: the server has
// checked its checksum, or it was read back. All uploads share a limit of memory and a rate, and give way to producers.
//
// See `docs/internals/formats.md#the-bucket`.

import type { Offset } from '../../../../common/base/brand.ts';
import { type Chunk, type ChunkPool, releaseChunks } from '../../../../common/base/chunk.ts';
import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { decodeTrailer, encodeTrailer, type OpenTransaction } from '../../bucket/rules/object-format.ts';
import { objectKey, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { hasTransactionalBatch, openAfter } from '../../bucket/rules/open-transactions.ts';
import { BudgetQueue } from '../../../budget/budget-queue.ts';
import { type BucketLimits, bucketLimitsWithin } from '../../../limits.ts';
import type { LogStore } from '../../../log/log-store.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { abortedBetween } from '../../../log/read/aborted-lookup.ts';
import { readInBackground } from '../../../log/read/admitted-reads.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { CatchUpPace } from '../../../host/replication/follower/catch-up-pace.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { BucketCheck } from '../../bucket/bucket-check.ts';
import { downloadIntact } from '../../bucket/intact-download.ts';
import type { TransferRate } from '../transfer-rate.ts';
import { ObjectDraft } from '../rules/object-draft.ts';
import { uploadBlockBytes, uploadReservation } from '../rules/upload-memory.ts';
import { resetProducerId } from '../../../core/partition/producer-id-ranges.ts';

export interface ObjectUploadsOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'crc32c' | 'budgets'>;
  readonly calls: BucketCalls;
  /**
   * `check.checksChecksums` is true if the server rejects a put with a wrong checksum. Otherwise uploads are read back.
   */
  readonly check: BucketCheck;
  readonly rate: TransferRate;
  readonly pool: ChunkPool;
  readonly store: LogStore;
}

/** `open` is missing in an object that was only listed. */
export type UploadedObject = RemoteObject & { readonly open?: readonly OpenTransaction[] };

export interface UploadOrder {
  readonly log: PartitionLog;
  readonly prefix: string;
  readonly from: number;
  /** At most the last stable offset. The object may end earlier. */
  readonly end: number;
  /** The estimated size of the records from `from` to `end`. */
  readonly bytes: number;
  /** The newest object of the log. If it ends at `from`, its open transactions may stay open in the next one. */
  readonly previous: UploadedObject | undefined;
  /** Returning false cancels the upload. */
  readonly isWanted: () => boolean;
}

const readBackBytes = 8 << 20;
/**
 * After this many failed puts, an upload gives its memory to the next partition. Its own partition must queue again.
 */
const attempts = 4;

export class ObjectUploads {
  readonly limits: BucketLimits;
  readonly #options: ObjectUploadsOptions;
  /** Slows uploads beside producers. If they write 1 MiB or more while an upload reads 10 MiB, it pauses for up to four fifths of the time. */
  readonly #pace: CatchUpPace;
  readonly #memory: BudgetQueue;

  constructor(options: ObjectUploadsOptions) {
    this.#options = options;
    this.limits = bucketLimitsWithin(options.ports.budgets.table);
    this.#memory = new BudgetQueue(options.ports.budgets.uploads);
    this.#pace = new CatchUpPace(options.ports.clock, { producedWeight: 40, pauseFactorMax: 4 });
  }

  /**
   * Resolves to undefined if nothing was uploaded, because the log has changed or the upload is no longer wanted.
   * Rejects with ObjectStoreError, DiskError and CorruptLogError.
   */
  async upload(order: UploadOrder): Promise<UploadedObject | undefined> {
    const { limit } = this.#options.ports.budgets.uploads;
    const bytes = uploadReservation(order.bytes, this.limits.objectBytesMax, limit);
    await new Promise<void>((admit) => this.#memory.reserve(bytes, admit));
    const { log, from } = order;
    const draft = new ObjectDraft(from, log.epochs.epochFor(from as Offset), this.#options.ports.crc32c);
    const held: Chunk[] = [];
    try {
      return (await this.#read(order, draft, held, bytes)) ? await this.#put(order, draft) : undefined;
    } finally {
      releaseChunks(held);
      this.#memory.release(bytes);
    }
  }

  /**
   * Reads blocks into `draft` until the end of the order, the end of the leader epoch, or `memoryMax`. Resolves to
   * false if there is nothing to upload. `held` gets the pooled buffers of the blocks.
   */
  async #read(
    { log, from, end, isWanted }: UploadOrder,
    draft: ObjectDraft,
    held: Chunk[],
    memoryMax: number,
  ): Promise<boolean> {
    const { ports, pool, store, rate } = this.#options;
    const { crc32c, clock } = ports;
    const epochEnd = log.epochs.starts.find(({ startOffset }) => startOffset > from)?.startOffset ?? Infinity;
    const limitOffset = Math.min(end, epochEnd);
    // Retention may delete the first segments during the upload. A read would silently skip them, so the upload ends.
    const isValid = (): boolean => isWanted() && !log.closed && log.localStartOffset <= from;
    let memory = 0;
    while (draft.endOffset < limitOffset && memory < memoryMax && isValid()) {
      const beganAt = clock.monotonic();
      const producedBefore = store.durableBytes;
      const range = { offset: draft.endOffset, limitOffset, maxBytes: uploadBlockBytes, minOneBatch: true };
      const { parts, chunks } = await readInBackground(log, range, { pool, crc32c });
      held.push(...chunks);
      // Compaction has removed the last records of the epoch.
      if (parts.length === 0 && limitOffset === epochEnd) draft.extendTo(epochEnd);
      if (parts.length === 0) break;
      const bytes = draft.add(parts[0]!);
      if (bytes === 0) break;
      memory += chunks[0]!.bytes.length;
      await this.#giveWay(bytes, store.durableBytes - producedBefore, clock.monotonic() - beganAt);
      await rate.take(bytes);
    }
    return draft.endOffset > from && isValid();
  }

  /** Pauses beside busy producers, but never so long that the uploads fall behind them. */
  async #giveWay(bytes: number, producedBytes: number, tookMs: number): Promise<void> {
    if (producedBytes === 0) return;
    this.#pace.onProduced(producedBytes);
    // With a pause of at most `spareMs`, the upload still reads twice as fast as the producers write.
    const spareMs = tookMs * (bytes / (2 * producedBytes) - 1);
    const pauseMs = Math.min(this.#pace.pauseAfter(bytes, tookMs), spareMs);
    if (pauseMs >= 1) await this.#options.calls.pause(pauseMs);
  }

  /** Returns the transactions that are open at `from`. A new leader reads them from the last trailer of the former one. */
  async #openAtStart({ log, from, previous }: UploadOrder): Promise<readonly OpenTransaction[]> {
    const { ports, calls } = this.#options;
    if (previous?.endOffset !== from) return [];
    if (previous.open !== undefined) return previous.open;
    // Only a marker gives a producer a coordinator epoch, and each such transaction has its marker in this log.
    const producers = log.producers.entries().filter(({ producerId }) => producerId !== resetProducerId);
    if (!producers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)) return [];
    const bytes = new Uint8Array(previous.trailerBytes);
    const open = await downloadIntact<readonly OpenTransaction[]>(previous.key, async () => {
      try {
        await calls.get(previous.key, previous.dataBytes, bytes);
      } catch (error) {
        // Retention may have deleted the object. Uploads must go on without it.
        if (error instanceof ObjectStoreError && (error.code === 'not-found' || error.code === 'short'))
          return { kind: 'done', value: [] };
        throw error;
      }
      const trailer = decodeTrailer(bytes, previous, ports.crc32c);
      if (trailer !== undefined) return { kind: 'done', value: trailer.open };
      return { kind: 'wrong-bytes', checksum: ports.crc32c(bytes, 0, bytes.length) };
    });
    return open ?? [];
  }

  async #put(order: UploadOrder, draft: ObjectDraft): Promise<UploadedObject | undefined> {
    const { log, prefix, from, isWanted } = order;
    const { ports, calls, check } = this.#options;
    const { blocks, endOffset, identity } = draft;
    const epochs = log.epochs.starts.filter(({ startOffset }) => startOffset < endOffset);
    const aborted = await abortedBetween(log, from, endOffset);
    // A removed segment has lost its aborted transactions.
    if (log.closed || log.localStartOffset > from) return undefined;
    const open = openAfter(await this.#openAtStart(order), draft.parts);
    const hasTransactions = draft.parts.some(hasTransactionalBatch);
    const trailer = encodeTrailer(identity, { blocks, epochs, aborted, open, hasTransactions }, ports.crc32c);
    const facts = draft.factsWith(trailer);
    let uploadTime = -1;
    return calls.retry(attempts, async () => {
      if (!isWanted()) return undefined;
      // A put with wrong bytes must not replace a verified object. So each attempt gets a new key, unless the server
      // verifies checksums.
      if (uploadTime < 0 || check.checksChecksums !== true)
        uploadTime = Math.max(uploadTime + 1, Math.floor(ports.clock.wall()));
      const object = { ...facts, uploadTime, key: objectKey(prefix, { ...facts, uploadTime }) };
      await calls.put(object.key, [...draft.parts, trailer], object.crc);
      if (check.checksChecksums === true || (await this.isIntact(object))) return { ...object, open };
      throw new ObjectStoreError('checksum', 'the bucket has stored other bytes than it has got');
    });
  }

  /** Reads an object back, and resolves to true if it has the checksum in its key. Rejects with ObjectStoreError. */
  async isIntact(object: RemoteObject): Promise<boolean> {
    return (await this.checksumOf(object)) === object.crc;
  }

  /** Reads an object back, and resolves to the checksum of the bytes that have arrived. Rejects with ObjectStoreError. */
  async checksumOf({ key, dataBytes, trailerBytes }: RemoteObject): Promise<number> {
    const { ports, calls, pool } = this.#options;
    const total = dataBytes + trailerBytes;
    const chunk = pool.take(Math.min(total, readBackBytes));
    try {
      let found = 0;
      for (let at = 0; at < total; at += readBackBytes) {
        const length = Math.min(readBackBytes, total - at);
        await calls.get(key, at, chunk.bytes.subarray(0, length));
        found = joinCrc32c(found, ports.crc32c(chunk.bytes, 0, length), length);
      }
      return found;
    } finally {
      chunk.release();
    }
  }
}
