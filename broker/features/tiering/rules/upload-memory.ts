// Shares the memory for uploads among all partitions. An upload reserves its part before it reads. Uploads are admitted in the order of
// their arrival, so small ones cannot starve a large one.

import type { BucketLimits } from '../../../limits.ts';

type UploadLimits = Pick<BucketLimits, 'objectBytesMax' | 'uploadBytesMax'>;

/** An upload reads its log in pieces of this size. */
export const uploadBlockBytes: number = 1 << 20;
/** Each upload reserves at least this fraction of the memory for uploads, so at most this many run at once. */
const uploadsMax = 16;

export class UploadMemory {
  readonly #limits: UploadLimits;
  /** The uploads that wait for memory, in the order of their arrival. */
  readonly #waiting: { readonly bytes: number; readonly admit: () => void }[] = [];
  #freeBytes: number;

  constructor(limits: UploadLimits) {
    this.#limits = limits;
    this.#freeBytes = limits.uploadBytesMax;
  }

  /** The reservation is twice the size of the records, because the pooled buffer of a block may be half empty. */
  reservationFor(recordBytes: number): number {
    const { objectBytesMax, uploadBytesMax } = this.#limits;
    return Math.min(
      objectBytesMax,
      Math.max(uploadBytesMax / uploadsMax, 2 * (recordBytes + uploadBlockBytes)),
    );
  }

  /** Calls `admit` when the bytes are reserved, which may be at once. */
  reserve(bytes: number, admit: () => void): void {
    this.#waiting.push({ bytes, admit });
    this.#admit();
  }

  release(bytes: number): void {
    this.#freeBytes += bytes;
    this.#admit();
  }

  #admit(): void {
    while ((this.#waiting[0]?.bytes ?? Infinity) <= this.#freeBytes) {
      const { bytes, admit } = this.#waiting.shift()!;
      this.#freeBytes -= bytes;
      admit();
    }
  }
}
