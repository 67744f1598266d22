// Writes one block durably, so that an idle disk has a fresh measurement. The first probe creates the file.
// Nothing reads it.

import { type Disk, DiskError } from '../../../common/port/disk.ts';
import type { DiskWatch } from './disk-watch.ts';

const fileName = '.probe';
const probeBytes = 4096;
/** A sync that ended within this time is evidence enough. */
const freshMs = 200;

export class DiskProbe {
  readonly #disk: Disk;
  readonly #watch: DiskWatch;
  readonly #path: string;
  #block: Uint8Array | undefined;
  #isRunning = false;

  /** `disk` must report its calls to `watch`. */
  constructor(disk: Disk, watch: DiskWatch, directory: string) {
    this.#disk = disk;
    this.#watch = watch;
    this.#path = `${directory}/${fileName}`;
  }

  async run(): Promise<void> {
    if (this.#isRunning || this.#watch.isOverdue || this.#watch.report().idleMs < freshMs) return;
    const disk = this.#disk;
    this.#isRunning = true;
    try {
      const file =
        this.#block === undefined
          ? await disk.preallocate(this.#path, probeBytes)
          : disk.open(this.#path, 'create-durable');
      this.#block ??= disk.allocateAligned(probeBytes);
      await file.writeDurable(this.#block, 0).finally(() => file.close());
    } catch (error) {
      // A disk that is full or has failed gives no evidence of health. Its own writes report the error.
      if (!(error instanceof DiskError)) throw error;
      this.#block = undefined;
    }
    this.#isRunning = false;
  }
}
