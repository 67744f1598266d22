// Disk space that the metadata log reserves for a full disk. Without it, nobody could delete a topic to free space.

import { type Disk, isNoSpace } from '../../../common/port/disk.ts';

const fileName = 'reserve';

export class MetadataReserve {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #path: string;
  readonly #bytes: number;

  constructor(disk: Disk, folder: string, bytes: number) {
    this.#disk = disk;
    this.#folder = folder;
    this.#path = `${folder}/${fileName}`;
    this.#bytes = bytes;
  }

  /** Allocates the reserve if needed. A disk without room for it is no error. */
  async take(): Promise<void> {
    if (this.#bytes === 0 || this.#disk.exists(this.#path)) return;
    // A start may just have released it. The checkpoints then need that space, so that records can be deleted.
    if (this.#disk.space(this.#folder).freeBytes < 2 * this.#bytes) return;
    try {
      const file = await this.#disk.preallocate(this.#path, this.#bytes);
      file.close();
    } catch (error) {
      if (!isNoSpace(error)) throw error;
    }
  }

  /** Frees the reserve. Returns false when there was none. */
  giveUp(): boolean {
    return removeReserve(this.#disk, this.#folder);
  }
}

/** Removes the reserve of a log, which may be open. Returns false when there was none. */
export function removeReserve(disk: Disk, folder: string): boolean {
  const path = `${folder}/${fileName}`;
  if (!disk.exists(path)) return false;
  disk.remove(path);
  return true;
}
