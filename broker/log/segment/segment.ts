// One segment of a partition log: `<base offset>.log` and its indexes, in Kafka's layout. Only the last segment, the active one,
// grows. Files are created at the first append.
//
// The indexes are in memory while the segment is active, and are written when it is sealed. Later they are loaded or rebuilt at the
// first lookup. Index files are used only if they are complete and match the log file.

import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Disk } from '../../../common/port/disk.ts';
import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import {
  batchLastOffset,
  batchNewestTime,
  batchRecordsCount,
} from '../../../common/protocol/record-batch.ts';
import { readFileIfAny, writeCheckedFile } from '../files/atomic-file.ts';
import { scanBatches, type ScanEnd } from './batch-scan.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { type FilePool, syncAndRelease } from './file-pool.ts';
import { OffsetIndex } from './offset-index.ts';
import { TimeIndex } from './time-index.ts';
import { TransactionIndex } from './transaction-index.ts';
import { SegmentRanges } from './segment-ranges.ts';
import { type Indexes, type MaxTimestamp, newIndexes } from './segment-indexes.ts';

export const segmentName = (baseOffset: number): string => String(baseOffset).padStart(20, '0');

/** Parses the base offset from the name of a segment file. Returns undefined for other files. */
export function segmentBaseOffset(fileName: string, suffix: string): number | undefined {
  const match = /^(\d{20})(\..+)$/.exec(fileName);
  return match !== null && match[2] === suffix ? Number(match[1]) : undefined;
}

export interface SegmentContext {
  readonly disk: Disk;
  readonly files: FilePool;
  readonly crc32c: Crc32c;
  /** Changes when the folder is moved (`folder-moves.ts`). So no path may be kept across an `await`. */
  directory: string;
}

/**
 * Suffix that shows the stage of a segment, as in Kafka: `.cleaned` while compaction writes it, `.swap` once it is complete and
 * replaces others, empty under its final name.
 */
export type SegmentStage = '.cleaned' | '.swap' | '';

const segmentSuffixes = ['.log', '.index', '.timeindex', '.txnindex'] as const;

export interface AppendedBatch {
  readonly length: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
  /** The transaction that this marker aborts. */
  readonly aborted?: AbortedTxn | undefined;
}

export class Segment {
  readonly #context: SegmentContext;
  readonly baseOffset: number;
  /** Bytes in the file. */
  size: number;
  /** The offset after the last record. In a sealed segment it is at most the base offset of the next segment. */
  nextOffset: number;
  /** Timestamp of the first batch, which decides when to roll by time; -1 while empty or unknown. */
  firstTimestamp = -1;
  /** Wall clock at the first write. After a restart, the time when the age was first needed (`segment-age.ts`). */
  firstWriteTime: number | undefined;
  #lastWriteTime: number | undefined;
  /** Wall clock at the last write of a batch without a timestamp; -1 if there was none since the start of the process. */
  #untimedWriteTime = -1;
  /** Bytes of the file that are known to be durable. */
  syncedBytes: number;
  /** The running sync, or a failed one. The kernel reports lost bytes only once, so no other sync may succeed beside it or after it. */
  #syncing: Promise<void> | undefined;
  readonly transactions: TransactionIndex = new TransactionIndex();
  readonly ranges: SegmentRanges = new SegmentRanges();
  #indexes: Indexes | undefined;
  #loading: Promise<Indexes> | undefined;
  #maxTimestamp: number | undefined;
  #stage: SegmentStage = '';
  /** Each write looks up its file by this path. A new string would have to be hashed again. */
  #logPath: string | undefined;
  #logDirectory = '';
  /** Number of times that batches were removed at the end. Other batches may have their offsets and positions now. */
  truncations = 0;
  /** The files were renamed or deleted: nothing of this segment may be opened any more. */
  removed = false;

  constructor(context: SegmentContext, baseOffset: number, size: number, nextOffset: number) {
    this.#context = context;
    this.baseOffset = baseOffset;
    this.size = size;
    this.nextOffset = nextOffset;
    this.syncedBytes = size;
    if (size === 0) this.#indexes = newIndexes();
  }

