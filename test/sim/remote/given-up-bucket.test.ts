/** A topic gives up its bucket while the disk of a follower begins later than that of its leader. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

async function giveUpWithNewReplica(fixture: TieredFixture): Promise<void> {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [1, 2], { ...tiered, 'local.retention.ms': '600000' });
  await fixture.write(4);
  await takePoint(fixture);
  await admin.move([1, 2, 3]);
  await cluster.until(() => cluster.partition().isr.length === 3);
  assert.equal(cluster.log(3).localStartOffset, 4);
  await admin.set('topic', 'remote.log.delete.on.disable', 'true');
  await admin.set('topic', 'remote.storage.enable', 'false');
  await fixture.sleep(30_000);
  await fixture.assertWhole();
}

// The manual gives this way around a known fault (docs/concepts/how-caudal-works.md#known-faults).
scenario('a follower that is removed and added again has all records on its disk', async (fixture) => {
  const { cluster, admin } = fixture;
  await giveUpWithNewReplica(fixture);
  await admin.move([1, 2]);
  await fixture.sleep(5_000);
  await admin.move([1, 2, 3]);
  await cluster.until(() => cluster.partition().isr.length === 3);
  assert.equal(cluster.log(3).hasRemoteRecords, false);
  await admin.move([3, 1, 2]);
  await fixture.untilLeads(3);
  await fixture.sleep(10_000);
  await fixture.assertWhole();
});
