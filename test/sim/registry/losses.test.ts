// Losses of records of `_schemas`: unclean elections, restores and deletions. No id that a client may know gets another schema.

import assert from 'node:assert/strict';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { listDeletedTopics, purgeTopic, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { restoreTopic } from '../../../client/admin/topic-restore.ts';
import { clientOf, loseAll, restore, takePoint } from '../remote/restore-stage.ts';
import {
  assertFails,
  compact,
  registration,
  type RegistryStage,
  schemas,
  scenario,
} from './registry-stage.ts';

const hasBucket = true;

/** The replicas are on the brokers 4 and 5. Only `leader` gets the records of `work`, and then the other one is elected. */
async function loseRecords(
  stage: RegistryStage,
  leader: number,
  work: () => Promise<unknown>,
): Promise<void> {
  const { cluster } = stage;
  const stale = 9 - leader;
  await cluster.stop(stale);
  await cluster.until(() => cluster.partition(schemas, leader).isr.length === 1);
  await work();
  cluster.kill(leader);
  await cluster.until(() => stage.leader < 0);
  await cluster.start([stale]);
  await cluster.until(() => !cluster.isFenced(stale));
  await stage.admin.elect('unclean', schemas);
  await cluster.until(() =>
    cluster.brokers.keys().every((id) => cluster.partition(schemas, id).leader === stale),
  );
}

async function onOwnBrokers(stage: RegistryStage): Promise<void> {
  await stage.cluster.start([4, 5]);
  await stage.cluster.create(schemas, [4, 5], { ...compact, 'min.insync.replicas': '1' });
}

const threeVoters = { settings: ['quorum.voters.max=3'] };

scenario(
  'after an unclean election, ids jump by 10,000 in all contexts, and all copies forget the lost schemas',
  async (stage) => {
    await onOwnBrokers(stage);
    await stage.register(1, 'Kept');
    await loseRecords(stage, 4, async () => {
      await stage.assertServed(await stage.register(1, 'Lost'), 'Lost');
      await stage.register(1, 'Lost', ':.lost:');
    });
    assert.equal(await stage.register(2, 'Next'), 10_002);
    assert.equal(await stage.register(2, 'Next', ':.lost:'), 10_001);
    await stage.cluster.start([4]);
    await stage.assertServed(10_002, 'Next');
    await stage.assertServed(1, 'Kept');
    await stage.assertUnknown(2);
    // A clean change of the leader skips nothing.
    await stage.cluster.untilWhole();
    await stage.cluster.stop(5);
    assert.equal(await stage.register(2, 'Last'), 10_003);
  },
  threeVoters,
);

scenario(
  'a second unclean election that loses the first jump skips the ids of both',
  async (stage) => {
    await onOwnBrokers(stage);
    await stage.register(1, 'Kept');
    await loseRecords(stage, 4, () => stage.register(1, 'Lost'));
    await stage.cluster.start([4]);
    await stage.cluster.untilWhole();
    await loseRecords(stage, 5, async () => assert.equal(await stage.register(1, 'LostToo'), 10_002));
    assert.equal(await stage.register(1, 'Next'), 20_002);
  },
  threeVoters,
);

scenario('ids jump also if the unclean election happens while the registry is off', async (stage) => {
  const { cluster } = stage;
  await cluster.create(schemas, [1], compact);
  await stage.register(1, 'Lost');
  await stage.roll('off');
  cluster.erase(1);
  await cluster.startWith(1, ['caudal.registry.listener=']);
  await cluster.until(() => stage.leader < 0 && !cluster.isFenced(1));
  await stage.admin.elect('unclean', schemas);
  await stage.roll('on');
  assert.equal(await stage.register(2, 'Next'), 10_001);
});

scenario(
  'a restore brings the schemas back, and each restore of the same point gives new ids',
  async (stage) => {
    const saved = await stage.register(1, 'Saved');
    const purged = await stage.register(1, 'Purged');
    await stage.purgeSubject(1, 'Purged');
    const { number } = await takePoint(stage);
    const { clusterId } = stage.cluster.broker(1).storage.identity;
    await stage.register(1, 'Lost');
    for (const round of [1, 2]) {
      loseAll(stage);
      await restore(stage, [1, 2, 3], `caudal.remote.restore=${clusterId}@${number}`);
      await stage.assertServed(saved, 'Saved');
      await stage.assertUnknown(purged);
      assert.equal(await stage.register(2, `After${round}`), purged + round * 100_000 + 1);
    }
  },
  { hasBucket },
);

scenario(
  'a restore gives no id again that an unclean election after its point has jumped to',
  async (stage) => {
    const { cluster } = stage;
    await onOwnBrokers(stage);
    await stage.register(1, 'Saved');
    const { number } = await takePoint(stage);
    const { clusterId } = cluster.broker(1).storage.identity;
    await loseRecords(stage, 4, () => stage.register(1, 'Lost'));
    const jumped = await stage.register(1, 'Jumped');
    loseAll(stage);
    await restore(stage, [1, 2, 3], `caudal.remote.restore=${clusterId}@${number}`);
    assert.ok((await stage.register(1, 'Next')) > jumped);
  },
  { ...threeVoters, hasBucket },
);

scenario(
  'ids jump after the restore of a point that is older than the topic',
  async (stage) => {
    await takePoint(stage);
    await stage.register(1, 'Lost');
    loseAll(stage);
    await restore(stage);
    assert.equal(await stage.register(1, 'Next'), 100_001);
  },
  { hasBucket },
);

scenario(
  'a restore point has the schema of each record that it has, although clients write while it is taken',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1], compact);
    await cluster.create('orders', [2]);
    await stage.register(1, 'First');
    // Broker 2 gets the order to save its partition long after broker 1.
    const driver = cluster.controller;
    const slow = driver === 2 ? 3 : 2;
    await stage.admin.move([slow]);
    await stage.admin.move([driver], schemas);
    cluster.world.network.delay(`10.0.0.${driver}`, `10.0.0.${slow}`, 700);
    let isTaken = false;
    const taking = takePoint(stage).then(() => (isTaken = true));
    for (let count = 0; !isTaken; count++) {
      await stage.client.write(slow, `${await stage.register(driver, `Name${count}`)} Name${count}`);
      await stage.sleep(100);
    }
    await taking;
    loseAll(stage);
    cluster.heal();
    await restore(stage);
    const values = await clientOf(stage).read('orders');
    assert.ok(values.length > 0);
    for (const [id, name] of values.map((value) => value.split(' ')))
      await stage.assertServed(Number(id), name!, [1]);
  },
  { hasBucket },
);