  path(suffix: string): string {
    return `${this.#context.directory}/${segmentName(this.baseOffset)}${suffix}${this.#stage}`;
  }

  get logPath(): string {
    if (this.#logDirectory !== this.#context.directory) this.#logPath = undefined;
    this.#logDirectory = this.#context.directory;
    return (this.#logPath ??= this.path('.log'));
  }

  get indexBytes(): number {
    const indexes = this.#indexes;
    return indexes === undefined ? 0 : indexes.offsets.memoryBytes + indexes.times.memoryBytes;
  }

  get isLoaded(): boolean {
    return this.#indexes !== undefined;
  }

  /** Appends `buffers`, which hold `batches` in order. After a DiskError the file may have extra bytes at its end. */
  append(
    buffers: readonly Uint8Array[],
    batches: readonly AppendedBatch[],
    indexIntervalBytes: number,
    now?: number,
  ): void {
    const { files } = this.#context;
    const file = files.use(this.logPath);
    file.writeSync(buffers, this.size);
    // Compaction appends without a time. Its copies are verified at their first read.
    if (files.trust !== undefined && now !== undefined)
      this.ranges.onAppend(file, buffers, batches.at(-1)!.lastOffset + 1, files.trust);
    if (this.size === 0) this.firstWriteTime = now;
    this.#lastWriteTime = now;
    for (const batch of batches) {
      if (this.#indexes !== undefined) this.#index(this.#indexes, batch, this.size, indexIntervalBytes);
      if (this.firstTimestamp < 0) this.firstTimestamp = batch.maxTimestamp;
      if (batch.maxTimestamp < 0 && now !== undefined) this.#untimedWriteTime = now;
      if (batch.aborted !== undefined) this.transactions.add(batch.aborted);
      this.size += batch.length;
      this.nextOffset = batch.lastOffset + 1;
    }
  }

  #index(indexes: Indexes, batch: AppendedBatch, position: number, indexIntervalBytes: number): void {
    this.#noteTime(indexes, batch);
    if (indexes.bytesSinceEntry > indexIntervalBytes) {
      indexes.offsets.append(batch.lastOffset - this.baseOffset, position);
      this.#indexTime(indexes);
      indexes.bytesSinceEntry = 0;
    }
    indexes.bytesSinceEntry += batch.length;
  }

  #noteTime(indexes: Indexes, { maxTimestamp, lastOffset }: AppendedBatch): void {
    if (maxTimestamp > indexes.maxTimestamp.timestamp)
      indexes.maxTimestamp = { timestamp: maxTimestamp, offset: lastOffset };
  }

  #indexTime(indexes: Indexes): void {
    const { timestamp, offset } = indexes.maxTimestamp;
    if (offset >= 0) indexes.times.maybeAppend(timestamp, offset - this.baseOffset);
  }

  /** Truncates the file to `size` after an append that failed halfway. Throws DiskError. */
  undoAppend(size: number): void {
    this.#context.files.use(this.logPath).truncate(size);
    this.syncedBytes = Math.min(this.syncedBytes, size) - 1;
  }

  /** Returns the indexes from memory or from disk, or rebuilds them from the log. Rejects with DiskError, CorruptLogError. */
  indexes(indexIntervalBytes: number): Indexes | Promise<Indexes> {
    if (this.#indexes !== undefined) return this.#indexes;
    this.#loading ??= this.#load(indexIntervalBytes).finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  /**
   * Loads the indexes from their files. Call it only while the files are up to date. Returns false if a file is missing or invalid.
   */
  loadStored(): boolean {
    this.#indexes ??= this.#stored();
    return this.#indexes !== undefined;
  }

  async #load(indexIntervalBytes: number): Promise<Indexes> {
    // A reader that still holds this segment sees it as empty. It then looks up the segment that replaced it.
    if (this.removed) return newIndexes();
    if (this.sealed && this.loadStored()) return this.#indexes!;
    return this.rebuildIndexes(indexIntervalBytes);
  }

  /** Reads the index files. Returns undefined when one is missing or does not match the segment. */
  #stored(): Indexes | undefined {
    const { disk } = this.#context;
    const offsetBytes = readFileIfAny(disk, this.path('.index'));
    const timeBytes = readFileIfAny(disk, this.path('.timeindex'));
    if (offsetBytes === undefined || timeBytes === undefined) return undefined;
    const offsets = OffsetIndex.decode(offsetBytes, this.size);
    const times = TimeIndex.decode(timeBytes);
    const last = times?.last();
    if (offsets === undefined || times === undefined || last === undefined) return undefined;
    return {
      offsets,
      times,
      maxTimestamp: { timestamp: last.timestamp, offset: last.relativeOffset + this.baseOffset },
      bytesSinceEntry: 0,
      hasAllTimes: false,
    };
  }

