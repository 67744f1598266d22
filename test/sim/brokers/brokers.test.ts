/**
 * Whole brokers under random faults: three clusters in one simulated world, with writers and readers. No acknowledged record may be
 * lost, moved or changed, and every writer must make progress after the last fault. TEST_SCALE multiplies the number of worlds,
 * CAUDAL_SEED the first seed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './run.ts';

const seeds = seedCount(4);
const firstSeed = seedOfRun(1);

test(`${seeds} simulated worlds lose no acknowledged record`, async (t) => {
  let acknowledgements = 0;
  let faults = 0;
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  for (const result of await mapInOwnThread(import.meta.resolve('./run.ts'), run, all)) {
    acknowledgements += result.acknowledgements;
    faults += result.faults.length;
  }
  t.diagnostic(`seeds from ${firstSeed}: ${acknowledgements} records acknowledged, ${faults} faults`);
});

test('runs with the same seed are identical', async () => {
  const first = await run(firstSeed);
  assert.deepEqual(await run(firstSeed), first);
  assert.notEqual((await run(firstSeed + 1)).trace, first.trace);
});
