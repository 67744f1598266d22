/** One short run of the whole product with both kinds of recovery. product.test.ts has the random runs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runWithRecovery } from './run.ts';

test('records survive forced elections and restores, and runs with the same seed are identical', async () => {
  const seed = seedOfRun(1);
  const [first, second] = await mapInOwnThread(import.meta.resolve('./run.ts'), runWithRecovery, [
    seed,
    seed,
  ]);
  assert.deepEqual(second, first);
  for (const name of ['record from the bucket', 'election with loss', 'restore'])
    assert.ok(first!.cases.has(name), name);
});
