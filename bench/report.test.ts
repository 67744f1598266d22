/** Tests that the report explains every missed target, and takes metric names and targets from the code. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { experiments } from './experiments.ts';
import { type StoredResults, merged, readKept, reportOf, withCurrentTexts } from './kept-results.ts';
import type { ExperimentResult } from './pair-runner.ts';
import { isReached, renderReport } from './report.ts';

const sides = { theirs: 'kafka', ours: 'caudal' } as const;

async function committed(): Promise<StoredResults> {
  const kept = await readKept(sides);
  assert.ok(kept !== undefined);
  return kept;
}

test('every measure has a unique key', () => {
  const keys = experiments.flatMap(({ measures }) => measures.map(({ key }) => key));
  assert.deepEqual([...new Set(keys)], keys);
});

test('the report states a limit for each row that misses its target', async () => {
  const kept = await committed();
  const short = kept.results
    .flatMap((result) => withCurrentTexts(result).results)
    .filter((result) => isReached(result) === false);
  const onOneMachine = kept.results.map((result) => ({ ...result, processor: 'the same' }));
  const told = reportOf(sides, { ...kept, results: onOneMachine }).split('\n');
  for (const { measure } of short) {
    const line = told.find((one) => one.startsWith(`- row ${measure.row}: `));
    assert.match(line ?? '', /: .{40,}/, `row ${measure.row}, ${measure.metric}: add a limit in bench/rows`);
  }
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

test('a result from another processor has a table of its own, and leaves the facts of the machine alone', async () => {
  const stored = await committed();
  const before = { ...stored, results: stored.results.map((result) => ({ ...result, processor: 'usual' })) };
  const run = (processor: string): StoredResults =>
    merged(before, { ...before, machine: ['new facts'], results: [{ ...before.results[0]!, processor }] });
  const same = reportOf(sides, run('usual'));
  assert.match(same, /^\| 3 \|/m);
  assert.match(same, /new facts/);
  assert.equal(run('other').results[0]?.processor, 'other');
  const other = reportOf(sides, run('other'));
  assert.doesNotMatch(other, /new facts/);
  assert.match(other, /^### Regime: page cache, on another machine \(other\)\n\n.*\n.*\n\| 3 \|/m);
});

test('a result beside another server is shown also from another processor, which its table names', async () => {
  const stored = await committed();
  const results = stored.results.map((result) => ({
    ...result,
    processor: result.peer === undefined ? 'usual' : 'other',
  }));
  assert.match(
    reportOf(sides, { ...stored, results }),
    /^### Beside Apicurio.*, on another machine \(other\)$/m,
  );
});

test('a target with a maximum is missed when a single figure is above it', () => {
  const target = { ratio: 'at most', value: 0.25, maximumAtMost: 1500 } as const;
  const measure = { key: 'gap', row: 1, metric: 'gap', unit: 'ms', target };
  const ratio = { min: 0.01, median: 0.02, max: 0.2 };
  assert.equal(isReached({ measure, ours: { min: 80, median: 90, max: 1500 }, ratio }), true);
  assert.equal(isReached({ measure, ours: { min: 80, median: 90, max: 1501 }, ratio }), false);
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
  const one = (median: number) => ({ min: median, median, max: median });
  const results = [{ measure, theirs: one(40_000), ours: one(2000), ratio: one(0.05) }];
  const experiment = { name: 'start', regime: 'none', results } as unknown as ExperimentResult;
  const report = renderReport({ machine: [], results: [experiment], names: { theirs: 'a', ours: 'b' } });
  assert.match(report, /\| 0\.05 \| <= 1000 ms \|$/m);
});
