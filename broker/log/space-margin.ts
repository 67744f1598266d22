// Keeps records out of the last bytes of a disk (`DiskSpace.marginBytes`). A start, a checkpoint and the
// metadata log need them. On btrfs, so does each entry of the write-ahead log, also that of a deletion.
//
// Markers may use the margin: a mirrored topic can be deleted only after its reset marker.

import type { Clock } from '../../common/port/clock.ts';
import { type Disk, DiskError } from '../../common/port/disk.ts';
import { batchBytes, isControlBatch } from '../../common/protocol/record-batch.ts';
import type { PendingBatches } from './pending-batches.ts';

export interface MarginContext {
  readonly disk: Disk;
  readonly directory: string;
  readonly clock: Clock;
}

/** Compaction and other programs take space too, so a measurement gets old. */
const measurementMs = 1_000;
/** The smallest append may take a block. */
const blockBytes = 4096;

/** Nothing delays a deletion on a disk with less free space. */
export const freeShareMin = 0.1;

export function isNearlyFull(store: { readonly state: string; readonly context: MarginContext }): boolean {
  if (store.state === 'full') return true;
  try {
    const { freeBytes, totalBytes } = store.context.disk.space(store.context.directory);
    return freeBytes < freeShareMin * totalBytes;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return false;
  }
}

function hasOnlyMarkers(run: Uint8Array): boolean {
  for (let at = 0; at < run.length; at += batchBytes(run, at)) if (!isControlBatch(run, at)) return false;
  return true;
}

export class SpaceMargin {
  readonly #context: MarginContext;
  /** Appends may take so many bytes before the next measurement. */
  #allowedBytes = 0;
  #measuredAt = 0;
  /** The size of the checkpoint file. The margin grows with it, because its successor is written beside it. */
  checkpointBytes = 0;
  /** For the metric of disk errors, because a refused append makes no call that fails. */
  onRefusal: () => void = () => undefined;

  constructor(context: MarginContext) {
    this.#context = context;
  }

  /** Returns false if the pending records of a log would reach into the margin. */
  admits(pending: Pick<PendingBatches, 'bytes' | 'runs'>): boolean {
    const { bytes } = pending;
    const now = this.#context.clock.monotonic();
    this.#allowedBytes -= bytes + blockBytes;
    if (this.#allowedBytes > 0 && now - this.#measuredAt < measurementMs) return true;
    this.#measuredAt = now;
    // The write-ahead log and the indexes may need more than the records themselves.
    this.#allowedBytes = (this.usableBytes() - bytes) / 4;
    if (this.#allowedBytes >= 0 || pending.runs().every(hasOnlyMarkers)) return true;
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
      return marginBytes === 0 ? Infinity : freeBytes - marginBytes - 2 * this.checkpointBytes;
    } catch (error) {
      if (error instanceof DiskError) return Infinity;
      throw error;
    }
  }
}
