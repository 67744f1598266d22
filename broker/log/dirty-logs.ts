// The logs that have batches in memory which are not written yet, in the order of their first batch.

import type { StoredPartition } from './stored-partition.ts';

export class DirtyLogs {
  #logs: StoredPartition[] = [];

  get size(): number {
    return this.#logs.length;
  }

  add(stored: StoredPartition): void {
    if (stored.dirty) return;
    stored.dirty = true;
    this.#logs.push(stored);
  }

  remove(stored: StoredPartition): void {
    this.#logs = this.#logs.filter((other) => other !== stored);
  }

  /** Removes and returns all logs that have a folder, and the first `newFoldersMax` others. The caller resets their `dirty`. */
  take(newFoldersMax: number): readonly StoredPartition[] {
    const logs = this.#logs;
    this.#logs = [];
    if (logs.length <= newFoldersMax) return logs;
    const taken: StoredPartition[] = [];
    let newFolders = 0;
    for (const stored of logs)
      (stored.log.hasFolder || newFolders++ < newFoldersMax ? taken : this.#logs).push(stored);
    return taken;
  }
}
