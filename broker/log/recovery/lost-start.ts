// Finds the start of a log whose checkpoint is gone. Two other files have it, but each alone could name too
// high an offset, which would delete records: `log-start-offset-checkpoint` may be about an earlier topic of
// that name, and the leader epochs of an imported log may begin after its first record.

import type { Disk } from '../../../common/port/disk.ts';
import { readLeaderEpochs } from '../files/leader-epoch-checkpoint.ts';

/** `listed` is the offset in `log-start-offset-checkpoint`. Returns 0 in doubt. Throws DiskError. */
export function startWithoutPoint(disk: Disk, folder: string, listed: number | undefined): number {
  const ofEpochs = readLeaderEpochs(disk, folder)[0]?.startOffset ?? 0;
  const hasRecords = disk.list(folder).some(({ name }) => /\.(log|swap|local-start)$/.test(name));
  return hasRecords ? Math.min(ofEpochs, listed ?? 0) : ofEpochs;
}
