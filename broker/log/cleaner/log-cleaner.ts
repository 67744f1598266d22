// Compaction of a disk's logs (KIP-58, KIP-354, KIP-534): one log at a time, the dirtiest first, in slices of a few milliseconds.
// It touches only sealed segments whose records are durable, committed and in no open transaction.
//
// Segments are cleaned in order, from the log's start. Each copy replaces its old segments before the next copy begins. So a
// tombstone is removed only after the records that it deletes are gone for good.
//
// A log with damaged bytes is quarantined and skipped until its repair. A log with a batch that is too large to decompress is skipped
// until the limit is raised. On a full disk the cleaning is retried. Every other disk error takes the disk offline.

import type { Offset } from '../../../common/base/brand.ts';
import { expiryTime } from '../../../common/port/clock.ts';
import { type Compression, DecompressionError } from '../../../common/port/compression.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { storedBytesMax } from '../batch/decompressed-payload.ts';
import { isCompacted } from '../log-config.ts';
import type { LogStore } from '../log-store.ts';
import { removeSnapshotsInTransactions } from '../producers/snapshot-rules.ts';
import { sealedSegments } from '../segment/sealed-segments.ts';
import { Segment } from '../segment/segment.ts';
import { swapSegments, syncContent } from '../segment/segment-swap.ts';
import type { StoredPartition } from '../stored-partition.ts';
import { noRemovalLimits, noRemovals, type RemovalLimits } from './batch-retention.ts';
import { type CleaningRange, cleaningRange, isWorthMerging, segmentGroups } from './cleaning-plan.ts';
import type { CleaningCounts, CleaningPass } from './cleaning-pass.ts';
import { learnTimes, rollOverdue } from './cleaning-facts.ts';
import { buildOffsetMap } from './map-building.ts';
import { MissingProofs } from './missing-proofs.ts';
import { NewestOffsets } from './newest-offsets.ts';
import { OffsetMap, slotsFor } from './offset-map.ts';
import { CleaningAborted, Pacer, type PacerOptions } from './pacer.ts';
import { SegmentCopy, type CopyRules } from './segment-copy.ts';
import { CleanedTransactions } from './transactions.ts';
import type { Budget } from '../../budget/budget.ts';

export interface CleanerSettings {
  /** log.cleaner.dedupe.buffer.size, or a share of the memory limit. */
  readonly mapBytesMax: number;
  /** log.cleaner.io.buffer.load.factor. */
  readonly loadFactor: number;
  /** log.cleaner.io.max.bytes.per.second. */
  readonly bytesPerSecond: number;
}

export interface LogCleanerOptions extends Pick<PacerOptions, 'budget' | 'pause'> {
  readonly store: LogStore;
  readonly compression: Compression;
  /** A cleaning charges its map of keys here. */
  readonly memory?: Budget;
  readonly settings: () => CleanerSettings;
  /** Runs a checkpoint of everything written so far. */
  readonly checkpoint: () => Promise<void>;
  /** The last stable offset; undefined if the log belongs to no replica of this broker, or is getting shorter. */
  readonly stableOffset: (stored: StoredPartition) => Offset | undefined;
  /** Without it, tombstones and markers wait only for their deletion time. */
  readonly otherReplicas?: { removalLimits(stored: StoredPartition): Promise<RemovalLimits> } | undefined;
}

/** Counters since the start. */
export interface CleanerStatistics extends CleaningCounts {
  /** Logs cleaned. */
  cleanings: number;
  failures: number;
  /** Monotonic clock of the last run, milliseconds; -1 before the first. */
  lastRunAt: number;
  /** Wall clock of the last cleaning's end, milliseconds; -1 before the first. */
  lastCleaningAt: number;
  lastCleaningMs: number;
  /** Share of the key map that the last cleaning filled. */
  lastMapUtilization: number;
}

/** Why the cleaner skips a log. */
export interface Uncleanable {
  readonly reason: string;
  /** The limit that a batch exceeds when it is decompressed. With a higher limit, the log is cleaned again. */
  readonly exceededBytes?: number;
}

/** The recovery segment of a log as if a checkpoint had just run: recovery would scan no sealed segment. */
const beyondAllSegments = Number.POSITIVE_INFINITY;

const hasStoredAborts = ({ log }: StoredPartition): boolean =>
  (log.checkpoints.durable?.point.aborted?.length ?? 0) > 0;

