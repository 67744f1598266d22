// Retention counts from the time of a segment's file. Recovery and followers change files before the first
// comparison of clocks, when the clock may be behind. Those files get a mark, and the comparison dates them.

import type { Clock } from '../../../common/port/clock.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { FilePool } from './file-pool.ts';

/** The mark is this modification time, in January 2038. All file systems can store it exactly. */
export const undatedMs = 2_147_483_000_000;

export function dateAfterComparison(files: FilePool, clock: Clock): void {
  if (clock.onFirstComparison === undefined) return;
  files.undated = new Set();
  clock.onFirstComparison.push(() => {
    const { undated = [] } = files;
    files.undated = undefined;
    for (const segment of undated) {
      try {
        segment.setLastWriteTime(clock.wall());
      } catch (error) {
        // The file keeps its mark, so the next start dates it.
        if (!(error instanceof DiskError)) throw error;
      }
    }
  });
}
