/**
 * Tests that a simulation finds planted bugs. `plant.ts` plants one from `mutants.ts` in the folder of the test, and `hunt.ts` in the
 * same folder runs the simulation until a check fails.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { countOfRun } from './seed.ts';

export interface HuntedBug {
  readonly name: string;
  /** The first seed of the hunt. */
  readonly seed?: number;
  /** Arguments of the hunt. */
  readonly words?: readonly string[];
}

/** `caller` is the `import.meta.url` of the test. */
export function findsEachBug(caller: string, bugs: readonly HuntedBug[]): void {
  const plant = fileURLToPath(new URL('plant.ts', import.meta.url));
  const huntFile = fileURLToPath(new URL('hunt.ts', caller));
  for (const { name, seed = 1, words = [] } of bugs)
    test(`finds the bug: ${name}`, (t) => {
      const hunt = spawnSync(process.execPath, ['--import', plant, huntFile, ...words], {
        env: { ...process.env, CAUDAL_MUTANT: name, CAUDAL_SEED: String(seed) },
        encoding: 'utf8',
        // As a filler, a hunt may wait for a processor for many minutes.
        timeout: countOfRun('TEST_FILE_LIMIT_MS', 300_000),
      });
      t.diagnostic(hunt.stdout.trim());
      assert.equal(hunt.status, 9, `${hunt.stdout}${hunt.stderr}`);
    });
}