export class LogCleaner {
  readonly #options: LogCleanerOptions;
  readonly #uncleanable = new Map<StoredPartition, Uncleanable>();
  readonly #missingProofs: MissingProofs;
  readonly statistics: CleanerStatistics = {
    cleanings: 0,
    failures: 0,
    lastRunAt: -1,
    lastCleaningAt: -1,
    lastCleaningMs: 0,
    lastMapUtilization: 0,
    bytesRead: 0,
    bytesWritten: 0,
    recordsRead: 0,
    recordsRemoved: 0,
  };
  #stopped = false;

  constructor(options: LogCleanerOptions) {
    this.#options = options;
    this.#missingProofs = new MissingProofs(options.store);
  }

  /** Stops the current cleaning at its next pause and starts no new one. */
  stop(): void {
    this.#stopped = true;
  }

  /** Logs that are skipped because a cleaning failed, with the reason. */
  uncleanable(): ReadonlyMap<StoredPartition, Uncleanable> {
    for (const stored of this.#uncleanable.keys()) if (stored.log.closed) this.#uncleanable.delete(stored);
    return this.#uncleanable;
  }

  /** Cleans logs until none is due, and then writes missing proofs. Returns the number of cleanings. */
  async run(): Promise<number> {
    this.statistics.lastRunAt = this.#options.store.context.clock.monotonic();
    // Old segments of earlier cleanings go now, instead of at the next retention run.
    await this.#options.store.runDeletions();
    const done = new Set<StoredPartition>();
    let count = 0;
    let withAborts: StoredPartition | undefined;
    for (let next = await this.#dirtiest(done); next !== undefined; next = await this.#dirtiest(done)) {
      const { segmentChanges } = next.log;
      if (await this.#guarded(next, () => next!.log.steps.copyAlone(() => this.#clean(next!)))) count++;
      else done.add(next);
      if (next.log.segmentChanges !== segmentChanges && hasStoredAborts(next)) withAborts = next;
    }
    // The last checkpoint has the checksums of the former lists of aborted transactions. After a crash, the new lists would count as damaged.
    if (withAborts !== undefined && !this.#mustStop)
      await this.#guarded(withAborts, () => this.#options.checkpoint().then(() => true));
    await this.writeMissingProofs();
    return count;
  }

  /** A broker without compaction needs this too. */
  writeMissingProofs(): Promise<void> {
    return this.#missingProofs.writeIfDue(this.#options.store.context.clock.monotonic(), (stored) =>
      this.#mustStop ||
      this.#options.store.state !== 'online' ||
      this.#options.stableOffset(stored) === undefined
        ? undefined
        : this.#newPass(stored),
    );
  }

  get #mustStop(): boolean {
    return this.#stopped || this.#options.store.state === 'offline';
  }

  /** The log with the largest share of dirty bytes among those that are due. */
  async #dirtiest(done: ReadonlySet<StoredPartition>): Promise<StoredPartition | undefined> {
    let best: StoredPartition | undefined;
    let bestRatio = 0;
    const { budget } = this.#options.store.context;
    for (const stored of this.#options.store.partitions()) {
      if (this.#isCleanableAgain(stored)) this.#uncleanable.delete(stored);
      if (done.has(stored) || this.#uncleanable.has(stored) || !isCompacted(stored.log.config)) continue;
      if (budget.isSpent()) await budget.nextSlice();
      if (this.#mustStop) return undefined;
      if (!(await this.#guarded(stored, () => this.#prepare(stored)))) continue;
      const range = this.#dueRange(stored, beyondAllSegments);
      if (range === undefined) continue;
      // One checkpoint then stores it for all logs that are due.
      stored.raiseCompactionEnd(range.end);
      if (range.dirtyRatio <= bestRatio) continue;
      best = stored;
      bestRatio = range.dirtyRatio;
    }
    return best;
  }

  #isCleanableAgain(stored: StoredPartition): boolean {
    const exceededBytes = this.#uncleanable.get(stored)?.exceededBytes;
    if (exceededBytes === undefined) return stored.log.quarantined.size === 0;
    return storedBytesMax(stored.log.config) > exceededBytes;
  }

  /** Rolls an overdue active segment, and reads the timestamps that the lags need. Returns false if the log is out of service. */
  async #prepare(stored: StoredPartition): Promise<boolean> {
    const { store, stableOffset } = this.#options;
    const stable = stableOffset(stored);
    if (stable === undefined || stored.log.closed) return false;
    const now = store.context.clock.wall();
    rollOverdue(store, stored, stable, now);
    await learnTimes(stored.log, now);
    return true;
  }

  /** Returns undefined if the log is not due. */
  #dueRange(stored: StoredPartition, recoverySegment: number): CleaningRange | undefined {
    const { log } = stored;
    const stableOffset = this.#options.stableOffset(stored);
    if (stableOffset === undefined || log.closed) return undefined;
    const { localStartOffset: logStartOffset, cleanedOffset, config } = log;
    const range = cleaningRange(
      { sealed: sealedSegments(log), logStartOffset, cleanedOffset, stableOffset, recoverySegment, config },
      expiryTime(this.#options.store.context.clock),
    );
    return range.due ? range : undefined;
  }

  /**
   * Runs a checkpoint if the last one does not cover the whole due range.
   * Busy logs roll new segments during each checkpoint. If each candidate did this, a selection would take one checkpoint per log.
   */
  async #isDueAfterCheckpoint(stored: StoredPartition): Promise<boolean> {
    const range = this.#dueRange(stored, stored.log.checkpoints.cleanableEnd);
    if (range?.end === this.#dueRange(stored, beyondAllSegments)?.end) return range !== undefined;
    await this.#options.checkpoint();
    return this.#dueRange(stored, stored.log.checkpoints.cleanableEnd) !== undefined;
  }

  /** Runs `work` on a log and handles its errors. Returns false after an error. */
  async #guarded(stored: StoredPartition, work: () => Promise<boolean>): Promise<boolean> {
    const { store } = this.#options;
    try {
      return await work();
    } catch (error) {
      if (error instanceof CleaningAborted || stored.log.closed) return false;
      this.statistics.failures++;
      if (error instanceof CorruptLogError) {
        stored.log.quarantine(error);
        this.#takeOutOfService(stored, { reason: error.message });
      } else if (error instanceof DecompressionError) {
        this.#takeOutOfService(stored, {
          reason: `a batch is too large (${error.message}): raise max.decompressed.message.bytes`,
          exceededBytes: storedBytesMax(stored.log.config),
        });
      } else if (!(error instanceof DiskError)) throw error;
      else if (error.code !== 'no-space') store.onWriteFailure(error);
      else
        store.context.logger.warn('compaction found no space', {
          log: stored.log.name,
          reason: error.message,
        });
      return false;
    }
  }

