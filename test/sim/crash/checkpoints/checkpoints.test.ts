// Runs the histories of mutation-run.ts. TEST_SCALE multiplies their number.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, scaled } from '../../../support/length.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { run } from './mutation-run.ts';

test('no crash loses a record or a producer, with or without the journal', async () => {
  const first = seedOfRun(1);
  for (let seed = first; seed < first + scaled(inCi(30, 100)); seed++)
    await assert.doesNotReject(async () => run(seed, []));
});
