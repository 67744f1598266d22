/** Tests that a new run cannot leave a stale figure or a false word in the README, the pages or the charts. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { mustRun } from '../../test/support/process.ts';
import { root } from '../../test/support/repository.ts';
import { experiments } from '../experiments.ts';
import { type StoredResults, committedSides, readKept } from '../kept-results.ts';
import type { ExperimentResult, MeasureResult } from '../pair-runner.ts';
import { anchorOf, rowsOf } from '../report.ts';
import { withBlocks } from './blocks.ts';
import { generatedFiles, staleFiles } from './pages.ts';

type Run = Required<Pick<MeasureResult, 'theirs' | 'ours' | 'ratio'>>;

function run(kafka: number, caudal: number): Run {
  const only = (median: number) => ({ min: median, median, max: median });
  return { theirs: only(kafka), ours: only(caudal), ratio: only(caudal / kafka) };
}

/** The committed results, after a new run of the experiment that has this figure. */
async function afterRun(
  key: string,
  fresh: Partial<Run>,
  conditions: Partial<ExperimentResult> = {},
): Promise<StoredResults> {
  const kept = await readKept(committedSides);
  assert.ok(kept !== undefined);
  const results = kept.results.map((experiment) => {
    if (!experiment.results.some(({ measure }) => measure.key === key)) return experiment;
    const changed = experiment.results.map((one) => (one.measure.key === key ? { ...one, ...fresh } : one));
    return { ...experiment, ...conditions, commit: 'fresh', results: changed };
  });
  return { ...kept, results };
}

test('some page links to each row of the benchmark', async () => {
  const pages = (await mustRun('git', ['-C', root, 'ls-files', '*.md'])).stdout.toString().trim().split('\n');
  const anchors = new Set<string>();
  for (const page of pages.filter((path) => existsSync(join(root, path)))) {
    const text = await readFile(join(root, page), 'utf8');
    for (const [, anchor] of text.matchAll(/benchmarks\.md#([\w-]+)/g)) anchors.add(anchor!);
  }
  const cited = experiments.filter((experiment) => anchors.has(anchorOf(experiment))).flatMap(rowsOf);
  const rows = new Set(experiments.flatMap(({ measures }) => measures.map(({ row }) => row)));
  assert.deepEqual([...rows.difference(new Set(cited))], [], 'cite these rows, or delete them');
});

test('a new figure makes the files stale that show it, and no others', async () => {
  const pages = ['docs/operate/performance.md', 'docs/internals/benchmarks.md'];
  assert.deepEqual(await staleFiles(await afterRun('durableAloneP50', run(77, 33))), ['README.md', ...pages]);
  assert.deepEqual(await staleFiles(await afterRun('leaderKilled', run(7777, 3333))), [
    'README.md',
    ...pages,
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

test('the README is refused with two processors, a cold JVM or an unclear lead', async () => {
  await assert.rejects(generatedFiles(await afterRun('durableAloneP50', {}, { processor: 'other' })), {
    message: /ROWS=122,14,121,11,34`: they come from .* and other$/,
  });
  const kept = (await readKept(committedSides))!;
  for (const result of kept.results) Reflect.deleteProperty(result, 'warmUpRuns');
  await assert.rejects(generatedFiles(kept), /durableAloneP50 had no full warm-up/);
  await assert.rejects(
    generatedFiles(await afterRun('durableAloneP50', { ratio: { min: 0.2, median: 0.3, max: 1.1 } })),
    { message: /: durableAloneP50 has no clear lead$/ },
  );
});

test('the README is refused when one of its lines is from another run', async () => {
  await assert.rejects(generatedFiles(await afterRun('leaderKilled', {}, { runStartedAt: 'later' })), {
    message: /: they are not from one run$/,
  });
});

test('a line from another processor gets a table of its own', async () => {
  const files = await generatedFiles(await afterRun('tlsFetch', run(100, 200), { processor: 'other' }));
  assert.match(
    files.get('docs/operate/performance.md')!,
    /---\|\n\| Reads over TLS \| 100 MB\/s \| 200 MB\/s \|.*\n.*\n\n\*Measured on the other, /,
  );
});

test('a page keeps the text around its blocks, and is refused without one of its markers', () => {
  const page = (content: string): string => `a\n<!-- make bench-report: x -->\n${content}<!-- end -->\nb`;
  assert.equal(withBlocks('p.md', page('old\n'), { x: '$1 new' }), page('\n$1 new\n\n'));
  assert.throws(() => withBlocks('p.md', page(''), { x: '', y: '' }), /p\.md must have the blocks \[x, y\]/);
});
