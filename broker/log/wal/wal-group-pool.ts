// The buffers of the write-ahead groups, kept for reuse: allocating a new one takes milliseconds.

import type { Disk } from '../../../common/port/disk.ts';
import { WalGroup } from './wal-group.ts';

/** Maximum size of the kept buffers. */
const bytesMax = 32 << 20;

export class WalGroupPool {
  readonly #disk: Disk;
  readonly #groupBytes: number;
  readonly #free: WalGroup[] = [];
  /** The lowest number of free groups since the last `trim`. */
  #unusedCount = 0;

  constructor(disk: Disk, groupBytes: number) {
    this.#disk = disk;
    this.#groupBytes = groupBytes;
  }

  /** Returns an empty group with room for `bytes`. */
  take(bytes: number): WalGroup {
    if (bytes > this.#groupBytes) return new WalGroup(this.#disk.allocateAligned(bytes));
    const group = this.#free.pop() ?? new WalGroup(this.#disk.allocateAligned(this.#groupBytes));
    this.#unusedCount = Math.min(this.#unusedCount, this.#free.length);
    return group;
  }

  get freeBytes(): number {
    return this.#free.length * this.#groupBytes;
  }

  /** Drops the groups that were not needed since the last call. Two stay: one to fill, and one for the disk. */
  trim(): void {
    this.#free.splice(0, Math.min(this.#unusedCount, this.#free.length - 2));
    this.#unusedCount = this.#free.length;
  }

  giveBack(group: WalGroup): void {
    group.clear();
    const isFull = (this.#free.length + 1) * this.#groupBytes > bytesMax;
    if (group.capacity === this.#groupBytes && !isFull) this.#free.push(group);
  }
}
