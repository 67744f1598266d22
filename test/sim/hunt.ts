/**
 * Runs a simulation with one seed after the other until a check fails. Exit code 9: a check has failed. 0: no failure was found. The
 * first seed is CAUDAL_SEED, or 1.
 *
 * The seed that found the bug last time runs first. The seeds are the same in any order, so this only saves time.
 */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { cacheRoot } from '../env/cache.ts';

export async function hunt(seedsMax: number, run: (seed: number) => unknown): Promise<void> {
  const first = Number(process.env['CAUDAL_SEED'] ?? 1);
  const simulation = basename(dirname(process.argv[1]!));
  const file = join(cacheRoot(), 'hunts', simulation, hash('sha1', process.env['CAUDAL_MUTANT'] ?? ''));
  const last = existsSync(file) ? Number(readFileSync(file, 'utf8')) : first;
  const seeds = Array.from({ length: seedsMax }, (_, at) => first + at);
  for (const seed of seeds.toSorted((a, b) => Number(b === last) - Number(a === last)))
    try {
      await run(seed);
    } catch (error) {
      if (isBrokenCode(error)) throw error;
      console.log(`found with seed ${seed}: ${(error as Error).message}`);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, String(seed));
      process.exit(9);
    }
  console.log(`nothing found with ${seedsMax} seeds`);
}

/** True if the planted code uses a name that its place does not have. It would fail in any simulation, so it proves nothing. */
function isBrokenCode(error: unknown): boolean {
  return error instanceof Error && (error instanceof ReferenceError || isBrokenCode(error.cause));
}
