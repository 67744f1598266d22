/** Tests that the simulation of a folder (`run` in `hunt.ts`) finds its planted bugs (`mutants.ts`). See docs/internals/testing.md. */
import { relative } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Hunter } from './hunter.ts';
import type { HuntedBug } from './planted-bug.ts';
import { bugsOfRun, rotationSeed } from './rotation.ts';
import { countOfRun } from '../seed.ts';

/** `caller` is the `import.meta.url` of the test. A hunt gives up after `seedsMax` seeds. */
export function findsEachBug(caller: string, bugs: readonly HuntedBug[], seedsMax: number): void {
  hunt(caller, bugs, { seedsMax });
}

/** For a slow simulation: plants `count` bugs, which change with the day of the commit. CAUDAL_MUTANTS sets another count; `make hunts` plants all. */
export function findsSomeBugs(
  caller: string,
  bugs: readonly HuntedBug[],
  { count, seedsMax }: { readonly count: number; readonly seedsMax: number },
): void {
  const seed = rotationSeed();
  const chosen = bugsOfRun(bugs, countOfRun('CAUDAL_MUTANTS', count), seed);
  const replay = `CAUDAL_HUNT_SEED=${seed} CAUDAL_MUTANTS=${chosen.length} node --test ${relative('.', fileURLToPath(caller))}`;
  hunt(caller, chosen, {
    seedsMax,
    note: `This run plants ${chosen.length} of ${bugs.length} bugs. Replay: ${replay}`,
  });
}

function hunt(
  caller: string,
  bugs: readonly HuntedBug[],
  { seedsMax, note }: { readonly seedsMax: number; readonly note?: string },
): void {
  const hunter = new Hunter(new URL('.', caller), seedsMax);
  after(() => hunter.close());
  // As a filler, a hunt may wait for a processor for many minutes.
  const timeout = countOfRun('TEST_FILE_LIMIT_MS', 900_000);
  for (const bug of bugs)
    test(`finds the bug: ${bug.name}`, { timeout }, async (t) => {
      if (note !== undefined) t.diagnostic(note);
      const { seed, message } = await hunter.find(bug, t.signal).catch((error: unknown) => {
        // The report of a run shows only the errors.
        throw note === undefined ? error : new Error(note, { cause: error });
      });
      t.diagnostic(`seed ${seed}: ${message.split('\n')[0]}`);
      if (seed !== (bug.seed ?? 1))
        t.diagnostic(`To save the search, set \`seed: ${seed}\` for "${bug.name}".`);
    });
}
