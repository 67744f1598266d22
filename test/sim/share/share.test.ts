/**
 * A share group on whole brokers under random faults. docs/internals/share-groups.md lists the invariants. CAUDAL_SEEDS sets the number of
 * seeds, CAUDAL_SEED the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { queueCases } from './queue-scene.ts';
import { run } from './run.ts';

const seedsByDefault = 10;
const seeds = countOfRun('CAUDAL_SEEDS', seedsByDefault);
const firstSeed = seedOfRun(1);

test(`a share group keeps its invariants under faults, and finishes each record (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  const results = await mapInOwnThread(import.meta.resolve('./run.ts'), run, [...all, firstSeed]);
  assert.deepEqual(results.pop(), results[0], 'runs with the same seed are identical');
  const totals = queueCases.map(
    (name) => [name, results.reduce((sum, { cases }) => sum + (cases.get(name) ?? 0), 0)] as const,
  );
  t.diagnostic(`seeds from ${firstSeed}: ${totals.map(([name, total]) => `${total} ${name}`).join(', ')}`);
  // The replay of one seed cannot have all cases.
  if (seeds >= seedsByDefault)
    assert.deepEqual(
      totals.filter(([, total]) => total === 0),
      [],
    );
});
