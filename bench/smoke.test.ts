/**
 * `make bench-smoke`: runs the benchmark in a few seconds. It tests that the load tools check their arguments and the responses,
 * and that all quick experiments produce a complete report. It checks no performance, because other processes disturb a machine
 * that runs tests. `make test-all` runs only a few rows, with Caudal on both sides.
 */
import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { skipWithoutApiServer } from '../test/support/kubernetes/packages.ts';
import { run } from '../test/support/process.ts';
import { skipWithoutGarage } from '../test/support/programs/s3/garage.ts';
import { skipWithout } from '../test/support/toolchain.ts';
import { experiments } from './experiments.ts';
import {
  fetchLoad,
  loadTool,
  type LoadTool,
  produceLoad,
  withDurableFloor,
  withFloor,
} from './load-tools.ts';
import { runExperiments } from './main.ts';
import { type Options, parseOptions } from './options.ts';
import type { MeasureResult } from './pair-runner.ts';
import { renderReport } from './report.ts';
import { Side } from './side.ts';
import { runsAllVariants } from '../test/support/seed.ts';

const tools: readonly LoadTool[] = [
  'produce',
  'publish',
  'commits',
  'groups',
  'e2e',
  'fetch',
  'echo-server',
  'durable-server',
  'copy-server',
  'replica-server',
];
const skipTools = await skipWithout('cc', 'librdkafka');
const skipPairs = await skipWithout('cc', 'librdkafka', 'java');
const skipGo = await skipWithout('go');
const skipOperator = await skipWithoutApiServer();
const { sides } = parseOptions([], process.env);

const numbers = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);

test('every row of the table has an experiment, and every measure has a unique key', () => {
  const measures = experiments.flatMap((experiment) => experiment.measures);
  const rows = new Set(measures.map((measure) => measure.row));
  assert.deepEqual(
    [...rows].toSorted((a, b) => a - b),
    [...numbers(1, 11), ...numbers(14, 44), ...numbers(49, 53), ...numbers(70, 78), ...numbers(80, 119)],
  );
  assert.equal(new Set(measures.map((measure) => measure.key)).size, measures.length);
});

suite('load tools', { skip: skipTools, timeout: 60_000 }, () => {
  test('each tool prints its usage with --help, and rejects unknown flags and invalid values', async () => {
    for (const tool of tools) {
      const path = await loadTool(tool);
      const help = await run(path, ['--help']);
      assert.equal(help.code, 0, tool);
      assert.match(help.stdout.toString(), new RegExp(`^${tool} `));
      assert.equal((await run(path, ['--no-such-flag'])).code, 2, tool);
      assert.equal((await run(path, ['--seconds', 'ten'])).code, 2, tool);
    }
  });

  test('produceLoad returns consistent figures for the responses of the echo server', async () => {
    const load = { topic: 'floor', floor: true, depth: 8, connections: 2, seconds: 0.3 };
    const figures = await withFloor((port) => produceLoad(port, load));
    assert.ok(figures.requests > 0);
    assert.ok(figures.p50Us > 0 && figures.p50Us <= figures.p99Us && figures.p99Us <= figures.maxUs);
    assert.ok(figures.p99Us <= figures.p999Us && figures.p999Us <= figures.maxUs);
    const perSecond = figures.requests / figures.seconds;
    assert.ok(Math.abs(figures.requestsPerSecond / perSecond - 1) < 0.01);
  });

  test('produceLoad keeps the requested rate, and stops at maxBytes', async () => {
    const target = { topic: 'floor', floor: true };
    const steady = { ...target, rate: 500, depth: 64, seconds: 0.5 };
    const limited = { ...target, recordBytes: 1000, depth: 4, seconds: 30, maxBytes: 1e6 };
    await withFloor(async (port) => {
      const { requests } = await produceLoad(port, steady);
      assert.ok(requests > 0 && requests <= 251, `${requests} requests in 0.5 s at 500 requests per second`);
      const { wireBytes } = await produceLoad(port, limited);
      assert.ok(wireBytes >= 1e6 && wireBytes < 1.1e6, `${wireBytes} bytes`);
    });
  });

  test('the reference server for durable writes has written to its segments all that it acknowledged', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'caudal-floor-'));
    try {
      await withDurableFloor(folder, async (port) => {
        const load = { topic: 'floor', floor: true, recordBytes: 1000, depth: 4, seconds: 30, maxBytes: 2e6 };
        const { wireBytes } = await produceLoad(port, load);
        const [own] = await readdir(folder);
        const sizes = await Promise.all(
          (await readdir(join(folder, own ?? '')))
            .filter((name) => name.startsWith('segment-'))
            .map(async (name) => (await stat(join(folder, own ?? '', name))).size),
        );
        const written = sizes.reduce((sum, size) => sum + size, 0);
        assert.ok(written >= wireBytes, `${written} of ${wireBytes} bytes in segments`);
      });
      assert.deepEqual(await readdir(folder), []);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });

  test('produceLoad fails when the responses are not Produce responses', async () => {
    await assert.rejects(
      withFloor((port) => produceLoad(port, { topic: 'floor', seconds: 0.1 })),
      /ended with 4/,
    );
  });
});

