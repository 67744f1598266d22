/**
 * The whole product under random faults, while an administrator changes and repairs it. docs/internals/simulations.md describes the model.
 * TEST_SCALE multiplies the number of seeds. CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import {
  type ProductRun,
  run,
  runWithAllActions,
  runWithBalance,
  runWithCuts,
  runWithErasure,
  runWithFileRanges,
  runWithKeptRecords,
  runWithOffsetGaps,
  runWithRacks,
  runWithRecoveryWindow,
  runWithRegistry,
  runWithRepairs,
  runWithSecondCluster,
  runWithSickness,
  runWithTinyBudgets,
  runWithTopicChanges,
  runWrittenOnce,
} from './run.ts';

const seedsByDefault = inCi(3, 10);
const seeds = seedCount(seedsByDefault);
const firstSeed = seedOfRun(1);

interface ChosenRun {
  readonly work: (seed: number) => Promise<ProductRun>;
  /** Seed 1 stands for the first seed. */
  readonly numbers: readonly number[];
  /** The administrator forces these situations, or the clients cause them all the time. `make explore` counts those that need luck. */
  readonly forced: readonly string[];
}

const chosenRuns: readonly ChosenRun[] = [
  // With these, CI has each feature and each kind of fault of the first ten seeds.
  { work: run, numbers: inCi([5, 6, 8, 9, 10], []), forced: [] },
  {
    work: runWithAllActions,
    numbers: inCi([2], [1, 2]),
    forced: [
      'record from the bucket',
      'aborted transaction',
      'commit of the consumer group',
      'accept',
      'release',
      'reject',
      'renew',
      'refused verdict',
      'last attempt',
      'full window',
      'election with loss',
      'restore',
    ],
  },
  {
    work: runWithRegistry,
    numbers: [1],
    forced: [
      'registered schema',
      'incompatible schema',
      'lost records of the registry',
      'jump of schema ids',
      'record with a valid schema id',
    ],
  },
  {
    work: runWithFileRanges,
    numbers: [1],
    forced: ['verified file range', 'trusted file range', 'evicted page'],
  },
  {
    work: runWithKeptRecords,
    numbers: inCi([6, 20], [1, 6, 20]),
    forced: ['lost records', 'record that is only kept'],
  },
  { work: runWithTopicChanges, numbers: [1], forced: ['commit of the consumer group', 'undelete'] },
  { work: runWithRacks, numbers: [1], forced: ['restore', 'survived loss'] },
  { work: runWithRecoveryWindow, numbers: [1], forced: ['restore of an older point'] },
  {
    work: runWithCuts,
    numbers: [1],
    forced: ['transaction before the restore of a cut', 'transaction before the restore of a topic'],
  },
  {
    work: runWithOffsetGaps,
    numbers: [1],
    forced: ['election with loss', 'restore', 'reader resumes inside an offset gap'],
  },
  { work: runWithErasure, numbers: [1], forced: ['erased topic'] },
  {
    work: runWithBalance,
    numbers: inCi([2], [1, 2]),
    forced: ['move for the reason load', 'move for the reason share', 'move for the reason requested'],
  },
  { work: runWithRepairs, numbers: [1], forced: ['repaired partition', 'repaired write-ahead log'] },
  { work: runWithSecondCluster, numbers: [2], forced: ['second cluster', 'bucket that is given back'] },
  { work: runWithSickness, numbers: [1], forced: ['cured broker'] },
  {
    work: runWithTinyBudgets,
    numbers: [1],
    forced: ['record from the bucket', 'commit of the consumer group'],
  },
  { work: runWrittenOnce, numbers: [1], forced: ['run that is written once', 'deleted records'] },
];

const module = import.meta.resolve('./run.ts');
const title = 'no record is lost, replaced or skipped unless a command has said so';

test(`${title} (${seeds} seeds)`, async () => {
  const all = Array.from({ length: seeds }, (_, at) => firstSeed + at);
  await assert.doesNotReject(mapInOwnThread(module, run, all));
});

// The replay of one seed runs nothing else.
if (seeds >= seedsByDefault)
  for (const { work, numbers, forced } of chosenRuns.filter(({ numbers }) => numbers.length > 0))
    test(`${title} (${work.name})`, async () => {
      const results = await mapInOwnThread(
        module,
        work,
        numbers.map((number) => firstSeed + number - 1),
      );
      // Another seed draws other actions.
      if (firstSeed !== 1) return;
      assert.deepEqual(
        forced.filter((name) => !results.some(({ cases }) => cases.get(name))),
        [],
      );
    });
