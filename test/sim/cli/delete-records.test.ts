/** `caudal topic delete-records` succeeds only if the deletion is final. */
import assert from 'node:assert/strict';
import { deleteRecordsCommand } from '../../../cli/topic/delete-records.ts';
import { scenario, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { outputOf } from './command-output.ts';

scenario('a repeated delete-records fails until enough replicas are in sync', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3], twoInSync);
  await client.write(2, 'a');
  await cluster.stop(3);
  const options = { before: { kind: 'end' }, yes: true, dryRun: false, output: 'text' } as const;
  const command = (): Promise<string> => outputOf(() => deleteRecordsCommand(admin.client, orders, options));
  for (const attempt of ['with records to delete', 'without any'])
    await assert.rejects(command(), /the deleted records can return; repeat the deletion/, attempt);
  await cluster.start([3]);
  assert.match(await command(), /has no such records/);
  assert.equal(cluster.log(3).logStartOffset, 1);
});
