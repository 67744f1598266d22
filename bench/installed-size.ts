/**
 * Installed size of a broker, as the sum of apparent file sizes in bytes:
 * - Kafka: the jars and a headless Java runtime,
 * - Caudal: the Node binary, the compiled code and the production packages, as in the image.
 */
import { lstat, mkdtemp, readdir, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stageCode } from '../scripts/image-code.ts';
import { stagePackages } from '../scripts/image-packages.ts';
import { kafkaJars } from '../test/support/programs/java.ts';
import type { PeerName } from '../test/support/peer.ts';
import { mustRun, run } from '../test/support/process.ts';

/** Parts of a JDK that a Java runtime does not have. */
const developmentOnly = ['jmods', 'include', 'man', 'lib/src.zip', 'lib/ct.sym', 'demo'];

export async function installedBytes(kind: PeerName): Promise<number> {
  return kind === 'kafka'
    ? (await bytesUnder(await kafkaJars())) + (await javaRuntimeBytes())
    : caudalBytes();
}

async function caudalBytes(): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'caudal-size-'));
  try {
    for (const stage of [stageCode, stagePackages]) stage(dirname(import.meta.dirname), folder);
    return (await bytesUnder(folder)) + (await bytesUnder(await realpath(process.execPath)));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Size of the headless Java runtime: from the Debian package that owns `java`, otherwise the size of the JDK folder without
 * `developmentOnly`.
 */
async function javaRuntimeBytes(): Promise<number> {
  const found = (await mustRun('sh', ['-c', 'command -v java'])).stdout.toString().trim();
  const java = await realpath(found);
  const owner = await run('dpkg', ['-S', java]).catch(() => undefined);
  const name = owner?.code === 0 ? owner.stdout.toString().split(':')[0] : undefined;
  if (name !== undefined) {
    // The field is in KiB.
    const size = await mustRun('dpkg-query', ['-W', '-f', '${Installed-Size}', name]);
    return Number(size.stdout.toString()) * 1024;
  }
  const home = dirname(dirname(java));
  let bytes = await bytesUnder(home);
  for (const path of developmentOnly) {
    bytes -= await bytesUnder(join(home, path)).catch(() => 0);
  }
  return bytes;
}

async function bytesUnder(path: string): Promise<number> {
  const own = await lstat(path);
  if (!own.isDirectory()) {
    return own.size;
  }
  let bytes = 0;
  for (const entry of await readdir(path)) {
    bytes += await bytesUnder(join(path, entry));
  }
  return bytes;
}
