/** Tests that a new run cannot leave a stale figure or a false word in the README, the pages or the charts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type StoredResults, committedSides, readKept } from '../kept-results.ts';
import type { MeasureResult } from '../pair-runner.ts';
import { mirrorPeer, mirrorRows } from '../rows/mirror.ts';
import { withBlocks } from './blocks.ts';
import { amount, comparison } from './figures.ts';
import { generatedFiles, staleFiles } from './pages.ts';

type Run = Required<Pick<MeasureResult, 'theirs' | 'ours' | 'ratio'>>;

function run(kafka: number, caudal: number): Run {
  const only = (median: number) => ({ min: median, median, max: median });
  return { theirs: only(kafka), ours: only(caudal), ratio: only(caudal / kafka) };
}

/** The committed results, after a new run of the experiment that has this figure. */
async function afterRun(key: string, fresh: Run): Promise<StoredResults> {
  const kept = await readKept(committedSides);
  assert.ok(kept !== undefined);
  const results = kept.results.map((experiment) => {
    if (!experiment.results.some(({ measure }) => measure.key === key)) return experiment;
    const changed = experiment.results.map((one) => (one.measure.key === key ? { ...one, ...fresh } : one));
    return { ...experiment, commit: 'fresh', results: changed };
  });
  return { ...kept, results };
}

test('a new figure makes the README, both pages and its chart stale, and not the other chart', async () => {
  assert.deepEqual(await staleFiles(await afterRun('leaderKilled', run(7777, 3333))), [
    'README.md',
    'docs/operate/performance.md',
    'docs/internals/benchmarks.md',
    'docs/images/performance-pauses.svg',
  ]);
});

test('the pages are refused when Kafka leads in a row that its list lacks', async () => {
  await assert.rejects(generatedFiles(await afterRun('tlsFetch', run(200, 100))), {
    message: /Kafka leads in tlsFetch \(row 77\)/,
  });
});

test('the pages are refused when a lead that they state is gone', async () => {
  await assert.rejects(generatedFiles(await afterRun('compactionGzip', run(200, 100))), {
    message: /Kafka no longer leads in compactionGzip/,
  });
  await assert.rejects(generatedFiles(await afterRun('clusterIdleRss', run(100, 100))), {
    message: /Caudal no longer leads in clusterIdleRss: change README/,
  });
});

test('the tables of mirrors show a run on any processor, and name MirrorMaker if it leads', async () => {
  const kept = await readKept(committedSides);
  assert.ok(kept !== undefined);
  const others = kept.results.filter(({ peer }) => peer !== mirrorPeer);
  const fresh = mirrorRows.map(({ name, measures }) => ({
    ...others[0]!,
    name,
    peer: mirrorPeer,
    processor: 'another processor',
    results: measures.map((measure) =>
      measure.oursOnly === true ? { measure, ours: run(1, 7).ours } : { measure, ...run(30, 10) },
    ),
  }));
  const pageOf = async (results: StoredResults['results']): Promise<string> =>
    (await generatedFiles({ ...kept, results })).get('docs/operate/performance.md')!;
  assert.match(await pageOf(others), /mirror-copy -->\n\nThese figures have not been measured yet/);
  const page = await pageOf([...others, ...fresh]);
  assert.match(page, /\| 30 MB\/s \| 10 MB\/s \| MirrorMaker is 3 times as fast \|/);
  assert.match(page, /\| The same with 3 GB \| 7 MB \|\n\nProcessor: another processor\./);
});

test('a comparison follows the unit, and names Caudal only if it won every pair', () => {
  const words = (unit: string, result: Run): string => {
    const measure = { key: 'key', row: 1, metric: '', unit };
    return comparison(new Map([['key', { measure, ...result }]]), 'key');
  };
  assert.equal(words('MB/s', run(10, 20)), 'Caudal is 2 times as fast');
  assert.equal(words('MB/s', run(30, 20)), 'Kafka is 1.5 times as fast');
  assert.equal(words('ms', run(10, 20)), 'Kafka is 2 times as fast');
  assert.equal(words('MB', run(30, 10)), 'Caudal needs 33 % as much');
  assert.equal(words('MB/s', run(100, 101)), 'About level');
  assert.equal(
    words('MB/s', { ...run(10, 20), ratio: { min: 0.9, median: 2, max: 3 } }),
    'The runs disagree',
  );
  assert.equal(
    words('ms', { ...run(20, 10), ratio: { min: 0.4, median: 0.5, max: 1.1 } }),
    'The runs disagree',
  );
});

test('an amount has two significant digits and a convenient unit of time', () => {
  assert.equal(amount(8832, 'ms'), '8.8 s');
  assert.equal(amount(144, 'us'), '0.14 ms');
  assert.equal(amount(11_292, 'records/s'), '11,000 records/s');
});

test('a page keeps the text around its blocks, and is refused without one of its markers', () => {
  const page = (content: string): string => `a\n<!-- make bench-report: x -->\n${content}<!-- end -->\nb`;
  assert.equal(withBlocks('p.md', page('old\n'), { x: '$1 new' }), page('\n$1 new\n\n'));
  assert.throws(() => withBlocks('p.md', page(''), { x: '', y: '' }), /p\.md must have the blocks \[x, y\]/);
});
