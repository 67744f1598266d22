/**
 * Debian packages that tests install on demand. Only root can install them. For other users, a missing package is a reason to skip
 * a test (see toolchain.ts).
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { mustRun, run } from '../process.ts';

const installTries = 10;
const installRetryMs = 5_000;

/** A command that exits with code 0 if the package is installed. */
export type Probe = readonly [string, ...string[]];

const ready = new Map<string, Promise<void>>();

/** Finds a command in PATH, /usr/sbin or /sbin. */
export const commandProbe = (command: string): Probe => [
  'sh',
  '-c',
  `PATH="$PATH:/usr/sbin:/sbin"; command -v ${command}`,
];

export const has = (command: string): Promise<boolean> => succeeds(commandProbe(command));

async function succeeds([command, ...args]: Probe): Promise<boolean> {
  const output = await run(command, args).catch(() => undefined);
  return output?.code === 0;
}

/** Installs the package unless `probe` succeeds. */
export function installPackage(name: string, probe: Probe): Promise<void> {
  let installed = ready.get(name);
  if (installed === undefined) {
    installed = install(name, probe);
    ready.set(name, installed);
  }
  return installed;
}

async function install(name: string, probe: Probe): Promise<void> {
  if (await succeeds(probe)) {
    return;
  }
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const flags = ['install', '-y', '-qq', '--no-install-recommends', name];
  // Another installation may hold the package manager's lock for a while.
  for (let attempt = 1; ; attempt++) {
    try {
      await mustRun('apt-get', flags, { env, timeoutMs: 300_000 });
      return;
    } catch (error) {
      if (attempt === installTries) {
        throw error;
      }
      await run('apt-get', ['update', '-qq'], { env, timeoutMs: 300_000 });
      await sleep(installRetryMs);
    }
  }
}

/** Downloads a package and unpacks it into `folder`. That starts no service, and needs no root. */
export async function unpackPackage(name: string, folder: string): Promise<void> {
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const inFolder = (command: string): readonly [string, readonly string[]] => [
    'sh',
    ['-c', `cd "$1" && ${command}`, 'sh', folder],
  ];
  const options = { env, timeoutMs: 300_000 };
  const first = await run(...inFolder(`apt-get download -qq ${name}`), options);
  if (first.code !== 0) {
    await run('apt-get', ['update', '-qq'], options);
    await mustRun(...inFolder(`apt-get download -qq ${name}`), options);
  }
  await mustRun(...inFolder(`dpkg-deb -x ${name}_*.deb . && rm ${name}_*.deb`), options);
}
