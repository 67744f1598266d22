// Reads the newest timestamps of segments from an earlier run. A start reads none of them, and retention and
// its forecasts need them.

import { DiskError } from '../../common/port/disk.ts';
import { CorruptLogError } from './corrupt-log.ts';
import type { LogStore } from './log-store.ts';
import type { PartitionLog } from './partition-log.ts';
import type { Segment } from './segment/segment.ts';

export class SegmentTimes {
  readonly #store: LogStore;
  readonly #isStopped: () => boolean;
  #isLearning = false;

  constructor(store: LogStore, isStopped: () => boolean) {
    this.#store = store;
    this.#isStopped = isStopped;
  }

  /** Reads one sealed segment at a time. Nothing waits for it: closed indexes end their scan. */
  async learnAll(): Promise<void> {
    if (this.#isLearning) return;
    this.#isLearning = true;
    const { budget } = this.#store.context;
    try {
      for (const { log } of this.#store.partitions())
        for (const segment of log.segments.slice(0, -1)) {
          if (segment.knownMaxTimestamp !== undefined) continue;
          if (budget.isSpent()) await budget.nextSlice();
          if (this.#isStopped()) return;
          if (!log.closed) await this.learn(log, segment);
        }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (!this.#isStopped()) this.#store.onWriteFailure(error);
    } finally {
      this.#isLearning = false;
    }
  }

  /** Rejects with DiskError. */
  async learn(log: PartitionLog, segment: Segment): Promise<void> {
    try {
      await segment.indexes.complete();
      // Thousands of old segments must not push the active ones out of the pool.
      if (segment.sealed && !segment.removed) log.context.files.drop(segment.logPath);
    } catch (error) {
      // Its timestamps stay unknown, so it is kept, and the disk stays online.
      if (!(error instanceof CorruptLogError)) throw error;
      if (log.quarantine(error))
        this.#store.context.logger.error('log is damaged', { log: log.name, reason: error.message });
    }
  }
}
