/** Expired segments leave the disks also while the bucket is down and the leader has never listed its objects. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';

async function changeLeaderInOutage(
  stage: TieredStage,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  await stage.cluster.create(orders, [1, 2], { ...tiered, ...configs });
  await stage.writeObjects(1, 1, 2);
  stage.bucket.refusal = 'unavailable';
  await stage.admin.move([2, 1]);
}

scenario('retention.ms empties the disks during an outage with a new leader', async (stage) => {
  const { cluster } = stage;
  await changeLeaderInOutage(stage, { 'retention.ms': '20000' });
  await stage.write(2);
  await stage.sleep(10_000);
  assert.equal(cluster.log(2).logStartOffset, 0);
  await stage.sleep(30_000);
  assert.deepEqual([cluster.log(1).size, cluster.log(2).size], [0, 0]);
  stage.bucket.heal();
  await cluster.until(() => stage.keys.length === 0);
});

scenario('retention.bytes limits the disks during an outage with a new leader', async (stage) => {
  const { cluster } = stage;
  await changeLeaderInOutage(stage, { 'retention.bytes': '1200000', 'segment.bytes': '1048576' });
  await stage.write(8, 600_000);
  await stage.sleep(30_000);
  for (const id of [1, 2])
    assert.ok(cluster.log(id).size < 2_000_000, `broker ${id} has ${cluster.log(id).size} bytes`);
});

scenario('records with old timestamps do not make the unlisted objects before them expire', async (stage) => {
  const { cluster, client } = stage;
  await changeLeaderInOutage(stage, { 'retention.ms': '600000' });
  assert.equal(await client.write(2, 'dated back', { timestamp: 1_000 }), 2);
  await stage.sleep(30_000);
  assert.equal(cluster.log(2).logStartOffset, 0);
});
