// Keeps appends out of the last bytes of a disk (`DiskSpace.marginBytes`). A start, a checkpoint and the
// metadata log need them. On btrfs, so does each entry of the write-ahead log, also that of a deletion.

import type { Clock } from '../../common/port/clock.ts';
import { type Disk, DiskError } from '../../common/port/disk.ts';

export interface MarginContext {
  readonly disk: Disk;
  readonly directory: string;
  readonly clock: Clock;
}

/** Compaction and other programs take space too, so a measurement gets old. */
const measurementMs = 1_000;
/** The smallest append may take a block. */
const blockBytes = 4096;

export class SpaceMargin {
  readonly #context: MarginContext;
  /** Appends may take so many bytes before the next measurement. */
  #allowedBytes = 0;
  #measuredAt = 0;
  /** For the metric of disk errors, because a refused append makes no call that fails. */
  onRefusal: () => void = () => undefined;

  constructor(context: MarginContext) {
    this.#context = context;
  }

  /** Returns false if an append of `bytes` would reach into the margin. */
  admits(bytes: number): boolean {
    const now = this.#context.clock.monotonic();
    this.#allowedBytes -= bytes + blockBytes;
    if (this.#allowedBytes > 0 && now - this.#measuredAt < measurementMs) return true;
    this.#measuredAt = now;
    // The write-ahead log and the indexes may need more than the records themselves.
    this.#allowedBytes = (this.usableBytes() - bytes) / 4;
    if (this.#allowedBytes >= 0) return true;
    this.onRefusal();
    return false;
  }

  /** Makes the next append measure again. */
  invalidate(): void {
    this.#allowedBytes = 0;
  }

  /** The free bytes above the margin. Infinity if they are unknown: the write then finds a full disk. */
  usableBytes(): number {
    try {
      const { freeBytes, marginBytes = 0 } = this.#context.disk.space(this.#context.directory);
      return marginBytes === 0 ? Infinity : freeBytes - marginBytes;
    } catch (error) {
      if (error instanceof DiskError) return Infinity;
      throw error;
    }
  }
}
