/** Tests that the simulation of a folder (`run` in `hunt.ts`) finds its planted bugs (`mutants.ts`). See docs/internals/simulations.md. */
import { after, test } from 'node:test';
import { Hunter } from './hunter.ts';
import type { HuntedBug } from './planted-bug.ts';

/** A bug can cause an endless loop, and the long form has no time limit that would end it. */
const huntLimitMs = 3_600_000;

/** `caller` is the `import.meta.url` of the test. A hunt gives up after `seedsMax` seeds. */
export function findsEachBug(caller: string, bugs: readonly HuntedBug[], seedsMax: number): void {
  const hunter = new Hunter(new URL('.', caller), seedsMax);
  after(() => hunter.close());
  for (const bug of bugs)
    test(`finds the bug: ${bug.name}`, { timeout: huntLimitMs }, async (t) => {
      const { seed, message } = await hunter.find(bug, t.signal);
      t.diagnostic(`seed ${seed}: ${message.split('\n')[0]}`);
      if (seed !== (bug.seed ?? 1))
        t.diagnostic(`To save the search, set \`seed: ${seed}\` for "${bug.name}".`);
    });
}
