/** During an upgrade, a damaged replica gets its batch from a broker of the release before, which lacks ReadReplica. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { thisMachine } from '../../support/caudal.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { record } from '../../support/wire/batch.ts';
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
