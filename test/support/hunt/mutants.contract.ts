/** Tests that the simulation of a folder (`run` in `hunt.ts`) finds its planted bugs (`mutants.ts`). See docs/internals/testing.md. */
import { after, test } from 'node:test';
import { Hunter } from './hunter.ts';
import type { HuntedBug } from './planted-bug.ts';
import { countOfRun } from '../seed.ts';

/** For a slow simulation: the first bugs of its list. CAUDAL_MUTANTS sets another count; `make hunts` plants all. */
export const firstBugs = <Bug>(bugs: readonly Bug[], count: number): readonly Bug[] =>
  bugs.slice(0, countOfRun('CAUDAL_MUTANTS', count));

/** `caller` is the `import.meta.url` of the test. A hunt gives up after `seedsMax` seeds. */
export function findsEachBug(caller: string, bugs: readonly HuntedBug[], seedsMax: number): void {
  const hunter = new Hunter(new URL('.', caller), seedsMax);
  after(() => hunter.close());
  // As a filler, a hunt may wait for a processor for many minutes.
  const timeout = countOfRun('TEST_FILE_LIMIT_MS', 900_000);
  for (const bug of bugs)
    test(`finds the bug: ${bug.name}`, { timeout }, async (t) => {
      const { seed, message } = await hunter.find(bug, t.signal);
      t.diagnostic(`seed ${seed}: ${message.split('\n')[0]}`);
      if (seed !== (bug.seed ?? 1))
        t.diagnostic(`To save the search, set \`seed: ${seed}\` for "${bug.name}".`);
    });
}
