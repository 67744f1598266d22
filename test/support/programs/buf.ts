// buf, a compiler of .proto files, from the npm package of its makers. It is installed once into the cache.

import { join } from 'node:path';

import { cached } from '../cache.ts';
import { mustRun } from '../process.ts';

const bufPackage = '@bufbuild/buf@1.76.0';
const installLimitMs = 300_000;

/** Returns the command. The package's script starts the program for this platform. */
export async function bufCommand(): Promise<readonly [string, string]> {
  const folder = await cached('buf', bufPackage, async (into) => {
    const flags = ['--prefix', into, '--ignore-scripts', '--no-audit', '--no-fund'];
    await mustRun('npm', ['install', ...flags, bufPackage], { cwd: into, timeoutMs: installLimitMs });
  });
  return [process.execPath, join(folder, 'node_modules/@bufbuild/buf/bin/buf')];
}
