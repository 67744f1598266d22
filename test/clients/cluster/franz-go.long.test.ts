/**
 * The integration tests of franz-go pass on three brokers. In each of them, three groups read, write and commit one after the other, while
 * members join and leave. Each record passes exactly once.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { buildGoTests } from '../../support/programs/go.ts';
import { scaled } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { run } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';

const records = scaled(10_000);
/** Time for 5,000 records on a very busy machine, and for each further one. */
const timeoutMs = 3 * patienceMs + 10 * records;
const linesShown = 30;

const runs = [
  { what: 'transactions', name: 'TestTxnEtl', env: {} },
  // Connections break after 0.5 to 1.5 seconds.
  { what: 'groups whose connections break', name: 'TestGroupETL', env: { KGO_TEST_CHAOS: '1' } },
  { what: 'groups', name: 'TestGroupETL', env: {} },
];

describe(`franz-go copies ${records} records three times`, { skip: await skipWithout('go') }, () => {
  let cluster: CaudalCluster;
  let program: string;

  before(async () => {
    const module = fileURLToPath(new URL('franz-go', import.meta.url));
    program = await buildGoTests('franz-go-tests', module, 'github.com/twmb/franz-go/pkg/kgo');
    cluster = await CaudalCluster.start(3, { 'min.insync.replicas': '2' });
  });
  after(() => cluster?.remove());

  for (const { what, name, env } of runs)
    test(`${what}: ${name} passes`, { timeout: timeoutMs }, async () => {
      const settings = {
        ...env,
        KGO_SEEDS: cluster.bootstrap,
        KGO_TEST_RF: '3',
        // The next transaction begins before the previous one has ended.
        KGO_TEST_UNSAFE: '1',
        KGO_TEST_RECORDS: String(records),
        KGO_LOG_LEVEL: 'none',
      };
      const args = [`-test.run=^${name}$`, '-test.v', `-test.timeout=${timeoutMs}ms`];
      const { code, stdout } = await run(program, args, { env: settings, timeoutMs });
      const lines = stdout.toString().split('\n');
      const excerpt = [...lines.slice(0, linesShown), '...', ...lines.slice(-linesShown)].join('\n');
      assert.equal(code, 0, excerpt);
      // A pattern that matches no subtest would pass too.
      for (const subtest of ['range', 'range/848'])
        assert.ok(stdout.includes(`--- PASS: ${name}/${subtest} `), excerpt);
    });
});
