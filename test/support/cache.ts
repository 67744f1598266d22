/**
 * Cache for everything that tests install or build once per machine: jars, a Python environment, driver binaries. An entry is a
 * folder under ~/.cache/caudal with a stamp file next to it. It is created again when its inputs change. Invariant: a folder whose
 * stamp matches is complete. Each entry is protected by a lock folder with the process id of its owner. If the owner has exited,
 * the lock is taken over.
 */
import { createHash } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const lockWaitMs = 200;

/** The root folder of the cache. `CAUDAL_CACHE` overrides it. */
export function cacheRoot(): string {
  const base = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  return process.env['CAUDAL_CACHE'] ?? join(base, 'caudal');
}

/** A stamp that changes with the contents of any of the files or with the extra text. */
export async function stampOf(files: readonly string[], extra = ''): Promise<string> {
  const hash = createHash('sha256').update(extra);
  for (const file of files) {
    hash.update(await readFile(file));
  }
  return hash.digest('hex').slice(0, 16);
}

/** Returns the folder of an entry. If its stamp differs, `make` fills an empty folder first. */
export async function cached(
  name: string,
  stamp: string,
  make: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = join(cacheRoot(), name);
  const stampFile = `${folder}.stamp`;
  if ((await readOrEmpty(stampFile)) === stamp) {
    return folder;
  }
  await mkdir(cacheRoot(), { recursive: true });
  const unlock = await lock(`${folder}.lock`);
  try {
    if ((await readOrEmpty(stampFile)) !== stamp) {
      await rm(stampFile, { force: true });
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true });
      await make(folder);
      await writeFile(stampFile, stamp);
    }
  } finally {
    await unlock();
  }
  return folder;
}

/** Waits until no other process has the lock, and takes it. Returns the function that releases it. */
export async function lock(folder: string): Promise<() => Promise<void>> {
  const ownerFile = join(folder, 'pid');
  for (;;) {
    try {
      await mkdir(folder);
      break;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
        throw error;
      }
    }
    await sleep(lockWaitMs);
    if (await takesOver(ownerFile)) {
      break;
    }
  }
  await writeFile(ownerFile, String(process.pid));
  return () => rm(folder, { recursive: true, force: true, maxRetries: 5 });
}

/** True if the owner of a lock has exited. Of several processes that see this, only one can create the folder of the claim. */
async function takesOver(ownerFile: string): Promise<boolean> {
  const owner = await readOrEmpty(ownerFile);
  if (!(Number(owner) > 0) || isAlive(Number(owner))) {
    return false;
  }
  const isFirst = await mkdir(`${ownerFile}-${owner}-claimed`).then(
    () => true,
    () => false,
  );
  return isFirst && (await readOrEmpty(ownerFile)) === owner;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

async function readOrEmpty(file: string): Promise<string> {
  try {
    return await readFile(file, 'utf8');
  } catch {
    return '';
  }
}
