// Pooled memory with reference counts. `take` returns a chunk with one reference. Code that keeps the bytes after the call that
// passed them must add a reference. The last release returns the memory to the pool.
//
// New memory is expensive: a fresh page costs ten times a used one. So the pool keeps free chunks up to its limit, until
// `trim` finds that they were not needed. A full pool drops the chunks that have been free for the longest time. Otherwise the sizes of an
// earlier load would stay, and each request of a new load would need new memory. But one chunk displaces at most half of the pool: a larger
// one stays only if there is room.

import { assert } from './assert.ts';

export class Chunk {
  readonly bytes: Uint8Array;
  /** Bytes in use from the front, for owners that append. */
  used = 0;
  /** Only for the pool: the number of chunks that it had got back before this one. */
  freedAt = 0;
  #references = 1;
  readonly #onFree: (chunk: Chunk) => void;

  constructor(bytes: Uint8Array, onFree: (chunk: Chunk) => void) {
    this.bytes = bytes;
    this.#onFree = onFree;
  }

  retain(): void {
    assert(this.#references > 0, 'a freed chunk was retained');
    this.#references++;
  }

  release(): void {
    assert(this.#references > 0, 'a chunk was released twice');
    if (--this.#references === 0) this.#onFree(this);
  }

  /** Only the pool may call this. */
  revive(): void {
    assert(this.#references === 0, 'a chunk in use was taken');
    this.#references = 1;
    this.used = 0;
  }
}

/** Releases one reference of each chunk. The caller of a read does this when it no longer needs the bytes. */
export function releaseChunks(chunks: readonly Chunk[]): void {
  for (const chunk of chunks) chunk.release();
}

export interface ChunkPoolOptions {
  /** Size of the smallest chunk. All sizes are this times a power of two. */
  readonly chunkBytesMin: number;
  /** Maximum amount of free memory that the pool keeps. */
  readonly freeBytesMax: number;
}

export class ChunkPool {
  readonly #options: ChunkPoolOptions;
  /** By size. The chunk that has been free for the longest time comes first. */
  readonly #free = new Map<number, Chunk[]>();
  #freedCount = 0;
  /** `#freedCount` at the last `trim`. */
  #trimmedAt = 0;
  #freeBytes = 0;
  #usedBytes = 0;

  constructor(options: ChunkPoolOptions) {
    this.#options = options;
  }

  /** Total size of the chunks in use. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  get freeBytes(): number {
    return this.#freeBytes;
  }

  /** Size of the chunk that `take(bytes)` returns. */
  sizeFor(bytes: number): number {
    let size = this.#options.chunkBytesMin;
    while (size < bytes) size *= 2;
    return size;
  }

  /** Returns a chunk of at least `bytes`. Its content is undefined. */
  take(bytes: number): Chunk {
    const size = this.sizeFor(bytes);
    this.#usedBytes += size;
    const chunk = this.#free.get(size)?.pop();
    if (chunk === undefined) return new Chunk(new Uint8Array(size), (freed) => this.#give(freed));
    this.#freeBytes -= size;
    chunk.revive();
    return chunk;
  }

  /** Drops the chunks that have been free since the last call. */
  trim(): void {
    for (const [size, free] of this.#free) {
      const needed = free.filter(({ freedAt }) => freedAt >= this.#trimmedAt);
      this.#freeBytes -= (free.length - needed.length) * size;
      this.#free.set(size, needed);
    }
    this.#trimmedAt = this.#freedCount;
  }

  #give(chunk: Chunk): void {
    const size = chunk.bytes.length;
    this.#usedBytes -= size;
    const { freeBytesMax } = this.#options;
    if (2 * size > freeBytesMax && this.#freeBytes + size > freeBytesMax) return;
    while (this.#freeBytes + size > freeBytesMax) this.#dropOldest();
    this.#freeBytes += size;
    chunk.freedAt = this.#freedCount++;
    const free = this.#free.get(size);
    if (free === undefined) this.#free.set(size, [chunk]);
    else free.push(chunk);
  }

  #dropOldest(): void {
    let oldest: Chunk[] = [];
    for (const free of this.#free.values())
      if ((free[0]?.freedAt ?? Infinity) < (oldest[0]?.freedAt ?? Infinity)) oldest = free;
    this.#freeBytes -= oldest.shift()!.bytes.length;
  }
}
