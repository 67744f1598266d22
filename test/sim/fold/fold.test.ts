/**
 * Folds under random faults. No send fails, each committed record exists once and in order, and a compacted topic keeps the last value of
 * each key. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one. Every third seed has a compacted topic.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { run, runTiered } from './run.ts';

const firstSeed = seedOfRun(17);

async function foldUnderFaults(t: TestContext, runSeed: typeof run, seeds: number): Promise<void> {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), runSeed, all);
  const records = results.reduce((sum, result) => sum + result.records, 0);
  const phases = Map.groupBy(
    results.flatMap(({ faultPhases }) => faultPhases),
    (phase) => phase,
  );
  const faults = Array.from(phases, ([phase, { length }]) => `${length} in ${phase}`).join(', ');
  t.diagnostic(`seeds from ${firstSeed}: ${records} records; faults: ${faults}`);
  assert.ok(records > 100 * seeds);
}

test('folds of a local topic keep each record exactly once under faults', (t) =>
  foldUnderFaults(t, run, seedCount(2)));

test('folds of a tiered topic keep each record exactly once under faults', (t) =>
  foldUnderFaults(t, runTiered, seedCount(1)));
