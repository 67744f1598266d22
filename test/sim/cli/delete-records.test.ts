/** `caudal topic delete-records` succeeds only if the deletion is final. */
import assert from 'node:assert/strict';
import { deleteRecordsCommand } from '../../../cli/topic/delete-records.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { assertWithin, scenario, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { outputOf } from './command-output.ts';

const options = { before: { kind: 'end' }, yes: true, dryRun: false, output: 'text' } as const;

scenario('a repeated delete-records fails until enough replicas are in sync', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3], twoInSync);
  await client.write(2, 'a');
  await cluster.stop(3);
  const command = (): Promise<string> => outputOf(() => deleteRecordsCommand(admin.client, orders, options));
  for (const attempt of ['with records to delete', 'without any'])
    await assert.rejects(command(), /the deleted records can return; repeat the deletion/, attempt);
  await cluster.start([3]);
  assert.match(await command(), /has no such records/);
  assert.equal(cluster.log(3).logStartOffset, 1);
});

scenario('delete-records goes on after a partition with too few replicas in sync', async (actors) => {
  const { cluster, client, admin } = actors;
  const replicas = [3, 3, 1].map((follower) => [2, follower]);
  await admin.client.askAdmin(createTopicsApi, createTopicsOf([orders], { replicas, configs: twoInSync }));
  await cluster.until(() => cluster.isInSync(orders));
  for (const partition of replicas.keys()) await client.write(2, 'a', { partition });
  await cluster.stop(3);
  const failure = assert.rejects(
    outputOf(() => deleteRecordsCommand(admin.client, orders, options)),
    /orders-0, orders-1: fewer replicas .*\nthe records of these partitions are deleted: 2$/,
  );
  await assertWithin(cluster, 1.1 * admin.client.retryTimeoutMs, failure);
  for (const partition of replicas.keys()) assert.equal(cluster.log(2, orders, partition).logStartOffset, 1);
});
