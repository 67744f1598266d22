/** Programs and tests in Go, built once and cached. The go.mod and go.sum of each module pin the clients. */
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cached, stampOf } from '../cache.ts';
import { mustRun } from '../process.ts';

const here = dirname(fileURLToPath(import.meta.url));
const moduleFolder = join(here, '../../clients/conformance/drivers/go');

/**
 * Without inlining and debug information, and with `compilerEnvironment`, a build needs about a third less CPU time. Builds with the same
 * flags share their compiled packages. A later `-gcflags` or `-ldflags` replaces the one here.
 */
export const quickBuild: readonly string[] = ['-gcflags=all=-l -dwarf=false', '-ldflags=-s -w'];
export const compilerEnvironment: Readonly<Record<string, string>> = { GOGC: '400' };

/** The path of one driver's binary, from conformance/drivers/go. All drivers of the module are built together. */
export async function goDriver(
  name: 'franz-go' | 'sarama' | 'kafka-go' | 'franz-endurance' | 'lag-monitors',
): Promise<string> {
  return join(await buildGo('go-drivers', moduleFolder), name);
}

/** Builds all programs of a Go module. Returns the folder with the binaries, which is cached under `name`. */
export function buildGo(name: string, module: string): Promise<string> {
  return goOutput(name, module, (target) => ['build', ...quickBuild, '-o', `${target}/`, './...']);
}

/** Like `buildGo`, for the load of a measurement. */
export function buildOptimizedGo(name: string, module: string): Promise<string> {
  return goOutput(name, module, (target) => ['build', '-o', `${target}/`, './...']);
}

/** Builds the tests of a package that the Go module requires, as a program. Returns its path. */
export async function buildGoTests(name: string, module: string, testedPackage: string): Promise<string> {
  const program = 'package.test';
  const folder = await goOutput(name, module, (target) => [
    'test',
    '-c',
    ...quickBuild,
    '-o',
    join(target, program),
    testedPackage,
  ]);
  return join(folder, program);
}

interface GoBuild {
  readonly main?: string;
  readonly tags?: string;
  /** Further flags of `go build`. */
  readonly flags?: readonly string[];
}

/** Builds the program of a published module (`path@version`) from its unmodified source. Returns its path. */
export async function buildPublishedGo(
  name: string,
  module: string,
  { main = '.', tags = '', flags = [] }: GoBuild = {},
): Promise<string> {
  const timeoutMs = 1_800_000;
  const folder = await cached(name, [module, tags, ...flags].join(' '), async (into) => {
    const download = await mustRun('go', ['mod', 'download', '-json', module], { cwd: into, timeoutMs });
    const { Dir: source } = JSON.parse(download.stdout.toString()) as { Dir: string };
    const build = ['build', ...quickBuild, ...flags, '-tags', tags, '-o', join(into, name), main];
    await mustRun('go', build, { cwd: source, env: compilerEnvironment, timeoutMs });
  });
  return join(folder, name);
}

async function goOutput(
  name: string,
  module: string,
  args: (target: string) => readonly string[],
): Promise<string> {
  const entries = await readdir(module, { recursive: true });
  const sources = entries.filter((file) => /\.go$|go\.(mod|sum)$/.test(file)).toSorted();
  const stamp = await stampOf(sources.map((file) => join(module, file)));
  return cached(name, stamp, async (target) => {
    await mustRun('go', args(target), { cwd: module, env: compilerEnvironment, timeoutMs: 600_000 });
  });
}