  #takeOutOfService(stored: StoredPartition, uncleanable: Uncleanable): void {
    const { reason } = uncleanable;
    this.#uncleanable.set(stored, uncleanable);
    this.#options.store.context.logger.error('log cannot be compacted', { log: stored.log.name, reason });
  }

  /** Cleans one log. Returns false when nothing could be cleaned. */
  async #clean(stored: StoredPartition): Promise<boolean> {
    if (!(await this.#isDueAfterCheckpoint(stored)) || this.#mustStop) return false;
    const ofReplicas = (await this.#options.otherReplicas?.removalLimits(stored)) ?? noRemovalLimits;
    // A full copy that begins during this cleaning is safe: a tombstone or marker goes only if an earlier cleaning has removed its records.
    // A tombstone below the log start has removed none of them, and a restore point may still need those segments.
    const limits =
      stored.pointSaves > 0 || stored.cutStartOffset < stored.log.logStartOffset ? noRemovals : ofReplicas;
    // The log may have been truncated while the other replicas answered.
    const range = this.#dueRange(stored, stored.log.checkpoints.cleanableEnd);
    if (range === undefined || this.#mustStop) return false;
    const { store } = this.#options;
    const { log } = stored;
    const { clock, logger } = store.context;
    const began = clock.monotonic();
    const pass = this.#newPass(stored);
    const { counts } = pass;
    const map = this.#newMap(range);
    this.#options.memory?.charge(map.bytesMax);
    try {
      const segments = log.segments.filter(
        (one) => one.baseOffset < range.end && one.nextOffset > range.start,
      );
      const transactions = new CleanedTransactions(log);
      // Only an earlier cleaning gives a marker its deletion time.
      const { budget } = store.context;
      if (limits.removesMarkers && !(await removeSnapshotsInTransactions(log, log.cleanedOffset, budget)))
        return false;
      const end = await buildOffsetMap({ ...range, segments }, map, transactions, pass);
      // A truncation may have begun meanwhile. It has read `cleaningEnd` already, to decide if the log must be copied again.
      if (end <= range.start || end > (this.#options.stableOffset(stored) ?? -1)) return false;
      stored.beginCleaning(end);
      const newest = new NewestOffsets(map, range.start);
      for (const _ of newest.learn()) if (pass.pacer.isDue) await pass.pacer.rest();
      await this.#copy(pass, {
        ...limits,
        newest,
        transactions,
        onExpired: (offset) => stored.raiseExpiredEnd(offset),
        cleanedOffset: log.cleanedOffset,
        now: expiryTime(clock),
        deleteHorizon: clock.wall() + log.config.deleteRetentionMs,
      });
      log.onCleaned(end as Offset);
    } finally {
      map.release();
      this.#options.memory?.release(map.bytesMax);
      this.#count(counts);
    }
    const { statistics } = this;
    statistics.cleanings++;
    statistics.lastCleaningAt = clock.wall();
    statistics.lastCleaningMs = clock.monotonic() - began;
    statistics.lastMapUtilization = map.utilization;
    const { cleanedOffset } = log;
    logger.info('log compacted', { log: log.name, cleanedOffset, bytes: log.size, ...counts });
    return true;
  }

  #count(counts: CleaningCounts): void {
    const { statistics } = this;
    statistics.bytesRead += counts.bytesRead;
    statistics.bytesWritten += counts.bytesWritten;
    statistics.recordsRead += counts.recordsRead;
    statistics.recordsRemoved += counts.recordsRemoved;
  }

  #newPass({ log }: StoredPartition): CleaningPass {
    const { store, compression, budget, pause, settings } = this.#options;
    const pacer = new Pacer({
      clock: store.context.clock,
      budget,
      pause,
      bytesPerSecond: () => settings().bytesPerSecond,
      isAborted: () => log.closed || this.#mustStop,
    });
    const counts = { bytesRead: 0, bytesWritten: 0, recordsRead: 0, recordsRemoved: 0 };
    return { log, compression, pacer, counts };
  }

  #newMap({ start, end }: CleaningRange): OffsetMap {
    const { mapBytesMax, loadFactor } = this.#options.settings();
    const { random } = this.#options.store.context;
    return new OffsetMap({
      slots: slotsFor(end - start, mapBytesMax, loadFactor),
      loadFactor,
      key: [random.uint32(), random.uint32(), random.uint32(), random.uint32()],
    });
  }

  /** Copies every segment up to the end of the map, group by group, the oldest first. */
  async #copy(pass: CleaningPass, rules: CopyRules): Promise<void> {
    const { log } = pass;
    const facts = sealedSegments(log).filter(({ baseOffset }) => baseOffset <= rules.newest.latestOffset);
    const sealed = log.segments.slice(0, facts.length);
    let first = 0;
    for (const count of segmentGroups(facts, log.config)) {
      const end = first + count;
      while (first < end)
        first += await this.#copyGroup(sealed.slice(first, end), facts[end - 1]!.nextBaseOffset, rules, pass);
    }
  }

  /** Returns the number of inputs that are done: all, or only the first if that stays as it is. */
  async #copyGroup(
    inputs: readonly Segment[],
    nextBaseOffset: number,
    rules: CopyRules,
    pass: CleaningPass,
  ): Promise<number> {
    const { store } = this.#options;
    const { log } = pass;
    pass.pacer.check();
    const output = Segment.cleaned(log.context, inputs[0]!.baseOffset);
    try {
      const copy = new SegmentCopy(output, rules, pass);
      const isAlone = inputs.length === 1;
      const sizes = inputs.map(({ size }) => size);
      await copy.add(inputs[0]!, isAlone);
      // The copy has no file yet.
      if (!copy.changed && !isAlone && !isWorthMerging(sizes, log.config)) {
        await copy.writeProof();
        return 1;
      }
      for (const input of inputs.slice(1)) await copy.add(input, input === inputs.at(-1));
      await copy.finish(nextBaseOffset);
      await copy.writeProof();
      if (!copy.changed && isAlone) return 1;
      output.inheritAge(inputs);
      await syncContent(output);
    } catch (error) {
      if (log.closed) output.leave();
      else output.discard();
      throw error;
    }
    if (!(await swapSegments(store, log, inputs, output))) throw new CleaningAborted('the log has changed');
    return inputs.length;
  }
}
