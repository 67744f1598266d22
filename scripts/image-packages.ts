/**
 * The production packages of the image, without the files that only developers need (types, sources, maps, documents). The licences
 * stay. `node scripts/image-packages.ts FOLDER [ARCHITECTURE]` is a step of the Dockerfile: it installs the packages for Linux on that
 * processor, whatever this machine is, and copies them to FOLDER. It imports no other file, so that Docker can cache the step.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

const forDevelopersOnly = /\.(?:d\.[cm]?ts|[cm]?ts|map|md|markdown)$|\.(?:test|spec)\.[cm]?js$/;
/** Docker's name of each supported processor, with npm's. */
const processors: Readonly<Record<string, string>> = { amd64: 'x64', arm64: 'arm64' };

/** Copies the production packages that are installed in `root`. */
function stagePackages(root: string, target: string): void {
  // The exit code is ignored: it is 1 when an optional peer dependency is missing, but the list is complete.
  const list = ['ls', '--omit=dev', '--all', '--parseable', '--prefix', root];
  const folders = spawnSync('npm', list, { encoding: 'utf8' })
    .stdout.split('\n')
    .filter((line) => line.includes('node_modules') && !line.includes(join('node_modules', '@types')));
  if (folders.length === 0) throw new Error('npm lists no production packages: run `npm ci` first');
  const filter = (source: string): boolean =>
    basename(source) !== 'node_modules' && !forDevelopersOnly.test(source);
  for (const folder of folders)
    cpSync(folder, join(target, relative(root, folder)), { recursive: true, filter });
}

if (import.meta.main) {
  const [target = '', architecture] = process.argv.slice(2);
  const cpu = architecture === undefined ? process.arch : processors[architecture];
  if (cpu === undefined) throw new Error(`the image supports amd64 and arm64, not ${architecture}`);
  const platform = ['--os=linux', `--cpu=${cpu}`, '--libc=glibc'];
  const quiet = ['--no-audit', '--no-fund', '--loglevel=error'];
  execFileSync('npm', ['ci', '--omit=dev', '--ignore-scripts', ...platform, ...quiet], { stdio: 'inherit' });
  stagePackages(process.cwd(), target);
}
