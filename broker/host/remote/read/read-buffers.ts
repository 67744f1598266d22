// The memory of all readers of the bucket. Responses get copies, so a client that does not read its response holds none of it.

import type { Chunk, ChunkPool } from '../../../../common/base/chunk.ts';
import type { Clock } from '../../../../common/port/clock.ts';

/** A downloaded range of an object. */
export interface ReadBuffer {
  readonly chunk: Chunk;
  usedAt: number;
  /** A reader has read it to its end. */
  isFinished: boolean;
  readonly onEvicted: () => void;
}

/** A range that nobody has used for this time makes room for a reader that waits. */
const abandonedMs = 2_000;
const idleMs = 30_000;
/** Reads in advance leave the rest to readers that wait. */
const aheadShare = 0.75;

export class ReadBuffers {
  /** Includes running downloads. */
  bytes = 0;
  /** Number of running and queued downloads. */
  loads = 0;
  /** Number of logs that have ranges. They share the memory. */
  logs = 0;
  readonly bytesMax: number;
  readonly pool: ChunkPool;
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** The one that was used longest ago is first. */
  readonly #buffers = new Set<ReadBuffer>();

  constructor(pool: ChunkPool, clock: Pick<Clock, 'monotonic'>, bytesMax: number) {
    this.pool = pool;
    this.#clock = clock;
    this.bytesMax = bytesMax;
  }

  /** Undefined if there is no room now. The caller passes the chunk to `use` or `free`. */
  take(bytes: number, isAhead: boolean): Chunk | undefined {
    const size = this.pool.sizeFor(bytes);
    const fits = (): boolean =>
      this.bytes === 0 || this.bytes + size <= this.bytesMax * (isAhead ? aheadShare : 1);
    for (const buffer of this.#buffers) if (!fits() && buffer.isFinished) this.evict(buffer);
    const abandonedAt = isAhead ? -Infinity : this.#clock.monotonic() - abandonedMs;
    for (const buffer of this.#buffers) if (!fits() && buffer.usedAt <= abandonedAt) this.evict(buffer);
    if (!fits()) return undefined;
    this.bytes += size;
    return this.pool.take(bytes);
  }

  free(chunk: Chunk): void {
    this.bytes -= chunk.bytes.length;
    chunk.release();
  }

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
