/** A broker loses its write-ahead log and all its checkpoint files. No segment shows where its tiered log starts. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** The first retention check after this start is an hour away. */
async function restartWithoutFiles(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.stop(3);
  const { disk } = cluster.machine(3);
  disk.removeDirectory('/data/wal');
  for (const { name } of disk.list('/data'))
    if (name.endsWith('-checkpoint') || name === '.kafka_cleanshutdown') disk.remove(`/data/${name}`);
  await cluster.startWith(3, ['log.retention.check.interval.ms=3600000']);
  await fixture.untilLeads(3);
}

for (const order of ['before', 'after'])
  scenario(
    `the first answer has the start of a log that has moved ${order} its segments were dropped`,
    async (fixture) => {
      const { cluster, admin, client } = fixture;
      await cluster.create(orders, [3], { ...tiered, 'local.retention.ms': '600000' });
      await fixture.write(4);
      if (order === 'before') await fixture.deleteBefore(2);
      await cluster.broker(3).storage.checkpointer.run();
      await admin.set('topic', 'local.retention.ms', 1_000);
      await fixture.untilRemote(3);
      if (order === 'after') await fixture.deleteBefore(2);
      await restartWithoutFiles(fixture);
      assert.equal(await client.at(3).logStart(orders), 2);
      await fixture.assertWhole(3, 2);
    },
  );

scenario('a consumer from the beginning gets all records whose objects are left', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.create(orders, [3], tiered);
  await fixture.writeObjects(2, 3);
  await fixture.deleteBefore(2);
  await cluster.until(() => fixture.keys.length === 1);
  await restartWithoutFiles(fixture);
  assert.equal(await client.at(3).logStart(orders), 2);
  await fixture.assertWhole(3, 2);
});
