/**
 * Clusters with a tiered topic under random faults of the bucket and of the brokers. The invariants of docs/internals/object-storage.md
 * hold. CAUDAL_SEEDS sets the number of seeds, CAUDAL_SEED the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { run, type TieredRun } from './run.ts';

const seeds = countOfRun('CAUDAL_SEEDS', 3);
const firstSeed = seedOfRun(1);

test(`tiered topics lose, skip and change no record under faults, and keep no needless object (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), run, all);
  const sum = (count: (result: TieredRun) => number): number =>
    results.reduce((total, one) => total + count(one), 0);
  const remoteResults = sum((one) => one.remoteResults);
  t.diagnostic(
    `seeds from ${firstSeed}: ${sum((one) => one.acknowledgements)} records acknowledged, ${remoteResults} results from the bucket, ` +
      `${sum((one) => one.faults.length)} faults, ${sum((one) => one.uncleanPartitions)} partitions with an unclean election`,
  );
  assert.ok(remoteResults > 10 * seeds, 'the readers have used the bucket');
});
