// A batch that has its place in a log, but is only in memory until the end of the turn.

import type { WallMs } from '../../common/base/brand.ts';
import type { TailSlice } from './read/tail-cache.ts';
import type { AppendedBatch } from './segment/segment.ts';

export interface PendingBatch extends AppendedBatch {
  readonly slice: TailSlice;
  /** Timestamp that decides when to roll: the newest of the records, but not later than `now`. -1 when both are unknown. */
  readonly time: number;
  readonly now: WallMs | undefined;
}

const bytesOf = (first: PendingBatch, last: PendingBatch): Uint8Array =>
  first.slice.chunk.bytes.subarray(first.slice.start, last.slice.end);

/** Joins batches that are adjacent in memory into one byte range each. The ranges are valid until `PartitionLog.release`. */
export function runsOf(batches: readonly PendingBatch[]): Uint8Array[] {
  // Most turns have one batch for a log. The first `push` would reserve room for 17 runs.
  if (batches.length === 1) return [bytesOf(batches[0]!, batches[0]!)];
  const runs: Uint8Array[] = [];
  let at = 0;
  while (at < batches.length) {
    const first = batches[at]!;
    let last = first;
    for (at++; at < batches.length; at++) {
      const batch = batches[at]!;
      if (batch.slice.held !== first.slice.held || batch.slice.start !== last.slice.end) break;
      last = batch;
    }
    runs.push(bytesOf(first, last));
  }
  return runs;
}
