// Retention counts from the time of a segment's file. Recovery and followers change files before the first
// comparison of clocks, when the clock may be behind. Those files get a mark, and the comparison dates them.

import type { Clock } from '../../../common/port/clock.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import type { FilePool, UndatedSegment } from './file-pool.ts';

/** The mark is this modification time, in January 2038. All file systems can store it exactly. */
export const undatedMs = 2_147_483_000_000;

export function dateAfterComparison(files: FilePool, clock: Clock, budget: WorkBudget): void {
  if (clock.onFirstComparison === undefined) return;
  files.undated = new Set();
  clock.onFirstComparison.push(() => {
    const { undated = [] } = files;
    files.undated = undefined;
    // Retention may run from now on, so the times in memory cannot wait for a slice.
    for (const segment of undated) segment.setLastWriteTime(clock.wall());
    void dateFiles(undated, files, budget);
  });
}

/** A file that this leaves out keeps its mark, so the next start dates it. */
async function dateFiles(
  segments: Iterable<UndatedSegment>,
  files: FilePool,
  budget: WorkBudget,
): Promise<void> {
  for (const segment of segments) {
    if (budget.isSpent()) await budget.nextSlice();
    if (files.isClosed) return;
    try {
      segment.storeLastWriteTime();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
