/** Tests that the report explains every missed target, and takes metric names and targets from the code. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { experiments } from './experiments.ts';
import { type StoredResults, merged, readKept, reportOf } from './kept-results.ts';
import type { ExperimentResult } from './pair-runner.ts';
import { isReached, renderReport } from './report.ts';

const sides = { theirs: 'kafka', ours: 'caudal' } as const;
const one = (median: number) => ({ min: median, median, max: median });

async function committed(): Promise<StoredResults> {
  const kept = await readKept(sides);
  assert.ok(kept !== undefined);
  return kept;
}

test('every measure has a unique key', () => {
  const keys = experiments.flatMap(({ measures }) => measures.map(({ key }) => key));
  assert.deepEqual([...new Set(keys)], keys);
});

test('the report states a reason for each missed target', async () => {
  const report = reportOf(sides, await committed());
  assert.match(report, /misses its target/);
  assert.deepEqual(report.match(/.*not yet profiled/g), null, 'add a limit in bench/rows');
});

test('the report takes descriptions and targets from the rows in the code, not from the stored results', async () => {
  const kept = await committed();
  const stale = {
    ...kept,
    results: kept.results.map((experiment) => ({
      ...experiment,
      how: 'old method',
      regime: 'old regime',
      results: experiment.results.map((result) => {
        const { key, row, unit } = result.measure;
        return { ...result, measure: { key, row, unit, metric: 'old name' } };
      }),
    })),
  };
  assert.equal(reportOf(sides, stale), reportOf(sides, kept));
});

test('a run on another processor replaces only its own result, and keeps the facts of each machine', async () => {
  const before = await committed();
  const fresh = { ...before.results[0]!, processor: 'other' };
  const after = merged(before, { machines: { other: ['new facts'] }, results: [fresh] });
  assert.deepEqual(after, {
    machines: { ...before.machines, other: ['new facts'] },
    results: before.results.with(0, fresh),
  });
  assert.equal(reportOf(sides, after).match(/, on the other, /g)?.length, 1);
});

test('a target counts the quotient of the medians, as the factor does', () => {
  const measure = { key: 'rate', row: 1, metric: 'rate', unit: 'MB/s' };
  const result = { theirs: one(100), ours: one(160), ratio: { min: 1.3, median: 1.4, max: 1.8 } };
  const reaches = (value: number): boolean | undefined =>
    isReached({ ...result, measure: { ...measure, target: { ratio: 'at least', value } } });
  assert.deepEqual([reaches(1.6), reaches(1.7)], [true, false]);
});

test('a target with a maximum is missed when a single figure is above it', () => {
  const target = { ratio: 'at most', value: 0.25, maximumAtMost: 1500 } as const;
  const measure = { key: 'gap', row: 1, metric: 'gap', unit: 'ms', target };
  assert.equal(isReached({ measure, ours: { min: 80, median: 90, max: 1500 } }), true);
  assert.equal(isReached({ measure, ours: { min: 80, median: 90, max: 1501 } }), false);
});

test('a figure of Caudal alone can have a lower bound', () => {
  const target = { ratio: 'at most', value: Number.POSITIVE_INFINITY, absoluteAtLeast: 30 } as const;
  const measure = { key: 'gain', row: 1, metric: 'gain', unit: 'x', target };
  assert.equal(isReached({ measure, ours: { min: 1, median: 30, max: 50 } }), true);
  assert.equal(isReached({ measure, ours: { min: 1, median: 29, max: 50 } }), false);
});

test('the report names only the part of a target that is missed', () => {
  const target = { ratio: 'at most', value: 0.1, absoluteAtMost: 1000 } as const;
  const measure = { key: 'start', row: 1, metric: 'start', unit: 'ms', target };
  const results = [{ measure, theirs: one(40_000), ours: one(2000), ratio: one(0.05) }];
  const experiment = { name: 'start', processor: 'any', results } as unknown as ExperimentResult;
  const report = renderReport({ results: [experiment], names: { theirs: 'a', ours: 'b' } });
  assert.match(report, /by a factor of 20 \| ≤ 1000 ms \|$/m);
});