suite('pairs', { skip: skipPairs, timeout: 600_000 }, () => {
  test('a load fails when a response has an error code', async () => {
    const side = new Side({ kind: sides.ours, ours: true, warm: async () => undefined });
    const broker = await side.shared();
    try {
      const topic = await broker.createTopic({ partitions: 1, regime: 'durable' });
      const tooMany = { topic, partitions: 2, batchesPerRequest: 2, seconds: 0.1 };
      await assert.rejects(produceLoad(broker.port, tooMany), /carried an error/);
      await produceLoad(broker.port, { topic, seconds: 0.1 });
      await assert.rejects(fetchLoad(broker.port, { topic, partitions: 2, seconds: 1 }), /errors/);
      const read = await fetchLoad(broker.port, { topic, seconds: 10 });
      const ends = await broker.withClient((client) => client.endOffsets(topic, 1));
      assert.ok(read.records > 0 && read.records <= (ends ?? 0));
    } finally {
      await side.stopShared();
    }
  });

  test('one short pair gives a report with every figure', async () => {
    await shortPair([1], { theirs: 'caudal', ours: 'caudal' });
  });

  test('the rows of a mirror give a report with every figure', async () => {
    await shortPair(numbers(105, 110), { theirs: 'caudal', ours: 'caudal' });
  });

  test('a row of neighbours gives a report with every figure', async () => {
    await shortPair([114], { theirs: 'caudal', ours: 'caudal' });
  });

  if (!runsAllVariants) return;

  test('the other rows of neighbours give a report with every figure', async () => {
    await shortPair(numbers(116, 119), { theirs: 'caudal', ours: 'caudal' });
  });

  test('MirrorMaker 2 gives a report with every figure', async () => {
    await shortPair([105, 106, 107], sides);
  });

  test('one short pair with Apache Kafka gives a report with every figure', async () => {
    await shortPair([1, 4, 8, 9, 14, 16], sides);
  });

  test('rows that start their own brokers give a report with every figure', async () => {
    await shortPair([22, 23, 24, 25, 26, 49, 76, 77, 78, 97, 98, 99, 101, 102, 103, 104, 111, 113], {
      theirs: 'caudal',
      ours: 'caudal',
    });
  });
});

if (runsAllVariants)
  test('rows of clusters with three brokers give a report with every figure', {
    skip: skipPairs,
    timeout: 600_000,
  }, async () => {
    await shortPair([31, 34, 36, 38, 39, 94, 95, 96, 112], { theirs: 'caudal', ours: 'caudal' });
  });

if (runsAllVariants)
  test('a row of transactions gives a report with every figure', {
    skip: skipGo,
    timeout: 600_000,
  }, async () => {
    await shortPair([41], { theirs: 'caudal', ours: 'caudal' });
  });

if (runsAllVariants)
  test('the rows of share groups give a report with every figure', {
    skip: skipPairs,
    timeout: 600_000,
  }, async () => {
    await shortPair(numbers(80, 84), { theirs: 'caudal', ours: 'caudal' });
  });

if (runsAllVariants)
  test('the rows of the console give a report with every figure', {
    skip: await skipWithout('kcat'),
    timeout: 600_000,
  }, async () => {
    await shortPair(numbers(85, 88), { theirs: 'caudal', ours: 'caudal' });
  });

if (runsAllVariants)
  test('the rows of the bucket give a report with every figure', {
    skip: skipTools || (await skipWithoutGarage()) || (process.getuid?.() !== 0 && 'a tmpfs needs root'),
    timeout: 600_000,
  }, async () => {
    await shortPair([...numbers(89, 92), 115], { theirs: 'caudal', ours: 'caudal' });
  });

if (runsAllVariants)
  test('the operator writes nothing in a steady state, and the operator rows give a report with every figure', {
    skip: skipOperator,
    timeout: 300_000,
  }, async () => {
    const results = await shortPair([27, 28, 29], { theirs: 'caudal', ours: 'caudal' });
    const writes = results.find(({ measure }) => measure.key === 'steadyWrites');
    assert.equal(writes?.ours?.median, 0, 'the operator wrote to the API server in a steady state');
  });

async function shortPair(wanted: readonly number[], on: Options['sides']): Promise<readonly MeasureResult[]> {
  const rows = new Set(wanted);
  const size = { pairs: 1, seconds: 0.3, bytesMax: 50e6, warmSeconds: 0, share: 0.02 };
  const said: string[] = [];
  const { measured, failed } = await runExperiments({ rows, sides: on, ...size }, (text) => said.push(text));
  assert.deepEqual(failed, [], said.join('\n'));
  const measures = measured.flatMap((experiment) => experiment.results);
  for (const { measure, theirs, ours, ratio } of measures) {
    const median = measure.oursOnly === true ? [ours?.median] : [theirs?.median, ours?.median, ratio?.median];
    assert.ok(
      median.every((value) => value !== undefined && Number.isFinite(value)),
      `${measure.key}: ${median.join()}`,
    );
  }
  const names = { theirs: 'one', ours: 'other' };
  const lines = renderReport({ machine: [], results: measured, names }).split('\n');
  for (const row of rows) {
    assert.ok(
      lines.some((line) => line.startsWith(`| ${row} |`)),
      `row ${row} is missing in the report`,
    );
  }
  return measures;
}
