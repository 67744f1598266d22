// Runs the planner of replicas and leaderships on random clusters. TEST_SCALE multiplies their number. CAUDAL_SEED sets the first seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { RandomCluster } from './random-cluster.ts';

const seeds = seedCount(100);
const firstSeed = seedOfRun(1);

test(`plans keep zones and come to an end in ${seeds} random clusters`, () => {
  let moves = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
    try {
      moves += new RandomCluster(seed).run();
    } catch (error) {
      throw new Error(`CAUDAL_SEED=${seed}`, { cause: error });
    }
  // A single cluster may need no move.
  if (seeds > 1) assert.ok(moves > 10 * seeds);
});
