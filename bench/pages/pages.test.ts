/** Tests that a new run cannot leave a stale figure or a false word in the README or the pages. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, trackedPaths } from '../../test/support/repository.ts';
import { experiments } from '../experiments.ts';
import { type StoredResults, readKept } from '../kept-results.ts';
import type { MeasureResult } from '../pair-runner.ts';
import { anchorOf, rowsOf } from '../report.ts';
import { withBlocks } from './blocks.ts';
import { generatedFiles, staleFiles } from './pages.ts';
import { headlines } from './selection.ts';

type Run = Required<Pick<MeasureResult, 'theirs' | 'ours' | 'ratio'>>;

function run(kafka: number, caudal: number): Run {
  const only = (median: number) => ({ min: median, median, max: median });
  return { theirs: only(kafka), ours: only(caudal), ratio: only(caudal / kafka) };
}

/** The committed results, after a new run of these figures. */
async function afterRun(keys: readonly string[], fresh: Run): Promise<StoredResults> {
  const kept = await readKept();
  const results = kept.results.map((experiment) => ({
    ...experiment,
    results: experiment.results.map((one) => (keys.includes(one.measure.key) ? { ...one, ...fresh } : one)),
  }));
  return { ...kept, results };
}

test('some page links to each row of the benchmark', async () => {
  const anchors = new Set<string>();
  for (const page of trackedPaths().filter((path) => path.endsWith('.md'))) {
    const text = await readFile(join(root, page), 'utf8');
    for (const [, anchor] of text.matchAll(/benchmarks\.md#([\w-]+)/g)) anchors.add(anchor!);
  }
  const cited = experiments.filter((experiment) => anchors.has(anchorOf(experiment))).flatMap(rowsOf);
  const rows = new Set(experiments.flatMap(({ measures }) => measures.map(({ row }) => row)));
  assert.deepEqual([...rows.difference(new Set(cited))], [], 'cite these rows, or delete them');
});

test('a new figure makes the files stale that show it, and no others', async () => {
  const pages = ['docs/operate/performance.md', 'docs/internals/benchmarks.md'];
  assert.deepEqual(await staleFiles(await afterRun(['durableAloneP50'], run(77, 33))), pages);
  assert.deepEqual(await staleFiles(await afterRun(['leaderKilled'], run(7777, 3333))), [
    'README.md',
    ...pages,
  ]);
});

test('the page for users names the rows that are from another commit', async () => {
  const kept = await readKept();
  const results = kept.results.map((one) => ({
    ...one,
    commit: [5, 12].includes(rowsOf(one)[0]!) ? 'new' : 'old',
  }));
  const files = await generatedFiles({ ...kept, results });
  assert.match(
    files.get('docs/operate/performance.md')!,
    /Caudal at commit old, but rows 5, 12 at commit new\./,
  );
});

test('the list of the rows in which Kafka leads follows the figures', async () => {
  const pageAfter = async (fresh: Run): Promise<string> =>
    (await generatedFiles(await afterRun(['durableAloneP50'], fresh))).get('docs/operate/performance.md')!;
  assert.match(await pageAfter(run(100, 200)), /^- \[Row 6:/m);
  assert.doesNotMatch(await pageAfter(run(200, 100)), /^- \[Row 6:/m);
});

test('the pages are refused when a lead that they state is gone', async () => {
  await assert.rejects(
    generatedFiles(await afterRun(['fleetMemory'], run(100, 100))),
    /no longer leads in fleetMemory/,
  );
});

test('the README is refused without a line in which Kafka leads', async () => {
  const keys = headlines.map(({ key }) => key).filter((key) => key !== 'fleetMemory');
  await assert.rejects(generatedFiles(await afterRun(keys, run(100, 100))), /Kafka leads in no line/);
});

test('a page keeps the text around its blocks, and is refused without one of its markers', () => {
  const page = (content: string): string => `a\n<!-- make bench-report: x -->\n${content}<!-- end -->\nb`;
  assert.equal(withBlocks('p.md', page('old\n'), { x: '$1 new' }), page('\n$1 new\n\n'));
  assert.throws(() => withBlocks('p.md', page(''), { x: '', y: '' }), /p\.md must have the blocks \[x, y\]/);
});
