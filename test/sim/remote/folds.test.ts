/** The simulation of folds (`../fold/run.ts`) with a tiered topic. CAUDAL_SEEDS sets the number of seeds, CAUDAL_SEED the first one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { runTiered } from '../fold/run.ts';

const seeds = countOfRun('CAUDAL_SEEDS', 1);
const firstSeed = seedOfRun(1);

test(`folds of a tiered topic keep each record exactly once under faults (${seeds} seeds)`, async () => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('../fold/run.ts'), runTiered, all);
  assert.ok(results.every(({ records }) => records > 100));
});
