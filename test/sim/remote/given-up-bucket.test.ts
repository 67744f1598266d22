/** A topic gives up its bucket while the disk of a follower begins later than that of its leader. */
import assert from 'node:assert/strict';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const needsBucket = /tiering is off, but a replica still needs the bucket/;

async function turnOff({ admin }: TieredFixture, more: Readonly<Record<string, string>> = {}): Promise<void> {
  const settings = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true', ...more };
  const change = { set: new Map(Object.entries(settings)), remove: [] };
  await alterConfigs(admin.client, { type: 'topic', name: orders }, change);
}

/** Turns tiering off while the disks of the leader 1 and of broker 2 begin at offset 2, and that of broker 3 at offset 6. */
async function giveUp(fixture: TieredFixture): Promise<void> {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [1, 2], tiered);
  await fixture.writeObjects(1, 1, 2);
  await admin.set('topic', 'local.retention.ms', 600_000);
  await fixture.write(4);
  await takePoint(fixture);
  await admin.move([1, 2, 3]);
  await cluster.until(() => cluster.partition().isr.length === 3);
  assert.deepEqual(
    [1, 2, 3].map((id) => cluster.log(id).localStartOffset),
    [2, 2, 6],
  );
  await turnOff(fixture);
  await cluster.until(() => [1, 2, 3].every((id) => cluster.log(id).logStartOffset === 2));
}

/** Broker 3 leads through many retention checks. */
async function letThirdLead(fixture: TieredFixture): Promise<void> {
  const { cluster, admin } = fixture;
  await admin.move([3, 1, 2]);
  await fixture.untilLeads(3);
  await fixture.sleep(10_000);
  assert.equal(cluster.partition().leader, 3);
}

async function assertStart(fixture: TieredFixture, start: number): Promise<void> {
  assert.equal(await fixture.client.at(fixture.leader).logStart(orders), start);
  await fixture.assertWhole(fixture.leader, start);
}

scenario('a restart of the leader deletes no further record', async (fixture) => {
  const { cluster, admin } = fixture;
  await giveUp(fixture);
  await admin.move([1, 3, 2]);
  await cluster.stop(1);
  await fixture.untilLeads(3);
  await fixture.sleep(10_000);
  await assertStart(fixture, 2);
});

scenario('a later leader deletes nothing after other changes of the topic', async (fixture) => {
  const { cluster, admin } = fixture;
  await giveUp(fixture);
  await letThirdLead(fixture);
  await turnOff(fixture, { 'cleanup.policy': 'compact' });
  await admin.set('broker', 'caudal.topic.undelete.ms', 600_000);
  const { topicId } = cluster.log(3);
  await admin.deleteTopic();
  await fixture.sleep(5_000);
  await undeleteTopic(admin.client, topicId, orders);
  await fixture.sleep(10_000);
  await fixture.untilLeads(3);
  await assertStart(fixture, 2);
});

scenario('a restore has the records that its leader had only in the bucket', async (fixture) => {
  await giveUp(fixture);
  await letThirdLead(fixture);
  await takePoint(fixture);
  loseAll(fixture);
  await restore(fixture);
  await fixture.sleep(10_000);
  assert.equal(fixture.cluster.log(fixture.leader).logStartOffset, 2);
  assert.deepEqual(await served(fixture), fixture.values.slice(2));
});

scenario(
  'the leader does not wait for the next retention check',
  async (fixture) => {
    await fixture.cluster.create(orders, [3], tiered);
    await fixture.write(2);
    await takePoint(fixture);
    await fixture.untilRemote(3);
    await turnOff(fixture);
    await fixture.sleep(2_000);
    await assertStart(fixture, 2);
  },
  ({ cluster }) => {
    const at = cluster.settings.indexOf('log.retention.check.interval.ms=1000');
    cluster.settings[at] = 'log.retention.check.interval.ms=3600000';
  },
);

scenario('a partition without a leader deletes nothing, until the change is repeated', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [3], tiered);
  await fixture.writeObjects(1, 3);
  await cluster.stop(3);
  await turnOff(fixture);
  await cluster.start([3]);
  await fixture.sleep(70_000);
  await assertStart(fixture, 0);
  assert.match(cluster.warnings.join('\n'), needsBucket);
  await admin.set('topic', 'remote.log.delete.on.disable', 'false');
  await admin.set('topic', 'remote.log.delete.on.disable', 'true');
  await cluster.until(() => fixture.keys.length === 0);
  await assertStart(fixture, 2);
});

scenario(
  'a follower that needs the bucket warns once, and has all records after a new copy',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await giveUp(fixture);
    await fixture.sleep(130_000);
    assert.equal(cluster.warnings.filter((line) => needsBucket.test(line)).length, 1);
    await admin.move([1, 2]);
    await fixture.sleep(5_000);
    await admin.move([1, 2, 3]);
    await cluster.until(() => cluster.partition().isr.length === 3);
    assert.equal(cluster.log(3).hasRemoteRecords, false);
    await letThirdLead(fixture);
    await assertStart(fixture, 2);
  },
);
