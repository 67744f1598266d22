/** A single broker under random faults, with the clients and the checks of a cluster (`brokers-under-faults.ts`). */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, seedCount } from '../../support/length.ts';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runAlone } from './run.ts';

const seeds = seedCount(inCi(2, 4));
/** Seed 4 splits frames. */
const firstSeed = seedOfRun(inCi(3, 1));

test(`a single broker loses no acknowledged record under faults, and recovers (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), runAlone, all);
  const acknowledgements = results.reduce((sum, result) => sum + result.acknowledgements, 0);
  t.diagnostic(`seeds from ${firstSeed}: ${acknowledgements} records acknowledged`);
  assert.ok(acknowledgements > 10 * seeds);
  assert.equal(new Set(results.map(({ trace }) => trace)).size, seeds, 'each seed gives another run');
});
