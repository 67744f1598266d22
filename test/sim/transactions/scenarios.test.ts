// Plays each scenario of transactions on three simulated brokers. CAUDAL_SEED is the first seed, and TEST_SCALE their number.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { scenarios } from './scenarios.ts';
import { Fixture } from './fixture.ts';

const first = seedOfRun(1);

for (let seed = first; seed < first + seedCount(1); seed++)
  for (const [title, scenario] of Object.entries(scenarios))
    test(`${title} (seed ${seed})`, () => assert.doesNotReject(Fixture.play(seed, scenario)));
