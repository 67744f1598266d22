// Simulates clusters of 3 to 7 brokers with a real controller: random faults, moves and elections. See sim-cluster.ts for the checks.
// TEST_SCALE multiplies the number of runs. CAUDAL_SEED sets the first seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ControllerRun } from './run.ts';

const runs = seedCount(inCi(100, 300));
const firstSeed = seedOfRun(1);

test(`the controller gives up no committed record in ${runs} runs`, () => {
  let done = 0;
  for (let seed = firstSeed; seed < firstSeed + runs; seed++, done++) {
    try {
      new ControllerRun(seed).run();
    } catch (error) {
      throw new Error(`CAUDAL_SEED=${seed}`, { cause: error });
    }
  }
  assert.equal(done, runs);
});
