// `caudal repair` prepares its files in a folder of its own, and commits them by renaming that folder to
// `caudal-repair`. This step moves them to their places. After a crash, the next start or repair repeats it.

import { type FolderContext, setAside } from '../files/folder-changes.ts';
import { readTextIfAny } from '../files/atomic-file.ts';
import { recoveryCheckpointName } from '../files/recovery-checkpoint.ts';
import { cleanShutdownName } from './store-open.ts';

export const stagedRepairName = 'caudal-repair';
/** This file has the result of `folderStateOf` from before the repair. */
export const formerStateName = 'former-state';

/** A start removes the marker before it accepts records, but may leave the checkpoint. Throws DiskError. */
export const folderStateOf = ({ disk, directory }: FolderContext): string =>
  [cleanShutdownName, recoveryCheckpointName]
    .map((name) => readTextIfAny(disk, `${directory}/${name}`) ?? '')
    .join('\n');

/** Rejects with DiskError. */
export async function finishRepair(context: FolderContext): Promise<void> {
  const { disk, directory, random } = context;
  const staged = `${directory}/${stagedRepairName}`;
  if (!disk.exists(staged)) return;
  await disk.syncDirectory(directory);
  // Otherwise the repair is complete, or it is stale because an older release has run on the folder.
  const isDue = folderStateOf(context) === readTextIfAny(disk, `${staged}/${formerStateName}`);
  const entries = isDue ? disk.list(staged).filter(({ name }) => name !== formerStateName) : [];
  const rank = ({ name }: { readonly name: string }): number => Number(name === recoveryCheckpointName);
  for (const { name, directory: isFolder } of entries.sort((a, b) => rank(a) - rank(b))) {
    const path = `${directory}/${name}`;
    if (name === 'wal' && disk.exists(path)) disk.rename(path, `${path}.${random.uuid()}-stray`);
    else if (isFolder) setAside(context, path);
    await disk.syncDirectory(directory);
    disk.rename(`${staged}/${name}`, path);
    await disk.syncDirectory(directory);
    await disk.syncDirectory(staged);
  }
  disk.removeDirectory(staged);
  await disk.syncDirectory(directory);
}
