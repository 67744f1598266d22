// Large runs of batches bypass the write-ahead log: they become durable by an fsync of their segment, so the disk gets them once.
//
// Rules:
// 1. A checkpoint has covered the directory of the log (checkpoint/checkpoint-cover.ts).
// 2. That checkpoint also covers the last batch with a lower leader epoch.
// 3. No batch enters the write-ahead log while an earlier one is neither synced nor in it. So later batches join the run, whatever
//    their size. One fsync is in flight for each log. If the rest is small at its end, the rest is copied into the write-ahead log.
// 4. The directory is synced before records of a new segment are acknowledged.
// 5. A truncation and a stop wait for the run.
// 6. Unsynced bytes count for backpressure.
// 7. After each fsync, the write-ahead log gets the synced offset and the leader epochs. A recovery reports an invalid batch below it as damage.
//    The run is acknowledged when that entry is durable. Otherwise a start could take its damage for a torn tail.

import { assert } from '../../common/base/assert.ts';
import type { Offset } from '../../common/base/brand.ts';
import { releaseChunks } from '../../common/base/chunk.ts';
import { DiskError, isOutOfFiles } from '../../common/port/disk.ts';
import type { DiskBacklog } from './disk-backlog.ts';
import type { DiskHealth } from './disk-health.ts';
import { nextOffsetOf, readTail } from './read/log-reader.ts';
import type { Segment } from './segment/segment.ts';
import type { StoredPartition, WritePath } from './stored-partition.ts';
import type { WriteAheadLog } from './wal/write-ahead-log.ts';

/**
 * The syncs share the thread pool with the write-ahead log. A log that waits gets a larger run. One sync takes about 13 ms on a busy
 * cloud volume, so with four, the smallest runs would be slower than two copies.
 */
const syncsMax = 8;
/** Only a follower that catches up has more leader epochs since its checkpoint, and its leader has all those batches. */
const loggedEpochsMax = 8;

/** The parts of `LogStore` that the bypass uses. */
interface BypassingStore {
  readonly wal: WriteAheadLog;
  readonly backlog: Pick<DiskBacklog, 'onDurable' | 'syncingBytesMax'>;
  askForCheckpoint(): void;
}

/** The batches of a log that are neither synced nor in the write-ahead log. */
interface UnsyncedRun {
  readonly stored: StoredPartition;
  readonly ended: PromiseWithResolvers<void>;
  end: Offset;
  bytes: number;
  batches: number;
}

export class WalBypass {
  readonly #store: BypassingStore;
  readonly #health: DiskHealth;
  readonly #runs = new Map<StoredPartition, UnsyncedRun>();
  /** The runs that wait for a sync, oldest first. */
  readonly #waiting = new Set<UnsyncedRun>();
  /** Their names are durable, and those of all earlier segments. `LogFolder` cannot tell while its sync runs. */
  readonly #named = new WeakSet<Segment>();
  #syncs = 0;
  #syncingBytes = 0;
  /** Minimum size of a run. With Infinity, none begins. */
  bytesMin: number = Infinity;
  /** Bytes of all runs. */
  pendingBytes = 0;
  /** Total bytes that became durable without the write-ahead log. */
  syncedBytes = 0;

  constructor(store: BypassingStore, health: DiskHealth) {
    this.#store = store;
    this.#health = health;
  }