  /**
   * Returns the indexes with a `maxTimestamp` that covers all batches. The index files may lack it, since earlier releases trusted
   * batch headers without a timestamp. So the batches after the last entry are scanned once, usually a few kilobytes.
   */
  async timedIndexes(indexIntervalBytes: number): Promise<Indexes> {
    const indexes = await this.indexes(indexIntervalBytes);
    if (indexes.hasAllTimes || this.removed) return indexes;
    const from = indexes.offsets.lookup(indexes.maxTimestamp.offset - this.baseOffset);
    const { truncations } = this;
    // The scan stops at damaged bytes. The next read of these bytes reports them.
    await this.#scan(from, (batch) => {
      if (truncations === this.truncations) this.#noteTime(indexes, batch);
    });
    if (truncations !== this.truncations) return this.timedIndexes(indexIntervalBytes);
    indexes.hasAllTimes = true;
    return indexes;
  }

  /** The segment accepts no more appends, and its index files are valid: they are loaded instead of a scan of the log. */
  sealed = false;
  /** The current index files are durable. */
  indexesSynced = false;

  /**
   * Rebuilds the indexes from the whole file, including batches that are appended during the scan. Rejects with DiskError,
   * CorruptLogError.
   */
  async rebuildIndexes(indexIntervalBytes: number): Promise<Indexes> {
    const built = newIndexes();
    const { truncations } = this;
    const end = await this.#scan(0, (batch, position) =>
      this.#index(built, batch, position, indexIntervalBytes),
    );
    if (truncations !== this.truncations) return this.rebuildIndexes(indexIntervalBytes);
    if (end?.kind === 'invalid') throw new CorruptLogError(this.logPath, end.position, end.reason);
    this.#indexes = built;
    return built;
  }

  /** Calls `visit` for each batch from `from` on, including batches that are appended during the scan. Rejects with DiskError. */
  async #scan(
    from: number,
    visit: (batch: AppendedBatch, position: number) => void,
  ): Promise<ScanEnd | undefined> {
    const lease = this.#context.files.lease(this.logPath);
    try {
      let position = from;
      while (position < this.size) {
        const scan = scanBatches({ file: lease.file, from: position, to: this.size });
        let step = await scan.next();
        for (; step.done !== true; step = await scan.next()) {
          const { bytes, start, length } = step.value;
          const lastOffset = batchLastOffset(bytes, start);
          visit({ length, lastOffset, maxTimestamp: indexedTimestamp(bytes, start) }, step.value.position);
        }
        if (step.value.kind === 'invalid' || step.value.position === position) return step.value;
        position = step.value.position;
      }
      return undefined;
    } finally {
      lease.release();
    }
  }

  /** Frees the memory of the indexes of a sealed segment. They are loaded again when needed. */
  evictIndexes(): void {
    if (!this.sealed) return;
    this.#maxTimestamp = this.knownMaxTimestamp;
    this.#indexes = undefined;
  }

  /** Newest record timestamp. Undefined until `timedIndexes` has found it. The value is kept when the indexes are evicted. */
  get knownMaxTimestamp(): number | undefined {
    if (this.#indexes?.hasAllTimes === true) this.#maxTimestamp = this.#indexes.maxTimestamp.timestamp;
    return this.#maxTimestamp;
  }

  /** Newest record timestamp. A record without one counts with the time of its write. Undefined while unknown. Throws DiskError. */
  get newestTime(): number | undefined {
    const newest = this.knownMaxTimestamp;
    if (newest === undefined || this.size === 0) return newest;
    return newest < 0 ? this.lastWriteTime : Math.max(newest, this.#untimedWriteTime);
  }

  /** Wall clock at the last write. Throws DiskError. */
  get lastWriteTime(): number {
    return (this.#lastWriteTime ??= this.#context.files.use(this.logPath).modifiedMs());
  }

  /** Without timestamps, the last write decides the age. So a cleaned copy takes that time from its `sources`. Throws DiskError. */
  inheritAge(sources: readonly Segment[]): void {
    if (this.size === 0 || (this.knownMaxTimestamp ?? -1) >= 0) return;
    const times = sources.filter(({ removed, size }) => !removed && size > 0).map((one) => one.lastWriteTime);
    if (times.length === 0) return;
    this.#lastWriteTime = Math.max(...times);
    this.#context.files.use(this.logPath).setModifiedMs(this.#lastWriteTime);
  }

  /** Undefined when the indexes are not in memory. */
  get timeIndex(): Pick<TimeIndex, 'lookupAt' | 'lookupBefore' | 'lookupBelow'> | undefined {
    return this.#indexes?.times;
  }

  get offsetIndex(): Omit<OffsetIndex, 'append' | 'truncate'> | undefined {
    return this.#indexes?.offsets;
  }

  /** Position of a batch at or before the one with the record at `offset`, while the indexes are in memory. */
  positionNear(offset: number): number | undefined {
    if (offset <= this.baseOffset) return 0;
    return this.#indexes?.offsets.lookup(offset - this.baseOffset);
  }

  /** Writes the index files without a sync, since they are checked when they are read. Throws DiskError. */
  writeIndexes(): void {
    const indexes = this.#indexes;
    if (indexes === undefined || this.size === 0) return;
    this.#indexTime(indexes);
    const { disk } = this.#context;
    this.indexesSynced = false;
    writeCheckedFile(disk, this.path('.index'), indexes.offsets.encode());
    writeCheckedFile(disk, this.path('.timeindex'), indexes.times.encode());
  }

  /** Writes the index files and marks the segment as sealed. */
  seal(): void {
    this.writeIndexes();
    this.sealed = this.#indexes !== undefined;
  }

  /**
   * Truncates the log file at `position`, the start of the batch whose first offset is `nextOffset`. `newest` covers the batches from
   * `positionNear(nextOffset - 1)` to there. Without it, the indexes must be rebuilt.
   */
  truncate(position: number, nextOffset: number, newest?: MaxTimestamp): void {
    this.ranges.revokeFrom(position);
    this.#context.files.use(this.logPath).truncate(position);
    this.size = position;
    this.nextOffset = nextOffset;
    this.truncations++;
    // The truncation must be synced too. Otherwise the removed bytes, or zeros in their place, could reappear after a crash.
    this.syncedBytes = Math.min(this.syncedBytes, position) - 1;
    this.sealed = false;
    this.transactions.truncate(nextOffset);
    this.#indexes = position === 0 ? newIndexes() : newest && this.#truncatedIndexes(newest);
    if (position === 0) this.firstTimestamp = -1;
    this.removeIndexes();
  }

  #truncatedIndexes(newest: MaxTimestamp): Indexes | undefined {
    const indexes = this.#indexes;
    if (indexes === undefined) return undefined;
    indexes.offsets.truncate(this.nextOffset - this.baseOffset);
    indexes.times.truncate(this.nextOffset - this.baseOffset);
    const last = indexes.times.last();
    indexes.maxTimestamp =
      last !== undefined && last.timestamp >= newest.timestamp
        ? { timestamp: last.timestamp, offset: last.relativeOffset + this.baseOffset }
        : newest;
    return indexes;
  }

  /** Removes stale index files. Returns true if there were any. */
  removeIndexes(): boolean {
    const paths = ['.index', '.timeindex'].map((suffix) => this.path(suffix));
    const there = paths.filter((path) => this.#context.disk.exists(path));
    for (const path of there) this.#context.disk.remove(path);
    return there.length > 0;
  }

  /** Like `truncate`, but only in memory, for a file that could not be truncated. */
  forgetBeyond(size: number, nextOffset: number): void {
    this.ranges.revokeFrom(size);
    if (this.size !== size) this.#indexes = size === 0 ? newIndexes() : undefined;
    this.size = size;
    this.nextOffset = nextOffset;
    this.truncations++;
    this.sealed = false;
    this.transactions.truncate(nextOffset);
  }

  /** Syncs the log file, and the list of aborted transactions. Rejects with DiskError. */
  async sync(): Promise<void> {
    if (!this.removed && this.transactions.isDue) {
      const path = this.path('.txnindex');
      this.transactions.write(this.#context.files.use(path));
      await syncAndRelease(this.#context.files.lease(path));
    }
    await this.syncRecords();
  }

  /** Syncs the log file. Rejects with DiskError. */
  async syncRecords(): Promise<void> {
    while (this.#syncing !== undefined) await this.#syncing;
    const { size, truncations, syncedBytes } = this;
    if (this.removed || this.syncedBytes >= size) return;
    this.#syncing = syncAndRelease(this.#context.files.lease(this.logPath));
    await this.#syncing;
    this.#syncing = undefined;
    // After a truncation, other bytes may be at these positions. An undone append needs another sync too.
    if (truncations === this.truncations && syncedBytes === this.syncedBytes) this.syncedBytes = size;
  }

  /** Syncs the index files, since their content does not show if they are stale. Rejects with DiskError. */
  async syncIndexes(): Promise<void> {
    if (this.indexesSynced || this.size === 0) return;
    const { truncations } = this;
    for (const suffix of ['.index', '.timeindex']) {
      if (this.removed) return;
      const lease = this.#context.files.lease(this.path(suffix));
      try {
        await lease.file.sync();
      } finally {
        lease.release();
        this.#context.files.drop(this.path(suffix));
      }
    }
    this.indexesSynced = truncations === this.truncations;
  }

  /** Renames all files of the segment to `.deleted`, so that they no longer belong to the log. Returns the new names. */
  markDeleted(): string[] {
    this.removed = true;
    return this.#rename((path) => `${path}.deleted`);
  }

  /** Gives all files of the segment the suffix of `stage`. */
  enter(stage: SegmentStage): void {
    const from = this.#stage;
    this.#rename((path) => `${path.slice(0, path.length - from.length)}${stage}`);
    this.#stage = stage;
    this.#logPath = undefined;
  }

  #rename(nameOf: (path: string) => string): string[] {
    const { disk, files } = this.#context;
    const names: string[] = [];
    for (const suffix of segmentSuffixes) {
      const path = this.path(suffix);
      files.drop(path);
      if (!disk.exists(path)) continue;
      disk.rename(path, nameOf(path));
      names.push(nameOf(path));
    }
    return names;
  }

  /** Closes the files of the segment and opens none of them again, because the log no longer owns the folder. */
  leave(): void {
    this.ranges.revokeFrom(0);
    this.removed = true;
    for (const suffix of segmentSuffixes) this.#context.files.drop(this.path(suffix));
  }

  /** Removes all files of a segment that never became part of the log. Throws DiskError. */
  discard(): void {
    this.leave();
    const { disk } = this.#context;
    for (const suffix of segmentSuffixes) if (disk.exists(this.path(suffix))) disk.remove(this.path(suffix));
  }

  /**
   * Creates an empty `.cleaned` segment, into which compaction copies others. Removes the files of an earlier attempt. Throws
   * DiskError.
   */
  static cleaned(context: SegmentContext, baseOffset: number): Segment {
    const segment = new Segment(context, baseOffset, 0, baseOffset);
    segment.#stage = '.cleaned';
    segment.discard();
    segment.removed = false;
    return segment;
  }
}

/** Timestamp of a batch for the time index; -1 for a batch that compaction has emptied. */
export const indexedTimestamp = (bytes: Uint8Array, start: number): number =>
  batchRecordsCount(bytes, start) === 0 ? -1 : batchNewestTime(bytes, start);
