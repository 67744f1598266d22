// The owner of a log's files. These steps change them and wait for the disk, so they run one at a time:
//
//   checkpoint   Syncs the log and writes its snapshots (checkpoint/log-sync.ts), or removes obsolete snapshots.
//   drop         Removes the oldest segments (housekeeping.ts, local-start.ts).
//   swap         Replaces segments by their compacted or repaired copy (segment/segment-swap.ts).
//   truncation   Removes the newest records (log-truncator.ts).
//
// During a step, a log can only grow or be closed. Long scans are no steps: they note `PartitionLog.truncations`, and ask `isAt` later.
//
// A truncation waits for the write-ahead log, and a full one waits for a checkpoint. So no step waits for a truncation: it is skipped.
// All other steps wait only for the disk.

import { assert } from '../../common/base/assert.ts';
import { ConcurrencyLimit } from '../../common/flow/concurrency-limit.ts';
import { DiskError } from '../../common/port/disk.ts';

class LogClosed extends Error {}

export class LogSteps {
  readonly #log: { readonly closed: boolean };
  /** The end of the last step in the queue. Undefined if the queue is empty. */
  #last: Promise<void> | undefined;
  #isTruncating = false;
  #copies: ConcurrencyLimit | undefined;

  constructor(log: { readonly closed: boolean }) {
    this.#log = log;
  }

  /** True from the request of a truncation until the log has its producers again. */
  get isTruncating(): boolean {
    return this.#isTruncating;
  }

  /** Runs `step` after the earlier ones. Resolves to undefined if the log is being truncated, or is closed before the step ends. */
  async run<T>(step: () => Promise<T>): Promise<T | undefined> {
    return this.#isTruncating ? undefined : this.#enqueue(step);
  }

  /** Like `run`, for a truncation. */
  async truncate(step: () => Promise<void>): Promise<void> {
    assert(!this.#isTruncating, 'a log has one truncation at a time');
    this.#isTruncating = true;
    try {
      await this.#enqueue(step);
    } finally {
      this.#isTruncating = false;
    }
  }

  /** Compaction and repairs write `.cleaned` files with the same names. That takes long, so it is no step, and has its own queue. */
  copyAlone<T>(work: () => Promise<T>): Promise<T> {
    return (this.#copies ??= new ConcurrencyLimit(1)).run(work);
  }

  /** Waits for `work` within a step. Ends the step if the log was closed meanwhile, because another log may own the folder now. */
  async wait<T>(work: T | Promise<T>): Promise<T> {
    assert(this.#last !== undefined, 'the files of a log change only in a step');
    const result = await work;
    if (this.#log.closed) throw new LogClosed();
    return result;
  }

  async #enqueue<T>(step: () => Promise<T>): Promise<T | undefined> {
    const before = this.#last;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last = promise;
    try {
      if (before !== undefined) await before;
      return this.#log.closed ? undefined : await step();
    } catch (error) {
      const isGone = this.#log.closed && error instanceof DiskError && error.code === 'not-found';
      if (isGone || error instanceof LogClosed) return undefined;
      throw error;
    } finally {
      if (this.#last === promise) this.#last = undefined;
      resolve();
    }
  }
}
