// Repeats a write of the write-ahead log that has found no space. That happens on a file system that copies
// on write, such as btrfs, although the file has its full size. The repeat writes all blocks of the group
// again, so it relies on nothing that the failed write has left. For the log, it is one slow write.

import { type DiskError, type DiskFile, isNoSpace } from '../../../common/port/disk.ts';

export class WalWrites {
  #mayWait: () => boolean;
  #resume: (() => void) | undefined;
  /** True from the first failure of a write until it succeeds. */
  isOutOfSpace = false;
  /** The listener must call `resume` now and then. */
  onNoSpace: (error: DiskError) => void = () => undefined;
  /** Called after each group that has become durable. */
  onWritten: () => void = () => undefined;

  constructor(mayWait: () => boolean) {
    this.#mayWait = mayWait;
  }

  /** Call it after the write has failed with `firstError`. Rejects with DiskError. */
  async repeat(file: DiskFile, bytes: Uint8Array, position: number, firstError: unknown): Promise<void> {
    let error = firstError;
    while (isNoSpace(error) && this.#mayWait()) {
      const isFirst = !this.isOutOfSpace;
      this.isOutOfSpace = true;
      const resumed = new Promise<void>((resolve) => (this.#resume = resolve));
      if (isFirst) this.onNoSpace(error);
      await resumed;
      try {
        await file.writeDurable(bytes, position);
        this.isOutOfSpace = false;
        return;
      } catch (nextError) {
        error = nextError;
      }
    }
    throw error;
  }

  /** Lets a waiting write try again. */
  resume(): void {
    this.#resume?.();
  }

  /** A waiting write tries once more. From now on, a write that finds no space fails the log. */
  stopWaiting(): void {
    this.#mayWait = () => false;
    this.resume();
  }
}
