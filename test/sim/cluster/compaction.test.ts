/**
 * Whole clusters with a compacted topic under random faults (`compacted-cluster.ts`). TEST_SCALE multiplies the number of seeds. CAUDAL_SEED
 * sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runCompacted } from './run.ts';

const seeds = seedCount(2);
const firstSeed = seedOfRun(1);

test(`all replicas serve the same committed records, also after compaction (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), runCompacted, all);
  const acknowledgements = results.reduce((sum, result) => sum + result.acknowledgements, 0);
  t.diagnostic(`seeds from ${firstSeed}: ${acknowledgements} records acknowledged`);
  assert.ok(acknowledgements > 10 * seeds);
});
