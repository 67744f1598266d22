/**
 * The plain cluster under random faults (`brokers-under-faults.ts`). No acknowledged record is lost, and
 * everything goes on after the last fault. TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the
 * first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi, seedCount } from '../../support/length.ts';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runWithWords } from './run.ts';

const seeds = seedCount(inCi(8, 100));
const firstSeed = seedOfRun(1);
const module = import.meta.resolve('./run.ts');

test(`clusters lose no acknowledged record under faults, and recover; a seed repeats its run (${seeds} seeds)`, async (t) => {
  const all = Array.from({ length: seeds }, (_, at) => ({ seed: firstSeed + at, words: [] }));
  const results = await mapInOwnThread(module, runWithWords, [...all, all[0]!]);
  assert.deepEqual(results.pop(), results[0]);
  const acknowledgements = results.reduce((sum, result) => sum + result.acknowledgements, 0);
  t.diagnostic(`seeds from ${firstSeed}: ${acknowledgements} records acknowledged`);
  assert.ok(acknowledgements > 100 * seeds);
  assert.equal(new Set(results.map(({ trace }) => trace)).size, seeds, 'each seed gives another run');
});

/** The features and faults of a run, and the cases that it must meet. Otherwise it would test nothing. */
const chosenRuns: Readonly<
  Record<string, { readonly words: readonly string[]; readonly cases: readonly string[] }>
> = {
  'compaction keeps the last committed value of each key': {
    words: ['compaction', 'short expiries', 'transactions 1', 'transactions 2', 'kill', 'isolated broker'],
    cases: ['excuse: later value of the key', 'excuse: aborted record in a compacted topic'],
  },
  'retention by time removes only old records, and groups of both protocols keep their offsets': {
    words: ['retention by time', 'classic group', 'consumer group', 'split frames', 'kill', 'wrong clock'],
    cases: ['excuse: retention.ms', 'seen: commit of a classic group', 'seen: commit of a consumer group'],
  },
  'a single broker keeps the promised bytes and its large runs through failed syncs and a power cut': {
    words: ['one broker', 'retention by size', 'large runs', 'last power cut', 'failed sync'],
    cases: ['excuse: retention.bytes', 'seen: offline disk'],
  },
  'all replicas of a compacted topic get damaged bytes, and heal through kills': {
    words: ['compaction', 'transactions 2', 'bit rot', 'kill'],
    cases: ['fault: bit rot', 'fault: kill', 'excuse: later value of the key'],
  },
  'an only replica moves, and its damaged new copy heals': {
    words: ['large runs', 'move with a damaged copy'],
    cases: ['fault: move with a damaged copy'],
  },
  'five brokers with small budgets delete only the requested records': {
    words: [
      'five brokers',
      'DeleteRecords',
      'small budgets',
      'absent broker',
      'sick broker',
      'exhausted descriptors',
    ],
    cases: ['excuse: DeleteRecords', 'fault: sick broker'],
  },
};

const chosenSeedsMax = 4;

for (const [title, { words, cases }] of Object.entries(chosenRuns))
  test(title, async () => {
    let missing = cases;
    // Any change of the timing changes what a seed meets. Each of these runs must pass.
    for (let seed = 1; seed <= chosenSeedsMax && missing.length > 0; seed++) {
      const [result] = await mapInOwnThread(module, runWithWords, [{ seed, words }]);
      missing = missing.filter((name) => (result!.cases.get(name) ?? 0) === 0);
    }
    assert.deepEqual(missing, []);
  });
