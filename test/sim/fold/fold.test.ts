/**
 * Folds under random faults. No send fails, each committed record exists once and in order, and a compacted topic keeps the last value of
 * each key. TEST_SCALE multiplies the number of seeds, CAUDAL_SEED the first one. Every third seed has a compacted topic.
 * With CAUDAL_TIERED=1, the topic is tiered.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedCount } from '../../support/length.ts';
import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { run, runTiered } from './run.ts';

const seeds = seedCount(2);
const firstSeed = seedOfRun(17);
const isTiered = countOfRun('CAUDAL_TIERED', 0) > 0;

test(`folds keep each record exactly once under faults (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), isTiered ? runTiered : run, all);
  const records = results.reduce((sum, result) => sum + result.records, 0);
  const phases = Map.groupBy(
    results.flatMap(({ faultPhases }) => faultPhases),
    (phase) => phase,
  );
  const faults = Array.from(phases, ([phase, { length }]) => `${length} in ${phase}`).join(', ');
  t.diagnostic(`seeds from ${firstSeed}: ${records} records; faults: ${faults}`);
  assert.ok(records > 100 * seeds);
});
