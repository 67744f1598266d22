/** Tests that the simulation of a folder (`run` in `mutation-run.ts`) finds its planted bugs (`mutants.ts`). See docs/internals/simulations.md. */
import { after, test } from 'node:test';
import { MutationTester } from './mutation-tester.ts';
import type { Mutant } from './planted-bug.ts';

/** A bug can cause an endless loop, and the long form has no time limit that would end it. */
const searchLimitMs = 3_600_000;

/** `caller` is the `import.meta.url` of the test. A mutation test gives up after `seedsMax` seeds. */
export function findsEachBug(caller: string, bugs: readonly Mutant[], seedsMax: number): void {
  const tester = new MutationTester(new URL('.', caller), seedsMax);
  after(() => tester.close());
  for (const bug of bugs)
    test(`finds the bug: ${bug.name}`, { timeout: searchLimitMs }, async (t) => {
      const { seed, message } = await tester.find(bug, t.signal);
      t.diagnostic(`seed ${seed}: ${message.split('\n')[0]}`);
      if (seed !== (bug.seed ?? 1))
        t.diagnostic(`To save the search, set \`seed: ${seed}\` for "${bug.name}".`);
    });
}
