// Disk space that the metadata log reserves for a full disk. Without it, nobody could delete a topic to free space.

import { type Disk, isNoSpace } from '../../../common/port/disk.ts';

const fileName = 'reserve';

export class MetadataReserve {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #bytes: number;
  #held = false;

  constructor(disk: Disk, folder: string, bytes: number) {
    this.#disk = disk;
    this.#path = `${folder}/${fileName}`;
    this.#bytes = bytes;
  }

  /** Allocates the reserve if needed. A disk without room for it is no error. */
  async take(): Promise<void> {
    if (this.#held || this.#bytes === 0) return;
    try {
      const file = await this.#disk.preallocate(this.#path, this.#bytes);
      file.close();
      this.#held = true;
    } catch (error) {
      if (!isNoSpace(error)) throw error;
    }
  }

  /** Frees the reserve. Returns false when there was none. */
  giveUp(): boolean {
    if (!this.#held) return false;
    this.#held = false;
    this.#disk.remove(this.#path);
    return true;
  }
}

/** Removes the reserve of a log that is not open. Returns false when there was none. */
export function removeReserve(disk: Disk, folder: string): boolean {
  const path = `${folder}/${fileName}`;
  if (!disk.exists(path)) return false;
  disk.remove(path);
  return true;
}
