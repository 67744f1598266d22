/** A new ext4 with a journal on a loop device, whose image is a sparse file on the disk of the benchmark. It needs Linux and root. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Peer } from '../../test/support/peer.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { requirePackages } from '../../test/support/programs/debian-package.ts';

/** A lazy initialization would write during the measurement. */
const formatFlags = ['-O', 'has_journal', '-E', 'lazy_itable_init=0,lazy_journal_init=0'];
const sectorBytes = 512;

export interface LoopVolume {
  readonly folder: string;
  readonly image: string;
  /** The numbers of the device, such as `7:0`. */
  readonly device: string;
}

export async function mountVolume(owned: AsyncDisposableStack): Promise<LoopVolume> {
  await requirePackages('e2fsprogs');
  const work = owned.adopt(await temporaryFolder('volume'), removeFolder);
  const image = join(work, 'image');
  const folder = join(work, 'mounted');
  await mkdir(folder);
  await mustRun('truncate', ['--size', '32G', image]);
  await mustRun('mkfs.ext4', ['-q', ...formatFlags, image]);
  await mustRun('mount', ['-o', 'loop', image, folder]);
  const unmountAtExit = (): void => void spawnSync('umount', ['--lazy', folder]);
  process.prependListener('exit', unmountAtExit);
  owned.defer(async () => {
    await mustRun('umount', [folder]);
    process.off('exit', unmountAtExit);
  });
  return { folder, image, device: await useDirectIo(folder) };
}

/** Returns the numbers of the device. */
async function useDirectIo(folder: string): Promise<string> {
  const found = await mustRun('findmnt', ['--noheadings', '--output', 'SOURCE,MAJ:MIN', folder]);
  const [path, device] = found.stdout.toString().trim().split(/\s+/);
  // Otherwise the image would have a second page cache, which each sync would have to write.
  await mustRun('losetup', ['--direct-io=on', path!]);
  return device!;
}

/** Drops all that the file system has not written to its device, kills its only user, and mounts it again. `device` may change. */
export async function cutPower(
  { folder, image }: LoopVolume,
  user: Pick<Peer, 'pid' | 'kill'>,
): Promise<void> {
  await requirePackages('xfsprogs');
  // Otherwise the shutdown would hit the file system around the folder.
  await mustRun('mountpoint', [folder]);
  process.kill(user.pid!, 'SIGSTOP');
  // ext4 knows this call of XFS too.
  await mustRun('xfs_io', ['-x', '-c', 'shutdown', folder]);
  await user.kill();
  await assert.rejects(mkdir(join(folder, 'after-the-cut')), { code: 'EIO' });
  await mustRun('umount', [folder]);
  await mustRun('mount', ['-o', 'loop', image, folder]);
  await useDirectIo(folder);
}

const statColumns = { writes: 4, writtenSectors: 6 } as const;

async function deviceCounter({ device }: LoopVolume, name: keyof typeof statColumns): Promise<number> {
  const fields = (await readFile(`/sys/dev/block/${device}/stat`, 'utf8')).trim().split(/\s+/);
  return Number(fields[statColumns[name]]);
}

/** All bytes that the device has written, including the journal. */
export const deviceBytesOf = async (volume: LoopVolume): Promise<number> =>
  (await deviceCounter(volume, 'writtenSectors')) * sectorBytes;

/** All write operations that the device has completed, including those of the journal. */
export const deviceWritesOf = (volume: LoopVolume): Promise<number> => deviceCounter(volume, 'writes');
