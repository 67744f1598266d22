// The buffers of the write-ahead groups, kept for reuse: allocating a new one takes milliseconds. And a dropped one stays
// in memory until a full garbage collection, although no metric of V8 shows it.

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
  /** The buffers of groups with a batch above `groupBytes`. Such a group gets only the part that it asked for. */
  readonly #largeInUse = new WeakMap<WalGroup, Uint8Array>();
  /** The oldest comes first. */
  #largeFree: Uint8Array[] = [];
  #largeFreeBytes = 0;

  constructor(disk: Disk, groupBytes: number) {
    this.#disk = disk;
    this.#groupBytes = groupBytes;
  }

  /** Returns an empty group with room for `bytes`. */
  take(bytes: number): WalGroup {
    if (bytes > this.#groupBytes) return this.#takeLarge(bytes);
    const group = this.#free.pop() ?? new WalGroup(this.#disk.allocateAligned(this.#groupBytes));
    this.#unusedCount = Math.min(this.#unusedCount, this.#free.length);
    return group;
  }

  #takeLarge(bytes: number): WalGroup {
    const at = this.#largeFree.findIndex(({ length }) => length >= bytes);
    // A rounded size also fits the next batch, which is seldom equal.
    const size = Math.ceil(bytes / this.#groupBytes) * this.#groupBytes;
    const buffer = at < 0 ? this.#disk.allocateAligned(size) : this.#removeLarge(at);
    const group = new WalGroup(buffer.subarray(0, bytes));
    this.#largeInUse.set(group, buffer);
    return group;
  }

  #removeLarge(at: number): Uint8Array {
    const buffer = this.#largeFree.splice(at, 1)[0]!;
    this.#largeFreeBytes -= buffer.length;
    return buffer;
  }

  get freeBytes(): number {
    return this.#free.length * this.#groupBytes + this.#largeFreeBytes;
  }

  /** Drops the large buffers, and the groups that were not needed since the last call. Two stay: one to fill, and one for the disk. */
  trim(): void {
    this.#largeFree = [];
    this.#largeFreeBytes = 0;
    this.#free.splice(0, Math.min(this.#unusedCount, this.#free.length - 2));
    this.#unusedCount = this.#free.length;
  }

  giveBack(group: WalGroup): void {
    group.clear();
    const isFull = (this.#free.length + 1) * this.#groupBytes > bytesMax;
    if (group.capacity === this.#groupBytes && !isFull) this.#free.push(group);
    const large = this.#largeInUse.get(group);
    if (large !== undefined) {
      this.#largeInUse.delete(group);
      this.#largeFree.push(large);
      this.#largeFreeBytes += large.length;
    }
    while (this.#largeFreeBytes > 0 && this.freeBytes > bytesMax) this.#removeLarge(0);
  }
}
