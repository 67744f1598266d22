// Retention counts from the time of a segment's file. Recovery and followers change files before the first
// comparison of clocks. If the clock was behind, those files get a new date before anything can expire.

import type { Clock } from '../../../common/port/clock.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { FilePool } from './file-pool.ts';

export function dateAfterComparison(
  files: FilePool,
  clock: Clock,
  onFailure: (error: DiskError) => void,
): void {
  if (clock.onFirstComparison === undefined) return;
  const undated = (files.undated ??= new Set());
  clock.onFirstComparison.push((wasBehind) => {
    files.undated = undefined;
    if (!wasBehind) return;
    for (const segment of undated) {
      try {
        segment.setLastWriteTime(clock.wall());
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        onFailure(error);
      }
    }
  });
}
