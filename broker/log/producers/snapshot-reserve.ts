// Disk space for producer snapshots on a full disk. A segment may go only after a snapshot, and nothing else may be able to free space.

import { type Disk, isNoSpace } from '../../../common/port/disk.ts';
import type { SegmentContext } from '../segment/segment.ts';

const fileName = 'caudal-snapshot-reserve';

export class SnapshotReserve {
  readonly #disk: Disk;
  readonly #directory: string;
  #wantedBytes = 0;

  constructor({ disk, directory }: Pick<SegmentContext, 'disk' | 'directory'>) {
    this.#disk = disk;
    this.#directory = directory;
  }

  want(bytes: number): void {
    this.#wantedBytes = Math.max(this.#wantedBytes, 2 ** Math.ceil(Math.log2(bytes)));
  }

  /** Does nothing on a disk that is nearly full. Rejects with DiskError. */
  async take(): Promise<void> {
    const bytes = this.#wantedBytes;
    const path = `${this.#directory}/${fileName}`;
    if (bytes === 0 || (this.#disk.exists(path) && this.#disk.stat(path).size >= bytes)) return;
    if (this.#disk.space(this.#directory).freeBytes < 4 * bytes) return;
    try {
      (await this.#disk.preallocate(`${path}.tmp`, bytes)).close();
      this.#disk.rename(`${path}.tmp`, path);
      await this.#disk.syncDirectory(this.#directory);
    } catch (error) {
      if (!isNoSpace(error)) throw error;
    }
  }
}

/** Repeats `write` without the reserve if the disk is full. `directory` is that of a partition. */
export async function withReserve(
  { disk, directory }: SegmentContext,
  write: () => Promise<void>,
): Promise<void> {
  try {
    await write();
  } catch (error) {
    const path = `${directory.slice(0, directory.lastIndexOf('/'))}/${fileName}`;
    if (!isNoSpace(error) || !disk.exists(path)) throw error;
    disk.remove(path);
    await write();
  }
}
