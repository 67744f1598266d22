/**
 * A sick broker costs no more than a dead one, and a healthy one is never blamed. docs/internals/simulations.md lists the checks.
 * TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, seedCount } from '../../support/length.ts';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedOfRun } from '../../support/seed.ts';
import { harmless } from './harmless.ts';
import { run, runTrial } from './run.ts';
import { sicknesses } from './sicknesses.ts';

const seeds = seedCount(inCi(1, 4));
const seed = seedOfRun(1);
const module = import.meta.resolve('./run.ts');

test('writes go on and the status is true during each sickness, and no harmless trouble demotes a broker', async (t) => {
  // A bad link to the active controller only fences a broker.
  const sick = Object.entries(sicknesses).map(([name, { isOfPair }]) =>
    isOfPair ? [name, 'other'] : [name],
  );
  const trials = [...sick, ...Object.keys(harmless).map((name) => [name])].map((words) => ({ seed, words }));
  for (const { summary } of await mapInOwnThread(module, runTrial, trials)) t.diagnostic(summary);
});

test(`the same holds for random clusters and troubles, and a seed repeats its run (${seeds} seeds)`, async () => {
  const all = Array.from({ length: seeds }, (_, at) => seed + at);
  const results = await mapInOwnThread(module, run, [...all, seed]);
  assert.deepEqual(results.at(-1), results[0]);
});
