/**
 * Whole clusters under random faults: three or five brokers with a metadata quorum, replicated partitions and consumer groups. No
 * acknowledged record is lost, and everything goes on after the last fault. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the
 * first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './run.ts';

const seeds = seedCount(inCi(2, 5));
/** Seed 4 has five brokers, and splits frames. */
const firstSeed = seedOfRun(inCi(3, 1));

test(`clusters lose no acknowledged record under faults, and recover; a seed repeats its run (${seeds} seeds)`, async (t) => {
  let acknowledgements = 0;
  let faults = 0;
  let leaderChanges = 0;
  let hours = 0;
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), run, [...all, firstSeed]);
  assert.deepEqual(results.pop(), results[0]);
  for (const result of results) {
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
