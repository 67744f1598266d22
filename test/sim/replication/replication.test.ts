/**
 * Replicated partitions on three brokers under random faults. No acknowledged record is lost, and all replicas are equal in the end.
 * TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { scenario } from '../scenario/scenario.ts';
import { run } from './run.ts';
import { stories } from './stories.ts';

const seeds = seedCount(3);
const firstSeed = seedOfRun(1);

test(`replicated partitions lose no acknowledged record under faults (${seeds} seeds)`, async (t) => {
  let acknowledgements = 0;
  let faults = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const result = await run(seed);
    acknowledgements += result.acknowledgements;
    faults += result.faults.length;
  }
  t.diagnostic(`seeds from ${firstSeed}: ${acknowledgements} records acknowledged, ${faults} faults`);
  assert.ok(acknowledgements > 10 * seeds);
});

for (const [title, story] of Object.entries(stories)) scenario(title, story);
