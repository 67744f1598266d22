// Keeps a log from taking new batches until its last rollback is durable.
//
// Example: a full disk refuses batch A at offset 7, but A has reached the device. The leader gives offset 7 to batch B, and its
// followers copy B. After a power cut, the leader has A again. Both have the same leader epoch, so no replica would notice.

import { DiskError, isOutOfFiles } from '../../common/port/disk.ts';
import type { DiskHealth } from './disk-health.ts';
import type { StoredPartition } from './stored-partition.ts';
import type { WriteAheadLog } from './wal/write-ahead-log.ts';

export class Rollbacks {
  readonly #wal: WriteAheadLog;
  readonly #health: DiskHealth;
  /** `failed`: the disk had no space or no descriptor to shorten the file. The next write tries again. */
  readonly #states = new WeakMap<StoredPartition, 'syncing' | 'failed'>();

  constructor(wal: WriteAheadLog, health: DiskHealth) {
    this.#wal = wal;
    this.#health = health;
  }

  admitsWrite(stored: StoredPartition): boolean {
    if (this.#states.get(stored) === 'failed') this.syncSegment(stored);
    return !this.#states.has(stored);
  }

  /** For batches that took the write-ahead log or its bypass. With this entry, they are neither acknowledged nor recovered. */
  logTruncation(stored: StoredPartition): void {
    if (this.#health.state === 'offline') return;
    this.#states.set(stored, 'syncing');
    this.#wal.truncate(stored.walClient!, stored.log.writtenOffset, () => this.#states.delete(stored));
    this.#wal.commit();
  }

  /** For all other batches. A truncation entry would also remove the later batches of such a log. */
  syncSegment(stored: StoredPartition): void {
    if (this.#health.state === 'offline') return;
    const { active } = stored.log;
    try {
      active.undoAppend(active.size);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#states.set(stored, 'failed');
      return this.#health.onWriteFailure(error);
    }
    this.#states.set(stored, 'syncing');
    void this.#sync(stored);
  }

  async #sync(stored: StoredPartition): Promise<void> {
    const { log } = stored;
    try {
      await log.active.syncRecords();
      // The refused batches may have begun a segment.
      if (!log.closed) await log.context.disk.syncDirectory(log.directory);
      this.#states.delete(stored);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (isOutOfFiles(error)) this.#states.set(stored, 'failed');
      else if (!log.closed) this.#health.goOffline(error);
    }
  }
}
