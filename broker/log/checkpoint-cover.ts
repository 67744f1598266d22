// Tells if a recovery would keep the batches that only the segments of a log have. Until then, its batches need the write-ahead log.
//
// That takes a durable checkpoint of this process, which began after all of these:
// - The log got its folder. Otherwise a start may not find the folder, or not know its topic.
// - Its last truncation entry became durable. Otherwise a start removes all batches after that offset.
// - Its last failed write was rolled back. Otherwise a start may end its scan at the rest of that write.
// - It got a batch with a lower leader epoch than a checkpoint has stored. A former leader without records of its own copies such
//   batches, and a start takes them for truncated ones.

import type { PartitionLog } from './partition-log.ts';
import type { WalClient } from './wal/wal-group.ts';

/** State of a log when its checkpoint began. */
export interface CoverMark {
  /** `WriteAheadLog.durableMark`. */
  readonly walMark: number;
  readonly breaks: number;
}

export class CheckpointCover {
  readonly #log: PartitionLog;
  /** The mark that the next checkpoint file has. */
  synced: CoverMark | undefined;
  #durable: CoverMark | undefined;
  /** The highest leader epoch in the checkpoints since the last batch with a lower one. */
  #markedEpoch = -1;
  /** Counts the failed writes and the batches with a lower epoch. */
  #breaks = 0;
  /** A write has failed, and its rollback may have failed too. A recovery would end at the bytes that are left. */
  #mayHaveExcess = false;

  constructor(log: PartitionLog) {
    this.#log = log;
  }

  holds({ lastTruncation }: WalClient): boolean {
    const mark = this.#durable;
    if (mark === undefined) return false;
    return mark.walMark >= lastTruncation && mark.breaks === this.#breaks;
  }

  /** Call it before the pending batches are written. */
  noteEpoch(): void {
    const { epochs, writtenOffset } = this.#log;
    if ((epochs.epochFor(writtenOffset) ?? -1) >= this.#markedEpoch) return;
    this.#breaks++;
    this.#markedEpoch = -1;
  }

  onFailedWrite(): void {
    this.#breaks++;
    this.#mayHaveExcess = true;
  }

  /** A checkpoint of the log begins. Returns undefined if it will not be enough. Throws DiskError. */
  mark(walMark: number): CoverMark | undefined {
    const { epochs, hasFolder, active, context } = this.#log;
    this.#markedEpoch = Math.max(this.#markedEpoch, epochs.latest()?.epoch ?? -1);
    if (!hasFolder) return undefined;
    this.#mayHaveExcess &&=
      context.disk.exists(active.logPath) && context.files.use(active.logPath).size() > active.size;
    return this.#mayHaveExcess ? undefined : { walMark, breaks: this.#breaks };
  }

  onCheckpointDurable(): void {
    this.#durable = this.synced;
  }
}
