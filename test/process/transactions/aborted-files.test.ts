/**
 * The lists of aborted transactions (`.txnindex` files) are deleted or damaged while the broker does not run. After its start, consumers
 * with read_committed still see no aborted record, and the files are there again.
 */
import assert from 'node:assert/strict';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { startCaudal } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { WireClient } from '../../support/wire/client.ts';
import { committedValues } from '../../support/wire/committed-values.ts';

const segmentBytes = 1 << 20;
/** Two records do not fit into one segment, so each transaction begins in an earlier segment than its marker. */
const valueBytes = 600_000;

const damages: Readonly<Record<string, (file: string) => Promise<void>>> = {
  deleted: (file) => rm(file),
  empty: (file) => writeFile(file, ''),
  changed: async (file) => {
    const bytes = await readFile(file);
    // The last byte of the producer id.
    bytes[9]! ^= 1;
    await writeFile(file, bytes);
  },
};

async function write(bootstrap: string): Promise<void> {
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'writer', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  for (const value of ['aborted', 'committed', 'aborted', 'committed']) {
    const transaction = await producer.transaction();
    for (let count = 0; count < 2; count++)
      await transaction.send({ topic: 'ledger', messages: [{ value: value.padEnd(valueBytes) }] });
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }
  await producer.disconnect();
}

test('a broker rebuilds the lists of aborted transactions', async (context) => {
  const broker = await startCaudal({ settings: { 'transaction.state.log.num.partitions': '1' } });
  context.after(() => broker.remove());
  const client = await WireClient.connect(broker.bootstrap);
  await client.createTopic('ledger', { configs: { 'segment.bytes': String(segmentBytes) } });
  await client.close();
  await write(broker.bootstrap);
  await broker.stop();
  const folder = join(broker.dataFolder, 'ledger-0');
  const files = (await readdir(folder)).filter((name) => name.endsWith('.txnindex'));
  assert.equal(files.length, 2);
  const contents = await Promise.all(files.map((name) => readFile(join(folder, name))));
  for (const [what, damage] of Object.entries(damages)) {
    for (const name of files) await damage(join(folder, name));
    await broker.start();
    const cluster = clusterAt(broker.bootstrap, patienceMs);
    const values = await committedValues(cluster, 'ledger', 0);
    cluster.close();
    const expected = Array.from({ length: 4 }, () => 'committed');
    assert.deepEqual(
      values.map((value) => value.trim()),
      expected,
      what,
    );
    await broker.stop();
    assert.deepEqual(await Promise.all(files.map((name) => readFile(join(folder, name)))), contents, what);
  }
});
