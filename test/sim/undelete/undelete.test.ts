/**
 * Deletions and undeletes in whole clusters under random faults (`undeleting-cluster.ts`). TEST_SCALE multiplies the number of seeds,
 * CAUDAL_SEED the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './run.ts';

const seeds = seedCount(2);
const firstSeed = seedOfRun(1);

test(`each undeleted topic has exactly its own records, configuration and offsets (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), run, all);
  const records = results.reduce((sum, result) => sum + result.acknowledgements, 0);
  t.diagnostic(`seeds from ${firstSeed}: ${records} records checked`);
  assert.ok(records > 0);
});
