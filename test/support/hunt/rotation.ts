/**
 * Chooses the planted bugs of one run. The choice follows the day of the commit, so a developer can run what CI will run, also after one more
 * commit. Each day continues in the list where the day before has ended, so that all bugs get their turn.
 */
import { spawnSync } from 'node:child_process';
import { countOfRun } from '../seed.ts';

const daySeconds = 86_400;

/** CAUDAL_HUNT_SEED, or the number of the commit's day. The runner chooses the files of rotating suites by it too. It is 0 without Git. */
export function rotationSeed(): number {
  const git = spawnSync('git', ['log', '-1', '--format=%at'], { cwd: import.meta.dirname, encoding: 'utf8' });
  return countOfRun('CAUDAL_HUNT_SEED', git.status === 0 ? Math.floor(Number(git.stdout) / daySeconds) : 0);
}

/** The chosen bugs are neighbours in the list, because neighbours often share their control run. */
export function bugsOfRun<Bug>(bugs: readonly Bug[], count: number, seed: number): Bug[] {
  const first = (seed * count) % bugs.length;
  return [...bugs.slice(first), ...bugs.slice(0, first)].slice(0, count);
}
