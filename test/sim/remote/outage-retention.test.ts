/** Expired segments leave the disks also while the bucket is down and the leader has never listed its objects. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

async function changeLeaderInOutage(
  fixture: TieredFixture,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  await fixture.cluster.create(orders, [1, 2], { ...tiered, ...configs });
  await fixture.writeObjects(1, 1, 2);
  fixture.bucket.refusal = 'unavailable';
  await fixture.admin.move([2, 1]);
}

scenario('retention.ms empties the disks during an outage with a new leader', async (fixture) => {
  const { cluster } = fixture;
  await changeLeaderInOutage(fixture, { 'retention.ms': '20000' });
  await fixture.write(2);
  await fixture.sleep(10_000);
  assert.equal(cluster.log(2).logStartOffset, 0);
  await fixture.sleep(30_000);
  assert.deepEqual([cluster.log(1).size, cluster.log(2).size], [0, 0]);
  fixture.bucket.heal();
  await cluster.until(() => fixture.keys.length === 0);
});

scenario('retention.bytes limits the disks during an outage with a new leader', async (fixture) => {
  const { cluster } = fixture;
  await changeLeaderInOutage(fixture, { 'retention.bytes': '1200000', 'segment.bytes': '1048576' });
  await fixture.write(8, 600_000);
  await fixture.sleep(30_000);
  for (const id of [1, 2])
    assert.ok(cluster.log(id).size < 2_000_000, `broker ${id} has ${cluster.log(id).size} bytes`);
});

scenario(
  'records with old timestamps do not make the unlisted objects before them expire',
  async (fixture) => {
    const { cluster, client } = fixture;
    await changeLeaderInOutage(fixture, { 'retention.ms': '600000' });
    assert.equal(await client.write(2, 'dated back', { timestamp: 1_000 }), 2);
    await fixture.sleep(30_000);
    assert.equal(cluster.log(2).logStartOffset, 0);
  },
);
