/**
 * Tests that the load tools check their arguments and the responses, and that experiments produce a complete report. It checks no
 * performance, because other processes disturb a machine that runs tests. The short form runs two rows, with Caudal on both sides.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { after, before, suite, test } from 'node:test';
import { skipWithoutMemoryLimit } from '../test/support/aged/memory-limit.ts';
import { skipWithoutApiServer } from '../test/support/kubernetes/packages.ts';
import { isLongForm } from '../test/support/length.ts';
import { run } from '../test/support/process.ts';
import { root } from '../test/support/repository.ts';
import { skipWithout } from '../test/support/toolchain.ts';
import type { Broker } from './broker.ts';
import { compareBuilds } from './builds/compare.ts';
import { fetchLoad, loadTool, type LoadTool, produceLoad } from './load-tools.ts';
import { runExperiments } from './main.ts';
import { type Options, parseOptions } from './options.ts';
import { renderReport } from './report.ts';
import { Side } from './side.ts';

const tools: readonly LoadTool[] = ['produce', 'fetch'];
const skip = await skipWithout('cc');
const caudalTwice: Options['sides'] = { theirs: 'caudal', ours: 'caudal' };

suite('load tools', { skip, timeout: 120_000 }, () => {
  const side = new Side({ kind: 'caudal', ours: true, warm: async () => undefined });
  let broker: Broker;
  const newTopic = (): Promise<string> => broker.createTopic({ partitions: 1, regime: 'durable' });
  before(async () => {
    broker = await side.shared();
  });
  after(() => side.stopShared());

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

  test('produceLoad returns consistent figures', async () => {
    const load = { topic: await newTopic(), depth: 8, connections: 2, seconds: 0.3 };
    const figures = await produceLoad(broker.port, load);
    assert.ok(figures.requests > 0);
    assert.ok(figures.p50Us > 0 && figures.p50Us <= figures.p99Us && figures.p99Us <= figures.maxUs);
    assert.ok(figures.p99Us <= figures.p999Us && figures.p999Us <= figures.maxUs);
    const perSecond = figures.requests / figures.seconds;
    assert.ok(Math.abs(figures.requestsPerSecond / perSecond - 1) < 0.01);
  });

  test('produceLoad keeps the requested rate, and stops at maxBytes', async () => {
    const topic = await newTopic();
    const { requests } = await produceLoad(broker.port, { topic, rate: 500, depth: 64, seconds: 0.5 });
    assert.ok(requests > 0 && requests <= 251, `${requests} requests in 0.5 s at 500 requests per second`);
    const limited = { topic, recordBytes: 10_000, depth: 4, seconds: 60, maxBytes: 1e6 };
    const { wireBytes } = await produceLoad(broker.port, limited);
    assert.ok(wireBytes >= 1e6 && wireBytes < 1.1e6, `${wireBytes} bytes`);
  });

  test('produceLoad fails when the responses are not Produce responses', async () => {
    // Each response has only its length and the correlation ID of the request.
    await using server = createServer((socket) => {
      socket.on('data', (request: Buffer) =>
        socket.write(Uint8Array.of(0, 0, 0, 4, ...request.subarray(8, 12))),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    await assert.rejects(produceLoad(port, { topic: 'any', seconds: 0.3 }), /the last one -2/);
  });

  test('a load fails when a response has an error code', async () => {
    const topic = await newTopic();
    const tooMany = { topic, partitions: 2, batchesPerRequest: 2, seconds: 0.1 };
    await assert.rejects(produceLoad(broker.port, tooMany), /carried an error/);
    await produceLoad(broker.port, { topic, seconds: 0.1 });
    await assert.rejects(fetchLoad(broker.port, { topic, partitions: 2, seconds: 1 }), /errors/);
    const read = await fetchLoad(broker.port, { topic, seconds: 10 });
    const ends = await broker.withClient((client) => client.endOffsets(topic, 1));
    assert.ok(read.records > 0 && read.records <= (ends ?? 0));
  });
});

function testRows(what: string, rows: readonly number[], reason = skip, on = caudalTwice): void {
  test(`the rows of ${what} give a report with every figure`, { skip: reason, timeout: 600_000 }, () =>
    shortPair(rows, on),
  );
}

testRows('a producer, alone and beside readers,', [5, 14]);

if (isLongForm)
  test('a comparison of builds starts the named checkout, with the settings of its side', {
    skip,
  }, async () => {
    const printed = async (...args: string[]): Promise<string> => {
      const options = { ...parseOptions(['ROWS=5', 'PAIRS=1', 'SECONDS=0.1', ...args], {}), warmSeconds: 0 };
      const lines: string[] = [];
      await compareBuilds(options.builds!, options, (text) => lines.push(text));
      return lines.join('\n');
    };
    assert.match(await printed(`BEFORE=${root}`), /^\| 5 \| p50 \(us\) \| \d/m);
    assert.match(await printed(`BEFORE=${root}/bench`), /failed: .*bench\/bin\/caudal/s);
    assert.match(
      await printed(`BEFORE=${root}`, 'BEFORE_SET=num.partitions=x'),
      /failed: .*num\.partitions/s,
    );
  });

if (isLongForm) {
  const { sides } = parseOptions([], process.env);
  const withoutJava = await skipWithout('cc', 'java');
  testRows('Apache Kafka', [6, 7, 12], withoutJava, sides);
  testRows('many small clients', [1, 2, 4], await skipWithout('go'));
  testRows('TLS and lz4', [44], await skipWithout('cc', 'go', 'java'), sides);
  testRows('single brokers', [13, 18]);
  testRows('clusters', [8, 9, 10, 15, 17]);
  testRows('an aged broker', [19, 20, 21], skipWithoutMemoryLimit || (await skipWithout('kcat')));
  testRows('the operator', [35, 36], skipWithoutMemoryLimit || (await skipWithoutApiServer()));
}

async function shortPair(wanted: readonly number[], on: Options['sides']): Promise<void> {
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
  const report = renderReport({ results: measured, names });
  for (const row of rows) assert.match(report, new RegExp(`^### Rows? (\\d+, )*${row}[,:]`, 'm'));
}
