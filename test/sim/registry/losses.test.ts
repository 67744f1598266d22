// Losses of records of `_schemas`: unclean elections, restores and deletions. No id that a client may know gets another schema.

import assert from 'node:assert/strict';
import { rangeOf, nextIdAfter } from '../../../broker/features/registry/rules/id-ranges.ts';
import { makeOnlyVoter, readQuorum } from '../../../broker/host/raft/quorum-recovery.ts';
import { planPartitionRepair } from '../../../broker/repair/partition-repair.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { listDeletedTopics, purgeTopic, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { restoreTopic } from '../../../client/admin/topic-restore.ts';
import { unlimitedBudget } from '../../../common/port/turn-budget.ts';
import { clientOf, loseAll, restore, takePoint } from '../remote/restore-fixture.ts';
import {
  assertFails,
  compact,
  registration,
  type RegistryFixture,
  schemas,
  scenario,
} from './registry-fixture.ts';

const hasBucket = true;

/** The replicas are on the brokers 4 and 5. Only `leader` gets the records of `work`, and then the other one is elected. */
async function loseRecords(
  fixture: RegistryFixture,
  leader: number,
  work: () => Promise<unknown>,
): Promise<void> {
  const { cluster } = fixture;
  const stale = 9 - leader;
  await cluster.stop(stale);
  await cluster.until(() => cluster.partition(schemas, leader).isr.length === 1);
  await work();
  cluster.kill(leader);
  await cluster.until(() => fixture.leader < 0);
  await cluster.start([stale]);
  await cluster.until(() => !cluster.isFenced(stale));
  await fixture.admin.elect('unclean', schemas);
  await cluster.until(() =>
    cluster.brokers.keys().every((id) => cluster.partition(schemas, id).leader === stale),
  );
}

async function onOwnBrokers(fixture: RegistryFixture): Promise<void> {
  await fixture.cluster.start([4, 5]);
  await fixture.cluster.create(schemas, [4, 5], { ...compact, 'min.insync.replicas': '1' });
}

const threeVoters = { settings: ['quorum.voters.max=3'] };

scenario('after the repair of its only replica, ids jump once', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(schemas, [1], { ...compact, 'min.insync.replicas': '1' });
  await fixture.register(1, 'Lost');
  await cluster.stop(1);
  const { ports } = cluster.machine(1);
  ports.disk.removeDirectory(`/data/${schemas}-0`);
  const { image } = readQuorum({ ...ports, logDirectory: '/data' });
  const context = { ...ports, directory: '/data', nodeId: 1, image, budget: unlimitedBudget };
  await (await planPartitionRepair(context, `${schemas}-0`)).execute!();
  await cluster.start([1]);
  assert.equal(await fixture.register(1, 'Next'), 10_001);
  await fixture.assertServed(10_001, 'Next');
  await fixture.assertUnknown(1);
  cluster.kill(1);
  await cluster.start([1]);
  assert.equal(await fixture.register(1, 'Last'), 10_002);
});

scenario(
  'after an unclean election, ids jump by 10,000 in all contexts, and all copies forget the lost schemas',
  async (fixture) => {
    await onOwnBrokers(fixture);
    await fixture.register(1, 'Kept');
    await loseRecords(fixture, 4, async () => {
      await fixture.assertServed(await fixture.register(1, 'Lost'), 'Lost');
      await fixture.register(1, 'Lost', ':.lost:');
    });
    assert.equal(await fixture.register(2, 'Next'), 10_002);
    assert.equal(await fixture.register(2, 'Next', ':.lost:'), 10_001);
    await fixture.cluster.start([4]);
    await fixture.assertServed(10_002, 'Next');
    await fixture.assertServed(1, 'Kept');
    await fixture.assertUnknown(2);
    // A clean change of the leader skips nothing.
    await fixture.cluster.untilWhole();
    await fixture.cluster.stop(5);
    assert.equal(await fixture.register(2, 'Last'), 10_003);
  },
  threeVoters,
);

scenario(
  'a second unclean election that loses the first jump skips the ids of both',
  async (fixture) => {
    await onOwnBrokers(fixture);
    await fixture.register(1, 'Kept');
    await loseRecords(fixture, 4, () => fixture.register(1, 'Lost'));
    await fixture.cluster.start([4]);
    await fixture.cluster.untilWhole();
    await loseRecords(fixture, 5, async () => assert.equal(await fixture.register(1, 'LostToo'), 10_002));
    assert.equal(await fixture.register(1, 'Next'), 20_002);
  },
  threeVoters,
);

