/**
 * The releases that today's code must be compatible with. Each has a committed list of its offers in lists/. Its program comes from
 * the git history, with the packages of its own lock file. Today's bundler builds it, which saves the installation of its own tools.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cached, stampOf } from '../../support/cache.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { mustRun } from '../../support/process.ts';
import { root } from '../../support/repository.ts';
import { type OfferList, readLists } from './offers/lists.ts';

export interface Release extends OfferList {
  /** The first eight digits of the commit. */
  readonly name: string;
}

export interface Build {
  /** The folder of the source. */
  readonly root: string;
  /** The `caudal` command. */
  readonly program: readonly string[];
}

export const today: Build = { root, program: [caudalCommand] };
export const listsFolder: string = join(import.meta.dirname, 'lists');

/** The files from which a release starts its worker threads, and their sources. Releases before 0.2.0 have none. */
const threadEntries = {
  'dist/conversion-thread.js': 'broker/os/conversion/thread-main.ts',
  'dist/range-thread.js': 'broker/os/file-ranges/thread-main.ts',
  'dist/schema-thread.js': 'broker/os/schema-checks/thread-main.ts',
};

/** Oldest first. */
export const releases = (): readonly Release[] =>
  readLists(listsFolder).map((list) => ({ ...list, name: list.commit.slice(0, 8) }));

/** Installs the packages that `code` needs. A release lists those that its own build would bundle among its tools, as devDependencies. */
async function installPackages(folder: string, code: string): Promise<void> {
  const file = join(folder, 'package.json');
  const manifest = JSON.parse(await readFile(file, 'utf8')) as Readonly<
    Record<'dependencies' | 'devDependencies', Record<string, string>>
  >;
  for (const [name, version] of Object.entries(manifest.devDependencies)) {
    if (!new RegExp(`(?:from |import ?\\(?|require\\S*\\()"${name}["/]`).test(code)) continue;
    manifest.dependencies[name] = version;
    delete manifest.devDependencies[name];
  }
  await writeFile(file, JSON.stringify(manifest));
  // Unlike `npm ci`, this command works out again which packages are only for development. It keeps the versions of the lock file.
  const install = ['install', '--omit=dev', '--ignore-scripts', '--prefer-offline', '--no-audit'];
  await mustRun('npm', [...install, '--loglevel=error'], { cwd: folder, timeoutMs: 600_000 });
}

/** Bundles the command and the entries of its threads, and returns their code. */
async function bundle(folder: string): Promise<string> {
  const { build } = await import('rolldown');
  const options = { cwd: folder, platform: 'node', external: /^[^./]/ } as const;
  const input = join(folder, 'cli/main.ts');
  const built = [await build({ ...options, input, output: { dir: join(folder, 'dist/chunks') } })];
  for (const [file, source] of Object.entries(threadEntries)) {
    const entry = join(folder, source);
    if (existsSync(entry))
      built.push(await build({ ...options, input: entry, output: { file: join(folder, file) } }));
  }
  const code = built
    .flatMap(({ output }) => output.map((file) => (file.type === 'chunk' ? file.code : '')))
    .join('');
  for (const [, file] of code.matchAll(/"([\w-]+-thread\.js)"/g))
    if (!existsSync(join(folder, 'dist', file!)))
      throw new Error(`the release starts a thread from ${file}; add its source to threadEntries`);
  return code;
}

export async function buildOf(commit: string): Promise<Build> {
  const folder = await cached(
    `release-${commit.slice(0, 8)}`,
    await stampOf([import.meta.filename], commit),
    async (target) => {
      const archive = join(target, 'source.tar');
      await mustRun('git', ['archive', '--output', archive, commit, '.', ':!test', ':!bench'], { cwd: root });
      await mustRun('tar', ['-xf', archive, '-C', target]);
      await rm(archive);
      const code = await bundle(target);
      // The console does not start without a page. Tests use only its API, so the page is empty.
      await mkdir(join(target, 'dist/console/assets'), { recursive: true });
      await writeFile(join(target, 'dist/console/index.html'), '');
      await installPackages(target, code);
    },
  );
  const node = [process.execPath, '--disable-warning=ExperimentalWarning'];
  return {
    root: folder,
    program: ['env', 'UV_THREADPOOL_SIZE=12', ...node, join(folder, 'dist/chunks/main.js')],
  };
}
