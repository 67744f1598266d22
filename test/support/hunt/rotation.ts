/** Chooses the planted bugs of one run. The choice follows the commit, so a run can be repeated, and many runs together plant all bugs. */
import { spawnSync } from 'node:child_process';
import { countOfRun } from '../seed.ts';

/** CAUDAL_HUNT_SEED, or the first 32 bits of the commit's hash. It is 0 in a copy of the source without Git. */
export function rotationSeed(): number {
  const git = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' });
  return countOfRun('CAUDAL_HUNT_SEED', git.status === 0 ? Number.parseInt(git.stdout.slice(0, 8), 16) : 0);
}

/** The chosen bugs are neighbours in the list, because neighbours often share their control run. */
export function bugsOfRun<Bug>(bugs: readonly Bug[], count: number, seed: number): Bug[] {
  const first = seed % bugs.length;
  return [...bugs.slice(first), ...bugs.slice(0, first)].slice(0, count);
}