scenario('ids jump also if the unclean election happens while the registry is off', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(schemas, [1], compact);
  await fixture.register(1, 'Lost');
  await fixture.roll('off');
  cluster.erase(1);
  await cluster.startWith(1, ['caudal.registry.listener=']);
  await cluster.until(() => fixture.leader < 0 && !cluster.isFenced(1));
  await fixture.admin.elect('unclean', schemas);
  await fixture.roll('on');
  assert.equal(await fixture.register(2, 'Next'), 10_001);
});

scenario(
  'a restore brings the schemas back, and each restore of the same point gives new ids',
  async (fixture) => {
    const saved = await fixture.register(1, 'Saved');
    const purged = await fixture.register(1, 'Purged');
    await fixture.purgeSubject(1, 'Purged');
    const { number } = await takePoint(fixture);
    const { clusterId } = fixture.cluster.broker(1).storage.identity;
    await fixture.register(1, 'Lost');
    for (const round of [1, 2]) {
      loseAll(fixture);
      await restore(fixture, [1, 2, 3], `caudal.remote.restore=${clusterId}@${number}`);
      await fixture.assertServed(saved, 'Saved');
      await fixture.assertUnknown(purged);
      assert.ok((await fixture.register(2, `After${round}`)) >= 100_000_000);
    }
  },
  { hasBucket },
);

scenario(
  'a restore gives no id again that an unclean election after its point has jumped to',
  async (fixture) => {
    const { cluster } = fixture;
    await onOwnBrokers(fixture);
    await fixture.register(1, 'Saved');
    const { number } = await takePoint(fixture);
    const { clusterId } = cluster.broker(1).storage.identity;
    await loseRecords(fixture, 4, () => fixture.register(1, 'Lost'));
    const jumped = await fixture.register(1, 'Jumped');
    loseAll(fixture);
    await restore(fixture, [1, 2, 3], `caudal.remote.restore=${clusterId}@${number}`);
    assert.ok((await fixture.register(1, 'Next')) > jumped);
  },
  { ...threeVoters, hasBucket },
);

scenario(
  'ids jump after the restore of a point that is older than the topic',
  async (fixture) => {
    await takePoint(fixture);
    await fixture.register(1, 'Lost');
    loseAll(fixture);
    await restore(fixture);
    assert.ok((await fixture.register(1, 'Next')) >= 100_000_000);
  },
  { hasBucket },
);

scenario(
  'a restore point has the schema of each record that it has, although clients write while it is taken',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1], compact);
    await cluster.create('orders', [2]);
    await fixture.register(1, 'First');
    // Broker 2 gets the order to save its partition long after broker 1.
    const driver = cluster.controller;
    const slow = driver === 2 ? 3 : 2;
    await fixture.admin.move([slow]);
    await fixture.admin.move([driver], schemas);
    cluster.world.network.delay(`10.0.0.${driver}`, `10.0.0.${slow}`, 700);
    let isTaken = false;
    const taking = takePoint(fixture).then(() => (isTaken = true));
    for (let count = 0; !isTaken; count++) {
      await fixture.client.write(slow, `${await fixture.register(driver, `Name${count}`)} Name${count}`);
      await fixture.sleep(100);
    }
    await taking;
    loseAll(fixture);
    cluster.heal();
    await restore(fixture);
    const values = await clientOf(fixture).read('orders');
    assert.ok(values.length > 0);
    for (const [id, name] of values.map((value) => value.split(' ')))
      await fixture.assertServed(Number(id), name!, [1]);
  },
  { hasBucket },
);

scenario(
  'the restore of the topic _schemas brings its schemas back, and ids jump',
  async (fixture) => {
    const { client } = fixture.admin;
    await fixture.register(1, 'Saved');
    const { number: point } = await takePoint(fixture);
    await fixture.register(1, 'Lost');
    await assert.rejects(restoreTopic(client, { topic: schemas, point }), { message: /already exists/ });
    await fixture.roll('off');
    assert.equal((await deleteTopics(client, [schemas]))[0]!.error, undefined);
    await fixture.roll('on');
    await fixture.assertUnknown(1);
    await restoreTopic(client, { topic: schemas, point });
    await fixture.assertServed(1, 'Saved');
    assert.equal(await fixture.register(3, 'Next'), 10_002);
  },
  { hasBucket },
);

/** Stands for as many registrations. */
async function importId(fixture: RegistryFixture, id: number): Promise<void> {
  await fixture.succeed(1, { operation: 'setMode', subject: 'skip', body: { mode: 'IMPORT' } });
  await fixture.succeed(1, { operation: 'register', subject: 'skip', body: { schema: '"int"', id } });
}

