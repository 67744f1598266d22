/**
 * All nodes of a cluster have the same metadata at the same offset, and no answered command is lost, while controllers die and voters are
 * added. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run } from './metadata-under-faults.ts';

const seeds = seedCount(10);
const firstSeed = seedOfRun(1);

test(`metadata under faults is the same on all nodes (${seeds} seeds)`, async (t) => {
  let answers = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) answers += await run(seed);
  t.diagnostic(`${answers} answered commands`);
  assert.ok(answers > 50 * seeds);
});