  /** Chooses the path for the pending batches of a log that uses the write-ahead log. */
  pathOf(stored: StoredPartition): WritePath {
    const { wal } = this.#store;
    const hasRun = this.#runs.has(stored);
    // Many small producers can fill a group without a large turn.
    if (!hasRun && stored.log.pending.bytes + wal.openBytes(stored.walClient!) < this.bytesMin) return 'wal';
    if (stored.cover.holds() && !wal.isStalled) return 'bypass';
    if (this.#health.state === 'online') this.#store.askForCheckpoint();
    // Usually the disk is full. Neither path is safe until the run has ended.
    return hasRun ? 'none' : 'wal';
  }

  /** Adds the batches that the log has just written, before it releases them. */
  add(stored: StoredPartition): void {
    const { writtenOffset: end, pending } = stored.log;
    let run = this.#runs.get(stored);
    if (run === undefined) {
      run = { stored, ended: Promise.withResolvers(), end, bytes: 0, batches: 0 };
      this.#runs.set(stored, run);
      this.#waiting.add(run);
    }
    run.end = end;
    run.bytes += pending.bytes;
    run.batches += pending.count;
    this.pendingBytes += pending.bytes;
  }

  /** Call it after all writes of a turn, because a write into the page cache may block during a sync. */
  startSyncs(): void {
    if (this.#waiting.size === 0) return;
    for (const run of this.#waiting) {
      if (this.#syncs === syncsMax) return;
      if (this.#syncs > 0 && this.#syncingBytes + run.bytes > this.#store.backlog.syncingBytesMax) return;
      this.#waiting.delete(run);
      void this.#sync(run);
    }
  }

  /** Undefined if the log has no run. Never rejects. */
  untilEnded(stored: StoredPartition): Promise<void> | undefined {
    return this.#runs.get(stored)?.ended.promise;
  }

  /** The same for all logs. */
  untilIdle(): Promise<unknown> | undefined {
    if (this.#runs.size === 0) return undefined;
    this.startSyncs();
    return Promise.all(Array.from(this.#runs.values(), ({ ended }) => ended.promise));
  }

  #isServed({ log }: StoredPartition): boolean {
    return !log.closed && this.#health.state !== 'offline';
  }

  async #sync(run: UnsyncedRun): Promise<void> {
    const { stored, end, bytes, batches } = run;
    const { wal } = this.#store;
    const { truncations } = stored.log;
    this.#syncs++;
    this.#syncingBytes += bytes;
    const hasOpened = await this.#syncFiles(stored, end);
    this.#syncs--;
    this.#syncingBytes -= bytes;
    if (!this.#isServed(stored)) {
      this.#end(run);
      return this.startSyncs();
    }
    if (!hasOpened) {
      // The next write or checkpoint tries again.
      this.#waiting.add(run);
      return this.#store.askForCheckpoint();
    }
    assert(stored.log.truncations === truncations, 'a log is not truncated during the sync of its run');
    run.bytes -= bytes;
    run.batches -= batches;
    this.pendingBytes -= bytes;
    this.syncedBytes += bytes;
    const epochs = stored.log.epochs.pairs.covering(stored.log.checkpoints.trustedEnd, end, loggedEpochsMax);
    wal.synced(stored.walClient!, { end, epochs });
    if (wal.needsRelease(run.bytes)) this.#store.askForCheckpoint();
    if (run.bytes === 0 || this.#logRest(run, end)) this.#end(run);
    else this.#waiting.add(run);
    this.startSyncs();
    wal.commit();
    this.#store.backlog.onDurable();
  }

  /**
   * A recovery reaches the run only through all batches since the recovery point. So their segments are synced too. Resolves to false if
   * no descriptor was free, which says nothing about the disk.
   */
  async #syncFiles(stored: StoredPartition, end: Offset): Promise<boolean> {
    const { log } = stored;
    const last = log.segmentIndexFor(end - 1);
    const segments = log.segments.slice(Math.min(log.segmentIndexFor(log.recoveryPoint), last), last + 1);
    const newest = segments.at(-1)!;
    // Retention has deleted the run. The next segment may have no file yet, so its name must not count as durable.
    if (newest.baseOffset >= end) return true;
    try {
      for (const segment of segments) if (this.#isServed(stored)) await segment.syncRecords();
      if (this.#named.has(newest) || !this.#isServed(stored)) return true;
      await log.context.disk.syncDirectory(log.directory);
      this.#named.add(newest);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // A stop does not wait for descriptors. The next start recovers the run.
      if (!isOutOfFiles(error) || this.#health.isClosed) this.#health.goOffline(error);
      else this.#health.onWriteFailure(error);
      return false;
    }
    return true;
  }

  /** Copies the batches from `offset` on into the write-ahead log. Returns false if they need a sync instead. */
  #logRest({ stored, end, bytes, batches }: UnsyncedRun, offset: Offset): boolean {
    const { wal } = this.#store;
    if (bytes >= this.bytesMin || stored.acksAfter !== 'wal' || end !== stored.log.writtenOffset)
      return false;
    if (!wal.hasRoom(bytes, batches)) return false;
    const read = readTail(stored.log, { offset, limitOffset: end, maxBytes: bytes, minOneBatch: false });
    if (read === undefined) return false;
    const isWhole = read.bytes > 0 && nextOffsetOf(read.parts) === end;
    if (isWhole) for (const part of read.parts) wal.append(stored.walClient!, part);
    releaseChunks(read.chunks);
    return isWhole;
  }

  #end({ stored, bytes, ended }: UnsyncedRun): void {
    this.#runs.delete(stored);
    this.pendingBytes -= bytes;
    assert(this.#runs.size > 0 || this.pendingBytes === 0, 'the pending bytes are those of the runs');
    ended.resolve();
  }
}