scenario(
  'the restore of the topic _schemas brings its schemas back, and ids jump',
  async (stage) => {
    const { client } = stage.admin;
    await stage.register(1, 'Saved');
    const { number: point } = await takePoint(stage);
    await stage.register(1, 'Lost');
    await assert.rejects(restoreTopic(client, { topic: schemas, point }), { message: /already exists/ });
    await stage.roll('off');
    assert.equal((await deleteTopics(client, [schemas]))[0]!.error, undefined);
    await stage.roll('on');
    await stage.assertUnknown(1);
    await restoreTopic(client, { topic: schemas, point });
    await stage.assertServed(1, 'Saved');
    assert.equal(await stage.register(3, 'Next'), 10_002);
  },
  { hasBucket },
);

scenario('an administrator skips ids with one imported schema in a new subject', async (stage) => {
  await stage.register(1, 'Kept');
  await stage.succeed(1, { operation: 'setMode', subject: 'skip', body: { mode: 'IMPORT' } });
  await stage.succeed(1, { operation: 'register', subject: 'skip', body: { schema: '"int"', id: 500_000 } });
  assert.equal(await stage.register(2, 'Next'), 500_001);
});

async function deleteAndKeep(stage: RegistryStage): Promise<string> {
  await stage.register(1, 'Old');
  await stage.roll('off');
  await deleteTopics(stage.admin.client, [schemas]);
  await stage.roll('on');
  assertFails(await stage.ask(1, registration('New')), /was deleted, and is still kept\. Undelete it/);
  assertFails(await stage.lookUp(2, 1), /was deleted, and is still kept/);
  return (await listDeletedTopics(stage.admin.client))[0]!.topicId;
}

const keeping = { settings: ['caudal.topic.undelete.ms=3600000'] };

scenario(
  'the registry does not replace a deleted topic that is kept, and serves it after its undelete',
  async (stage) => {
    await undeleteTopic(stage.admin.client, await deleteAndKeep(stage), schemas);
    await stage.cluster.untilWhole();
    await stage.assertServed(1, 'Old');
    assert.ok((await stage.register(2, 'New')) > 1);
  },
  keeping,
);

scenario(
  'after the purge of the topic, the registry begins without schemas, and with higher ids',
  async (stage) => {
    await purgeTopic(stage.admin.client, await deleteAndKeep(stage));
    await stage.cluster.until(() => [1, 2, 3].every((id) => stage.health(id) === 'ok'));
    assert.equal(await stage.register(2, 'New'), 10_001);
    await stage.assertUnknown(1);
  },
  keeping,
);
