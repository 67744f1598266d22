/**
 * Two of three brokers lose their disks for good, so the quorum has no majority. `caudal quorum recover` makes the third one the only
 * voter. The other two join it with empty disks, and the cluster serves all records again.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, run } from '../../support/process.ts';
import { OrdersCluster } from './orders-cluster.ts';

const survivor = 2;
const lost = [1, 3];

let cluster: OrdersCluster;
before(async () => {
  cluster = await OrdersCluster.start();
});
after(() => cluster?.remove());

const outputOf = async (args: readonly string[]): Promise<string> =>
  (await mustRun(caudalCommand, args)).stdout.toString();

test('a cluster that has lost two of three disks goes on with the third', async () => {
  const { brokers, client } = cluster;
  await cluster.write({ end: 100 });
  const { dataFolder } = brokers.broker(survivor);
  const recover = ['quorum', 'recover', '--data-dir', dataFolder];
  const refused = await run(caudalCommand, [...recover, '--execute']);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /^caudal: log directory .* is in use by another broker\n$/);

  await Promise.all([...brokers.brokers.values()].map((broker) => broker.kill()));
  const fromFolder = ['quorum', 'export', '--data-dir', dataFolder];
  assert.match(await outputOf([...fromFolder, 'orders', '--from-offset', '98']), /^.*98.*\n.*99.*\n$/);
  assert.match((await run(caudalCommand, [...fromFolder, 'other'])).stderr, /has no topic other\n$/);
  for (const id of lost) await brokers.erase(id);
  const shown = await outputOf(recover);
  assert.match(shown, /voters: 1, 2, 3\n/);
  assert.match(shown, /partitions with all acknowledged records on this broker: 1 of 1\n/);
  assert.match(shown, /Nothing was changed/);
  assert.match(await outputOf([...recover, '--execute']), /Broker 2 is now the only voter/);

  await brokers.broker(survivor).start();
  await Promise.all(lost.map((id) => brokers.broker(id).start()));
  await untilVoters(client, 3, patienceMs);
  await cluster.write({ from: 100, end: 200 });
  await cluster.assertNumbers(200);
});
