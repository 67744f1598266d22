// Three brokers write restore points while kafkajs commits transactions over six partitions, with offsets. kcat reads a clone of each point.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Producer } from 'kafkajs';
import { caudalCommand, caudalPeer } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { run } from '../../support/process.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { skipWithoutSeaweedFs, startSeaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { eventually } from './tiered-cluster.ts';

const skip = (await skipWithoutSeaweedFs()) || (await skipWithout('kcat'));
const topic = 'ledger';
const groupId = 'billing';
const partitions = [0, 1, 2, 3, 4, 5];
const settings = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '3' };

async function caudal(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await run(caudalCommand, args, { timeoutMs: patienceMs });
  assert.equal(code, 0, stderr);
  return stdout.toString();
}

/** Writes `count` to each partition, and commits the offset `count + 1`. */
async function commit(producer: Producer, count: number): Promise<void> {
  const transaction = await producer.transaction();
  // One call for several leaders could write records twice: see "Known client bugs" in docs/develop/clients.md.
  await Promise.all(
    partitions.map((partition) => transaction.send({ topic, messages: [{ partition, value: `${count}` }] })),
  );
  const topics = [{ topic, partitions: [{ partition: 0, offset: `${count + 1}` }] }];
  await transaction.sendOffsets({ consumerGroupId: groupId, topics });
  await transaction.commit();
}

async function assertWhole(bootstrap: string, countMin: number): Promise<void> {
  const admin = foreignClient(bootstrap).admin();
  const [group] = await admin.fetchOffsets({ groupId, topics: [topic] }).finally(() => admin.disconnect());
  const count = Number(group!.partitions.find(({ partition }) => partition === 0)!.offset);
  assert.ok(count >= countMin, `the point has ${count} of ${countMin} earlier transactions`);
  const read = await kcat(['-C', '-b', bootstrap, '-t', topic, '-e', '-q', '-f', '%p %s\\n']);
  assert.deepEqual(
    read.stdout.toString().trimEnd().split('\n').sort(),
    partitions.flatMap((partition) => Array.from({ length: count }, (_, at) => `${partition} ${at}`)).sort(),
  );
}

test('each transaction is whole or absent in a restore point, with its offsets', {
  skip,
}, async (context) => {
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const server = await startSeaweedFs();
  context.after(() => server.remove());
  const bucket = await server.newBucket({ prefix: 'shop' });
  const cluster = await CaudalCluster.start(3, { ...bucket.settings, ...settings });
  context.after(() => cluster.remove());
  const atCluster = ['--bootstrap-server', cluster.bootstrap];
  await caudal('topic', 'create', topic, '--partitions', '6', ...atCluster);
  const producer = foreignClient(cluster.bootstrap).producer({ transactionalId: 'ledger', idempotent: true });
  context.after(() => producer.disconnect());
  await producer.connect();
  const load = { count: 0, isStopped: false };
  await commit(producer, load.count++);

  const { url, endpoint, credentials } = bucket.location;
  const source = ['--clone-from', url, '--clone-endpoint', endpoint, '--clone-credentials', credentials];
  for (let points = 0; points < 2; points++) {
    const before = load.count;
    load.isStopped = false;
    const committing = (async () => {
      while (!load.isStopped) await commit(producer, load.count++);
    })();
    const point = caudal('restore', 'point', ...atCluster).finally(() => (load.isStopped = true));
    await Promise.all([point, committing]);
    const clone = await caudalPeer();
    context.after(() => clone.remove());
    const report = await caudal('restore', 'run', ...source, '--data-dir', clone.dataFolder, '-o', 'json');
    assert.equal((JSON.parse(report) as { isCut: boolean }).isCut, true);
    await clone.start();
    await eventually(() => assertWhole(clone.bootstrap, before));
    await clone.stop();
  }
});
