// Files and folders that were renamed and will be deleted later, because a reader may still have them open.

import type { Disk } from '../../common/port/disk.ts';

interface ScheduledDeletion {
  readonly path: string;
  readonly isFolder: boolean;
  /** Wall clock, milliseconds. */
  readonly at: number;
}

export class ScheduledDeletions {
  readonly #disk: Disk;
  #waiting: ScheduledDeletion[] = [];

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  addFiles(paths: readonly string[], at: number): void {
    for (const path of paths) this.#waiting.push({ path, isFolder: false, at });
  }

  addFolders(paths: readonly string[], at: number): void {
    for (const path of paths) this.#waiting.push({ path, isFolder: true, at });
  }

  /** `moves` has the new paths of folders by their old ones. */
  onFoldersMoved(moves: ReadonlyMap<string, string>): void {
    this.#waiting = this.#waiting.map((deletion) => {
      const end = deletion.path.lastIndexOf('/');
      const folder = moves.get(deletion.path.slice(0, end));
      return folder === undefined ? deletion : { ...deletion, path: folder + deletion.path.slice(end) };
    });
  }

  /** Deletes what is due. Throws DiskError; the next start then deletes the rest. */
  run(now: number): void {
    const due = this.#waiting.filter(({ at }) => at <= now);
    if (due.length > 0) this.#waiting = this.#waiting.filter(({ at }) => at > now);
    for (const { path, isFolder } of due) {
      if (!this.#disk.exists(path)) continue;
      if (isFolder) this.#disk.removeDirectory(path);
      else this.#disk.remove(path);
    }
  }
}
