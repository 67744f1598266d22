// Accounts for the memory of all readers of the bucket, and evicts downloaded ranges when it is short. A response gets
// a copy of its batches, and these copies have a limit of their own. So a client that does not read its response holds
// no downloaded range. It can only make the responses of other clients smaller.

import { Chunk, type ChunkPool } from '../../../../common/base/chunk.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { Budget } from '../../../budget/budget.ts';
import type { Budgets } from '../../../budget/budgets.ts';
import { type BucketLimits, bucketLimitsWithin } from '../../../limits.ts';

/** A downloaded range of an object. */
export interface ReadBuffer {
  /** The pooled buffer that holds the downloaded bytes. */
  readonly chunk: Chunk;
  usedAt: number;
  /** True once a reader has read the range to its end. Such ranges are evicted first. */
  isFinished: boolean;
  readonly onEvicted: () => void;
}

/** A range that nobody has used for this time makes room for a reader that waits. */
const abandonedMs = 2_000;
const idleMs = 30_000;
/** Read-ahead may fill only this share of the memory. The rest is for downloads that a reader waits for. */
const aheadShare = 0.75;

export class ReadBuffers {
  /** The memory of the copies that responses still hold. */
  responseBytes = 0;
  /** Number of running and queued downloads. */
  loads = 0;
  /** Number of logs that have ranges. They share the memory. */
  logs = 0;
  readonly pool: ChunkPool;
  readonly #budget: Budget;
  #limits!: BucketLimits;
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** The downloaded ranges, least recently used first. */
  readonly #buffers = new Set<ReadBuffer>();

  constructor(pool: ChunkPool, clock: Pick<Clock, 'monotonic'>, budgets: Budgets) {
    this.pool = pool;
    this.#clock = clock;
    budgets.follow((table) => void (this.#limits = bucketLimitsWithin(table)));
    this.#budget = budgets.downloads;
  }

  /** The memory of all ranges, including those whose download is running. */
  get bytes(): number {
    return this.#budget.used;
  }

  get bytesMax(): number {
    return this.#budget.limit;
  }

  /** The bytes that a response may take now. A response that has no records yet always gets some. */
  responseRoom(isEmpty: boolean): number {
    const { responseBytesMax, smallResponseBytes } = this.#limits;
    const free = responseBytesMax - this.responseBytes;
    // The size of a chunk is a power of two.
    const room = free < smallResponseBytes ? 0 : 2 ** Math.floor(Math.log2(free));
    return isEmpty ? Math.max(room, smallResponseBytes) : room;
  }

  /** The copy counts until its chunk is released. */
  copyForResponse(batches: Uint8Array): Chunk {
    const pooled = this.pool.take(batches.length);
    pooled.bytes.set(batches);
    this.responseBytes += pooled.bytes.length;
    return new Chunk(pooled.bytes, () => {
      this.responseBytes -= pooled.bytes.length;
      pooled.release();
    });
  }

  /**
   * Allocates memory for a download, and evicts finished or abandoned ranges if necessary. Returns undefined if there
   * is no room now. The caller must pass the chunk to `use` or `free`. `isAhead` marks a read-ahead, for which nobody
   * waits yet, so it evicts only finished ranges.
   */
  take(bytes: number, isAhead: boolean): Chunk | undefined {
    const size = this.pool.sizeFor(bytes);
    const fits = (): boolean =>
      this.bytes === 0 || this.bytes + size <= this.bytesMax * (isAhead ? aheadShare : 1);
    for (const buffer of this.#buffers) if (!fits() && buffer.isFinished) this.evict(buffer);
    const abandonedAt = isAhead ? -Infinity : this.#clock.monotonic() - abandonedMs;
    for (const buffer of this.#buffers) if (!fits() && buffer.usedAt <= abandonedAt) this.evict(buffer);
    if (!fits()) return undefined;
    this.#budget.charge(size);
    return this.pool.take(bytes);
  }

  free(chunk: Chunk): void {
    this.#budget.release(chunk.bytes.length);
    chunk.release();
  }

  /** Adds a range to the cache, or marks it as the most recently used one. */
  use(buffer: ReadBuffer): void {
    buffer.usedAt = this.#clock.monotonic();
    this.#buffers.delete(buffer);
    this.#buffers.add(buffer);
  }

  evict(buffer: ReadBuffer): void {
    this.#buffers.delete(buffer);
    this.free(buffer.chunk);
    buffer.onEvicted();
  }

  evictIdle(): void {
    const idleAt = this.#clock.monotonic() - idleMs;
    for (const buffer of this.#buffers) if (buffer.usedAt <= idleAt) this.evict(buffer);
  }
}
