// The state of producers from batches that were written and deleted after the last checkpoint. A recovery removes their segments, and no
// snapshot has that state. Without it, a retry would be stored twice, and the reset marker of a mirror would be forgotten.
//
// Runs have no copy in the write-ahead log. So their files stay until a checkpoint has the state, and another recovery can read them again.

import { batchBaseOffset, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { applyToProducers } from '../../core/partition/batch-producers.ts';
import { type ProducerEntry, ProducerState } from '../../core/partition/producer-state.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { newestSnapshot } from '../files/snapshot-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import { scanBatches } from '../segment/batch-scan.ts';
import type { Segment } from '../segment/segment.ts';
import { continueProducers } from '../truncation.ts';
import { durableEnd, type OpenPartitionOptions } from './partition-options.ts';

export class DeletedProducers {
  readonly #producers = new ProducerState();
  #nextOffset: number;
  /** The deleted runs end at this offset; 0 if there are none. */
  runsEnd = 0;
  /** They have left the log, but their files still have their names. */
  readonly heldSegments: Segment[] = [];

  constructor(recoveryPoint: number, entries: readonly ProducerEntry[] = []) {
    this.#producers.restore(entries);
    this.#nextOffset = recoveryPoint;
  }

  /** Skips a batch that the state has already. */
  apply(bytes: Uint8Array, start: number): void {
    const baseOffset = batchBaseOffset(bytes, start);
    if (baseOffset < this.#nextOffset) return;
    // The missing batches may have ended a transaction.
    if (baseOffset > this.#nextOffset) this.#producers.clear();
    applyToProducers(this.#producers, bytes, start);
    this.#nextOffset = batchLastOffset(bytes, start) + 1;
  }

  /** True if the replayed log lacks this state, and continues it without a gap. */
  isNeededBy({ closed, segments, recoveryPoint }: PartitionLog): boolean {
    const { baseOffset } = segments[0]!;
    return (
      !closed && this.#producers.size > 0 && recoveryPoint < baseOffset && baseOffset <= this.#nextOffset
    );
  }

  /** Rebuilds the producers of the log from this state and all later batches. Rejects with DiskError. */
  async restore(log: PartitionLog): Promise<void> {
    const scanned = [...log.producers.entries()];
    log.producers.restore([...this.#producers.entries()]);
    try {
      await continueProducers(log, this.#nextOffset);
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error;
      log.producers.restore(scanned);
      log.quarantine(error);
    }
  }
}

/** Begins with the producers of the checkpoint. Undefined if no later batch is deleted. Throws DiskError. */
export function deletedProducersOf(
  options: OpenPartitionOptions,
  names: readonly string[],
): DeletedProducers | undefined {
  const { context, point, logStartOffset } = options;
  const end = durableEnd(options);
  if (logStartOffset <= end) return undefined;
  const snapshot =
    point?.snapshot === end ? newestSnapshot(context, names, { first: end, limit: end }) : undefined;
  return new DeletedProducers(end, snapshot?.entries);
}

/**
 * Removes or holds segments below the log start. A segment after the runs must give up its name: if the log starts inside of its first
 * batch, the replay creates it again. Throws DiskError.
 */
export function removeDeleted(segments: readonly Segment[], deleted: DeletedProducers | undefined): void {
  for (const segment of segments)
    if (deleted !== undefined && segment.baseOffset < deleted.runsEnd) deleted.heldSegments.push(segment);
    else segment.markDeleted();
}

const deletedRunsEnd = ({ syncedOffset = 0, logStartOffset }: OpenPartitionOptions): number =>
  Math.min(syncedOffset, logStartOffset);

/** True if the write-ahead log may lack deleted batches, because they have bypassed it. */
export const hasDeletedRuns = (options: OpenPartitionOptions): boolean =>
  deletedRunsEnd(options) > durableEnd(options);

/** Reads those batches before their segments are removed. Damage only leaves a gap. Rejects with DiskError. */
export async function readDeletedRuns(
  options: OpenPartitionOptions,
  segments: readonly Segment[],
  deleted: DeletedProducers,
): Promise<void> {
  const { context, point } = options;
  deleted.runsEnd = deletedRunsEnd(options);
  for (const { baseOffset, size, logPath } of segments) {
    const from = baseOffset === point?.segment ? point.position : 0;
    if (from >= size || baseOffset < (point?.segment ?? 0)) continue;
    const minOffset = from > 0 ? durableEnd(options) : baseOffset;
    const lease = context.files.lease(logPath);
    try {
      const batches = scanBatches({ file: lease.file, from, to: size, crc32c: context.crc32c, minOffset });
      for await (const { bytes, start } of batches) {
        if (batchLastOffset(bytes, start) >= deleted.runsEnd) return;
        deleted.apply(bytes, start);
      }
    } finally {
      lease.release();
    }
  }
}
