/**
 * Finds the files of an edge: its starting points, and all that they import.
 *
 * Two kinds of imports are not followed, because nearly every change would then run every edge:
 * - Imports of the broker and of its simulated machines. The `always` files of an edge test it with the broker.
 * - Imports of the product by test code, which uses it as a tool. The tested product is a starting point.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isInside } from './suites.ts';

/** It also matches in comments and strings. That can only add a file. */
const relativeImport = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"]+)['"]/g;

function isFollowed(from: string, to: string): boolean {
  if (isInside(to, 'broker') || isInside(to, 'test/sim/world')) return false;
  return !isInside(from, 'test') || isInside(to, 'test') || isInside(to, 'scripts');
}

const isUnitTest = (path: string): boolean => path.endsWith('.test.ts') && !isInside(path, 'test');

/** Returns the content of each file. A start has the files that Git does not ignore, so none without Git. */
export function reachedFiles(starts: readonly string[], root: string): ReadonlyMap<string, Buffer> {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...starts];
  const git = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity });
  const listed = git.status === 0 ? git.stdout.split('\0').slice(0, -1) : [];
  const paths = new Set(listed.filter((path) => !isUnitTest(path)));
  const files = new Map<string, Buffer>();
  // A set also visits what is added while it is iterated.
  for (const path of paths) {
    // Git also lists deleted files, and links to folders.
    if (statSync(join(root, path), { throwIfNoEntry: false })?.isFile() !== true) continue;
    const content = readFileSync(join(root, path));
    files.set(path, content);
    if (!/\.[cm]?[jt]sx?$/.test(path)) continue;
    for (const [, name] of content.toString().matchAll(relativeImport)) {
      const imported = join(dirname(path), name!);
      if (isFollowed(path, imported)) paths.add(imported);
    }
  }
  return files;
}
