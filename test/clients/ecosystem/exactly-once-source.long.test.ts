/**
 * A source of Kafka Connect with exactly-once support: the lines of a file become records, in one transaction with the position in the
 * file. The worker is killed. Consumers with read_committed see each line once, and in order.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { isLongForm } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { startPeer } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { committedValues } from '../../support/wire/committed-values.ts';
import { WireClient } from '../../support/wire/client.ts';
import { DistributedWorker, fileSource } from './connect.ts';

const topic = 'lines';
const kills = isLongForm ? 2 : 1;
const linesCount = 1_500;
/** With small batches, the connector keeps the last lines of a file back until the file grows. */
const linesBehind = 200;
/** Lines of a transaction. Small transactions, so that a kill is likely to interrupt one. */
const linesOfPoll = 20;
/** Lines that must be committed between two kills. */
const progress = 300;

test('each line of a file arrives exactly once, although the worker is killed', {
  skip: await skipWithout('java'),
}, async (context) => {
  const folder = await temporaryFolder('exactly-once-source');
  context.after(() => removeFolder(folder));
  const broker = await startPeer({ settings: { 'transaction.state.log.num.partitions': '3' } });
  context.after(() => broker.remove());
  const client = await WireClient.connect(broker.bootstrap);
  await client.createTopic(topic);
  await client.close();
  const file = join(folder, 'lines');
  const lines = Array.from({ length: linesCount + linesBehind }, (_, at) => `line ${at}`);
  await writeFile(file, `${lines.join('\n')}\n`);
  const cluster = clusterAt(broker.bootstrap, patienceMs);
  context.after(() => cluster.close());
  const start = async (name: string): Promise<DistributedWorker> => {
    const settings = { 'exactly.once.source.support': 'enabled' };
    const worker = await DistributedWorker.start({ bootstrap: broker.bootstrap, folder, name, settings });
    context.after(() => worker.jvm.kill());
    return worker;
  };
  let worker = await start('worker-0');
  await worker.put('source', {
    ...fileSource(file, topic),
    'batch.size': String(linesOfPoll),
    'exactly.once.support': 'required',
    'transaction.boundary': 'poll',
  });
  let seen = 0;
  const untilCommitted = async (count: number): Promise<void> => {
    const committed = (): Promise<number> => committedValues(cluster, topic, 0).then(({ length }) => length);
    seen = await worker.jvm.untilRecords(committed, (found) => found >= count);
  };
  for (let kill = 1; kill <= kills; kill++) {
    await untilCommitted(seen + progress);
    await worker.jvm.kill();
    context.diagnostic(`killed after ${seen} lines`);
    assert.ok(seen < linesCount, 'the worker was killed in the middle of the file');
    worker = await start(`worker-${kill}`);
  }
  await untilCommitted(linesCount);
  const values = await committedValues(cluster, topic, 0);
  assert.deepEqual(values, lines.slice(0, values.length));
});