scenario('an administrator skips ids with one imported schema in a new subject', async (fixture) => {
  await fixture.register(1, 'Kept');
  await importId(fixture, 500_000);
  assert.equal(await fixture.register(2, 'Next'), 500_001);
});

scenario(
  'an unclean election that loses more than 10,000 ids gives none of them again',
  async (fixture) => {
    await onOwnBrokers(fixture);
    await fixture.register(1, 'Kept');
    await loseRecords(fixture, 4, async () => {
      await importId(fixture, 10_001);
      assert.equal(await fixture.register(1, 'Lost'), 10_002);
    });
    assert.equal(await fixture.register(2, 'Next'), 20_001);
    assert.equal(await fixture.register(2, 'Next', ':.other:'), 10_001);
  },
  threeVoters,
);

scenario(
  'a restore that loses more than 100,000 ids gives none of them again',
  async (fixture) => {
    await fixture.register(1, 'Saved');
    await takePoint(fixture);
    await importId(fixture, 100_001);
    await fixture.register(1, 'Lost');
    loseAll(fixture);
    await restore(fixture);
    await fixture.register(1, 'Next');
  },
  { hasBucket },
);

scenario(
  'an import may have an id of the next restore, which skips it if its point has it',
  async (fixture) => {
    const { clusterId } = fixture.cluster.broker(1).storage.identity;
    const id = nextIdAfter(1, rangeOf({ clusterId, sourceClusterId: undefined, restores: 1 }));
    await takePoint(fixture);
    await importId(fixture, id);
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    assert.ok((await fixture.register(1, 'Next')) > id);
  },
  { hasBucket },
);

async function deleteAndKeep(fixture: RegistryFixture): Promise<string> {
  await fixture.register(1, 'Old');
  await fixture.roll('off');
  await deleteTopics(fixture.admin.client, [schemas]);
  await fixture.roll('on');
  assertFails(await fixture.ask(1, registration('New')), /was deleted, and is still kept\. Undelete it/);
  assertFails(await fixture.lookUp(2, 1), /was deleted, and is still kept/);
  return (await listDeletedTopics(fixture.admin.client))[0]!.topicId;
}

const keeping = { settings: ['caudal.topic.undelete.ms=3600000'] };

scenario(
  'the registry does not replace a deleted topic that is kept, and serves it after its undelete',
  async (fixture) => {
    await undeleteTopic(fixture.admin.client, await deleteAndKeep(fixture), schemas);
    await fixture.cluster.untilWhole();
    await fixture.assertServed(1, 'Old');
    assert.ok((await fixture.register(2, 'New')) > 1);
  },
  keeping,
);

scenario(
  'after the purge of the topic, the registry begins without schemas, and with higher ids',
  async (fixture) => {
    await purgeTopic(fixture.admin.client, await deleteAndKeep(fixture));
    await fixture.cluster.until(() => [1, 2, 3].every((id) => fixture.health(id) === 'ok'));
    assert.equal(await fixture.register(2, 'New'), 10_001);
    await fixture.assertUnknown(1);
  },
  keeping,
);

scenario(
  'ids jump after a recovery of the quorum, which may take a stale replica for complete',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1, 2], { ...compact, 'min.insync.replicas': '1' });
    await fixture.register(1, 'Kept');
    await cluster.untilWhole();
    cluster.kill(1);
    await cluster.until(() => fixture.leader === 2);
    await fixture.register(2, 'Lost');
    cluster.erase(2, 3);
    const options = { ...cluster.machine(1).ports, logDirectory: '/data' };
    await makeOnlyVoter(readQuorum(options).voters.voters.find(({ id }) => id === 1)!, options);
    await cluster.start([1]);
    await cluster.start([2, 3]);
    await fixture.sleep(15_000);
    assert.equal(await fixture.register(1, 'Next'), 200_002);
  },
);

scenario('without a bucket, ids jump once for each new id of the volumes', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(schemas, [1], { ...compact, 'min.insync.replicas': '1' });
  const ids = [await fixture.register(1, 'First')];
  for (const volumesId of ['a', 'a', 'b', '']) {
    await cluster.stop(1);
    await cluster.startWith(1, [`caudal.remote.volumes.id=${volumesId}`]);
    ids.push(await fixture.register(1, `Next${ids.length}`));
  }
  assert.deepEqual(ids, [1, 10_002, 10_003, 20_004, 20_005]);
});
