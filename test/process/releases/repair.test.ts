/** Repairs beside release 0.5.0, which lacks ReadReplica, and does not know the batches that a start saves for a damaged log. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { startCaudal, thisMachine } from '../../support/caudal.ts';
import { caudalFor } from '../../support/package/caudal-command.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { buildOf, releases } from './releases.ts';

const release = releases().find(({ name }) => name === '3af21b2c')!;
const skip = await skipWithoutCommit(release);

test('a broker of 0.5.0 gives the batch for a repair', { skip }, async (context) => {
  const cluster = await CaudalCluster.start(2, { 'min.insync.replicas': '1' }, () => thisMachine, {
    voters: 1,
  });
  context.after(() => cluster.remove());
  const own = cluster.broker(1);
  const old = cluster.broker(2);
  await old.stop();
  old.program = (await buildOf(release.commit)).program;
  await old.start();
  const writer = await WireClient.connect(own.bootstrap);
  await writer.createTopic('orders', { replicas: [[1, 2]] });
  await cluster.untilReplicated();
  const values = ['first', 'second', 'third'];
  for (const value of values) await writer.append('orders', [record(value)]);
  await writer.close();

  await own.stop();
  const [path] = globSync(`${own.dataFolder}/orders-0/*.log`) as [string];
  const intact = readFileSync(path);
  writeFileSync(path, intact.with(intact.indexOf('second'), 0));
  await own.start();
  const reader = await WireClient.connect(own.bootstrap);
  context.after(() => reader.close());
  // The broker serves its replica once it has a role.
  await eventually(
    () => reader.fetchPartition('orders', { offset: 0 }),
    ({ records }) => Boolean(records?.length),
  );
  assert.equal((await reader.readAll('orders')).length, values.length);
  assert.deepEqual(readFileSync(path), intact);
});

test('after a rollback, 0.5.0 serves no log that lacks its saved batches, and keeps them', {
  skip,
}, async (context) => {
  const broker = await startCaudal({ settings: { 'log.flush.offset.checkpoint.interval.ms': '3600000' } });
  context.after(() => broker.remove());
  const today = broker.program;
  const withClient = async <Result>(use: (client: WireClient) => Promise<Result>): Promise<Result> => {
    const client = await WireClient.connect(broker.bootstrap);
    return use(client).finally(() => client.close());
  };
  await withClient(async (client) => {
    await client.createTopic('orders');
    await client.append('orders', [record('first')]);
  });
  await broker.stop();
  const [path] = globSync(`${broker.dataFolder}/orders-0/*.log`) as [string];
  const synced = readFileSync(path);
  await broker.start();
  await withClient((client) => client.append('orders', [record('second')]));
  await broker.kill();
  const assertRefusedBy = async (program: readonly string[]): Promise<void> => {
    broker.program = program;
    await broker.start();
    const answer = await withClient((client) => client.produce('orders', batchOf([record('refused')])));
    assert.equal(answer.errorCode, errorCode.KAFKA_STORAGE_ERROR);
    await broker.stop();
  };

  // Only the write-ahead log has the second record.
  truncateSync(path, synced.length - 1);
  await assertRefusedBy(today);
  // The segment looks whole now, so only the checkpoint can tell that a record is missing.
  writeFileSync(path, synced);
  await assertRefusedBy((await buildOf(release.commit)).program);

  const repair = ['repair', 'partition', 'orders-0', '--data-dir', broker.dataFolder, '--execute'];
  await assertRefusedBy(today);
  assert.match((await caudalFor(broker.bootstrap)(repair)).stdout, /Lost from this replica: none/);
  await broker.start();
  const records = await withClient((client) => client.readAll('orders'));
  assert.deepEqual(
    records.map(({ value }) => Buffer.from(value!).toString()),
    ['first', 'second'],
  );
});
