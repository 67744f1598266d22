/**
 * Chooses the files of rotating suites for one run of CI, which would otherwise take more than an hour. Each file runs on one of three
 * days. The day is that of the commit, so a developer can run what CI will run. A file that has just changed runs on any day.
 */
import { spawnSync } from 'node:child_process';
import { crc32 } from 'node:zlib';

export const rotationDays = 3;
/** The commits of one change lie within this time. */
const recentSeconds = 6 * 3_600;

/** Returns the files that the commits of the last hours before HEAD have changed. It has none in a copy of the source without Git. */
export function recentlyChanged(repository: string): ReadonlySet<string> {
  const log = (...args: string[]): string =>
    spawnSync('git', ['log', ...args], { cwd: repository, encoding: 'utf8', maxBuffer: Infinity }).stdout ??
    '';
  const since = Number(log('-1', '--format=%ct')) - recentSeconds;
  return new Set(log(`--max-age=${since}`, '--format=', '--name-only').match(/.+/g));
}

/** The day of a file follows from its path, so new files do not move the others. */
export const isDue = (path: string, day: number, changed: ReadonlySet<string>): boolean =>
  changed.has(path) || crc32(path) % rotationDays === day % rotationDays;
