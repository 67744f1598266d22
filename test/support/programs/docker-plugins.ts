/** `docker compose` and `docker buildx` for tests: those of this machine, or else those of conda-forge, installed into the cache. */
import { globSync } from 'node:fs';
import { mkdir, realpath, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cached } from '../cache.ts';
import { has } from './debian-package.ts';
import { mustRun, run } from '../process.ts';

const versions = { compose: '5.5.1', buildx: '0.34.1' };
type Plugin = keyof typeof versions;

const isInstalled = async (plugin: Plugin): Promise<boolean> =>
  (await run('docker', [plugin, 'version']).catch(() => undefined))?.code === 0;

/** The reason to skip tests that need the plugin, or false. */
export async function skipWithoutPlugin(plugin: Plugin): Promise<string | false> {
  if ((await isInstalled(plugin)) || (await has('micromamba'))) return false;
  const reason = `this machine lacks docker ${plugin}, and micromamba to install it`;
  if (process.env['REQUIRE_ALL_CLIENTS'] === '1') throw new Error(reason);
  return reason;
}

/** Makes sure that the docker command finds the plugin, in this process and its children. */
export async function usePlugin(plugin: Plugin): Promise<void> {
  if (await isInstalled(plugin)) return;
  process.env['DOCKER_CONFIG'] = await cached('docker-plugins', JSON.stringify(versions), async (into) => {
    const conda = join(into, 'conda');
    const target = ['--root-prefix', conda, '--prefix', join(conda, 'programs')];
    const packages = Object.entries(versions).map(([name, version]) => `docker-${name}=${version}`);
    const source = ['--override-channels', '--channel', 'conda-forge', '--no-deps', ...packages];
    await mustRun('micromamba', ['create', '--yes', '--quiet', ...target, ...source], { timeoutMs: 600_000 });
    await mkdir(join(into, 'cli-plugins'));
    for (const name of Object.keys(versions).map((one) => `docker-${one}`)) {
      const [program] = globSync(join(conda, 'programs/**/{bin,cli-plugins}', name));
      await rename(await realpath(program!), join(into, 'cli-plugins', name));
    }
    await rm(conda, { recursive: true, force: true });
  });
}
