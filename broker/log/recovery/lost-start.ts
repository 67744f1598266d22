// Finds the start of a log whose checkpoint is gone. The leader epochs begin there, but another file must confirm that: the epochs of an
// imported log may begin after its first record. That file alone could name too high an offset too, which would delete records.
// `log-start-offset-checkpoint` may be about an earlier topic of that name, and an older release does not update `<offset>.log-start`.

import type { Disk } from '../../../common/port/disk.ts';
import { readLeaderEpochs } from '../files/leader-epoch-checkpoint.ts';
import { logStartIn } from '../files/log-start-file.ts';

/** `listed` is the offset in `log-start-offset-checkpoint`. Returns 0 in doubt. Throws DiskError. */
export function startWithoutPoint(disk: Disk, folder: string, listed: number | undefined): number {
  const ofEpochs = readLeaderEpochs(disk, folder)[0]?.startOffset ?? 0;
  const names = disk.list(folder).map(({ name }) => name);
  const hasRecords = names.some((name) => /\.(log|swap|local-start)$/.test(name));
  return hasRecords ? Math.min(ofEpochs, Math.max(listed ?? 0, logStartIn(names) ?? 0)) : ofEpochs;
}
