/**
 * The life of brokers with a controller among them, under faults from seeds. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first
 * one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './life-under-faults.ts';

const seeds = seedCount(10);
const firstSeed = seedOfRun(1);

test(`dead and silent brokers are fenced in time, healthy ones never (${seeds} seeds)`, async (t) => {
  let topics = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) topics += await run(seed);
  t.diagnostic(`${topics} topics`);
  assert.ok(topics > 10 * seeds);
});
