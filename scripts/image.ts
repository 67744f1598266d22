/**
 * `make image`: builds the OCI image of the broker from the output of `make build`, without a network. The build context is created
 * in build/image: compiled code, the command, and the production packages of node_modules without the files that only developers
 * need (types, sources, maps, documents). The licences stay. Invariant: the Dockerfile bundles and downloads nothing, so the image
 * contains exactly what was tested.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface ImageOptions {
  /** Repository and tag of the result. */
  readonly tag: string;
  /** The folder that holds dist/, bin/, package.json and node_modules/; this checkout by default. */
  readonly root?: string;
  /** True to hide the progress of the Docker command. */
  readonly quiet?: boolean;
}

const repository = dirname(dirname(fileURLToPath(import.meta.url)));
const copied = ['dist', 'bin', 'package.json', 'LICENSE'];
const forDevelopersOnly = /\.(?:d\.[cm]?ts|[cm]?ts|map|md|markdown)$|\.(?:test|spec)\.[cm]?js$/;

export function buildImage(options: ImageOptions): void {
  const root = options.root ?? repository;
  const context = join(repository, 'build', 'image');
  stageImage(context, root);
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  const revision = output('git', ['-C', repository, 'rev-parse', 'HEAD'], 'unknown').trim();
  const labels = ['--build-arg', `VERSION=${version}`, '--build-arg', `REVISION=${revision}`];
  const quiet = options.quiet === true ? ['--quiet'] : [];
  const file = ['--file', join(repository, 'Dockerfile'), '--tag', options.tag];
  const built = spawnSync('docker', ['build', ...quiet, ...labels, ...file, context], { stdio: 'inherit' });
  if (built.status !== 0) {
    throw new Error(built.error?.message ?? `docker build ended with ${built.status}`);
  }
}

/** Creates the build context from scratch. Throws if there is no build. */
export function stageImage(context: string, root: string = repository): void {
  for (const path of ['dist', 'bin/caudal']) {
    if (!existsSync(join(root, path))) {
      throw new Error(`${path} does not exist: run \`make build\` first`);
    }
  }
  rmSync(context, { recursive: true, force: true });
  mkdirSync(context, { recursive: true });
  for (const path of copied) {
    cpSync(join(root, path), join(context, path), { recursive: true });
  }
  for (const folder of productionPackages()) {
    const filter = (source: string): boolean =>
      basename(source) !== 'node_modules' && !forDevelopersOnly.test(source);
    cpSync(folder, join(context, relative(repository, folder)), { recursive: true, filter });
  }
}

/** The folders of all production packages, including nested ones, without type declarations. */
function productionPackages(): string[] {
  const listed = output('npm', ['ls', '--omit=dev', '--all', '--parseable', '--prefix', repository], '');
  const folders = listed.split('\n').filter((line) => line.includes('node_modules'));
  if (folders.length === 0) {
    throw new Error('npm lists no production packages: run `npm ci` first');
  }
  return folders.filter((folder) => !folder.includes(join('node_modules', '@types')));
}

/**
 * Returns the standard output of a command, or `fallback` if it is empty. The exit code is ignored: `npm ls` exits with 1 when an
 * optional peer dependency is missing, but still prints its list.
 */
function output(command: string, args: readonly string[], fallback: string): string {
  const result = spawnSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  return result.stdout === null || result.stdout === '' ? fallback : result.stdout;
}

if (import.meta.main) {
  try {
    buildImage({ tag: process.argv[2] ?? 'caudal:dev' });
  } catch (error) {
    console.error(`image: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  }
}
