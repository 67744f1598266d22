/**
 * Whole clusters under random faults: three or five brokers with a metadata quorum, replicated partitions and consumer groups. No
 * acknowledged record is lost, and everything goes on after the last fault. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the
 * first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './run.ts';

const seeds = seedCount(5);
const firstSeed = seedOfRun(1);

test(`clusters lose no acknowledged record under faults, and recover (${seeds} seeds)`, async (t) => {
  let acknowledgements = 0;
  let faults = 0;
  let leaderChanges = 0;
  let hours = 0;
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  for (const result of await mapInOwnThread(import.meta.resolve('./run.ts'), run, all)) {
    acknowledgements += result.acknowledgements;
    faults += result.faults.length;
    leaderChanges += result.leaderChanges;
    hours += result.simulatedMs / 3_600_000;
  }
  t.diagnostic(
    `seeds from ${firstSeed}: ${hours.toFixed(2)} hours, ${acknowledgements} records acknowledged, ${faults} faults, ` +
      `${leaderChanges} changes of leaders`,
  );
  assert.ok(acknowledgements > 10 * seeds);
});

test('runs of a cluster with the same seed are identical', async () => {
  assert.deepEqual(await run(firstSeed), await run(firstSeed));
});
