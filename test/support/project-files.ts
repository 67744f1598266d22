/** Lists the files of the project, in a clone and in a source archive. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';

/** Returns the sorted paths from `root`. Git knows best which files belong to a clone, so it is asked if it is there. */
export function projectFiles(root: string): string[] {
  return (trackedByGit(root) ?? notIgnored(root)).sort();
}

function trackedByGit(root: string): string[] | undefined {
  // An archive may lie inside another repository, which does not track its files.
  if (!existsSync(join(root, '.git'))) return undefined;
  const git = spawnSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8', maxBuffer: Infinity });
  if (git.status !== 0) return undefined;
  return git.stdout.split('\0').filter((path) => path !== '' && existsSync(join(root, path)));
}

function notIgnored(root: string): string[] {
  const lines = readFileSync(join(root, '.gitignore'), 'utf8').split(/\r?\n/);
  const patterns = ['.git', ...lines.filter((line) => line !== '' && !line.startsWith('#'))];
  const filesIn = (folder: string): string[] =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      const last = patterns.findLast((pattern) => matches(pattern, path, entry.isDirectory()));
      if (last !== undefined && !last.startsWith('!')) return [];
      return entry.isDirectory() ? filesIn(path) : [path];
    });
  return filesIn('');
}

/** As in Git, a pattern with a leading or inner slash starts at the root, and one with a final slash only matches folders. */
function matches(pattern: string, path: string, isFolder: boolean): boolean {
  if (pattern.endsWith('/') && !isFolder) return false;
  const glob = pattern.replace(/^!|\/$/g, '');
  const subject = glob.includes('/') ? path : path.slice(path.lastIndexOf('/') + 1);
  const wanted = glob.replace(/^\//, '');
  return /[*?[]/.test(wanted) ? matchesGlob(subject, wanted) : subject === wanted;
}
