/** What clients see of the default of `min.insync.replicas` in a new cluster, while brokers stop and replicas change. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { offsetsTopic } from '../../../broker/host/coordinator/internal-topics.ts';
import { describeConfigs } from '../../../client/admin/configs.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { alterConfigsApi, alterConfigsRequest } from '../../../common/protocol/generated/alter-configs.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { seedOfRun } from '../../support/seed.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { Administrator } from '../scenario/administrator.ts';
import type { Actors } from '../scenario/scenario.ts';
import { readers, ScenarioClient } from '../scenario/scenario-client.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';

const setting = 'min.insync.replicas';
const refused = 'NOT_ENOUGH_REPLICAS';

/** Brokers 1 to 3 vote, and have the default settings for replicas. */
function story(title: string, tell: (actors: Actors) => Promise<void>): void {
  test(title, () => {
    const cluster = new ScriptedCluster(seedOfRun(1));
    cluster.settings.splice(
      0,
      Infinity,
      'offsets.topic.num.partitions=1',
      'quorum.voters.max=3',
      'auto.replica.rebalance.enable=false',
    );
    return cluster.world.run(async () => {
      await cluster.startAll();
      await tell({ cluster, client: new ScenarioClient(cluster), admin: new Administrator(cluster) });
    });
  });
}

async function stopInTurn(cluster: ScriptedCluster, ...ids: readonly number[]): Promise<void> {
  for (const id of ids) await cluster.stop(id);
  await cluster.world.sleep(1_000);
}

/** The value and its source, and then those of each synonym. */
async function described({ cluster, admin }: Actors, topic: string = orders): Promise<string> {
  await cluster.world.sleep(500);
  const all = await describeConfigs(admin.client, 'topic', [topic], { keys: [setting], withSynonyms: true });
  const entry = all.get(topic)![0]!;
  return [entry, ...entry.synonyms!].map(({ value, source }) => `${value} ${source}`).join(', ');
}

for (const [title, shape, isAltered, answer] of [
  ['without options', { replicationFactor: -1 }, false, refused],
  ['with a replication factor of 3', { replicationFactor: 3 }, false, refused],
  ['whose settings AlterConfigs has replaced', { replicationFactor: -1 }, true, refused],
  ['with its own minimum of 1', { replicationFactor: 3, configs: { [setting]: '1' } }, false, 0],
] as const)
  story(
    `the last broker of a topic ${title} answers a write with ${answer}`,
    async ({ cluster, client, admin }) => {
      await admin.client.askAdmin(createTopicsApi, createTopicsOf([orders], shape));
      const resources = [
        { resourceType: 2, resourceName: orders, configs: [{ name: 'retention.ms', value: '86400000' }] },
      ];
      if (isAltered) await admin.client.askAdmin(alterConfigsApi, alterConfigsRequest({ resources }));
      await cluster.until(() => cluster.isInSync(orders));
      await stopInTurn(cluster, 3, 2);
      assert.equal(await client.write(1, 'alone'), answer);
    },
  );

story('the last broker commits no offset of a group', async ({ cluster, client, admin }) => {
  await cluster.create(orders, [1]);
  await committedOffsets(admin.client, readers);
  await cluster.untilWhole();
  await stopInTurn(cluster, 3);
  assert.equal(await client.commit(cluster.partition(offsetsTopic.name).leader, 1), 1);
  await stopInTurn(cluster, 2);
  assert.equal(await client.commit(1, 2), 'COORDINATOR_NOT_AVAILABLE');
});

story('the minimum is described as a default, which follows the replicas', async (actors) => {
  const { cluster, admin } = actors;
  const { topics } = await admin.client.askAdmin(
    createTopicsApi,
    createTopicsOf([orders], { replicationFactor: 3 }),
  );
  assert.equal(topics[0]!.configs!.find(({ name }) => name === setting)!.value, '2');
  await cluster.create('pair', [1, 2]);
  const both = await describeConfigs(admin.client, 'topic', [orders, 'pair'], { keys: [setting] });
  assert.deepEqual(
    Array.from(both.values(), ([entry]) => entry!.value),
    ['2', '1'],
  );
  assert.equal(await described(actors), '2 default, 2 default');
  await admin.move([1, 2]);
  assert.equal(await described(actors), '1 default, 1 default');
  await admin.move([1, 2, 3]);
  await admin.set('topic', setting, 1);
  assert.equal(await described(actors), '1 topic, 1 topic, 2 default');
});

for (const before of [[1], [1, 4]])
  story(
    `a topic on the brokers ${before.join()} takes writes alone until a move to three replicas has ended`,
    async (actors) => {
      const { cluster, client, admin } = actors;
      await cluster.start([4, 5]);
      await cluster.create(orders, before);
      await stopInTurn(cluster, 4, 5);
      await admin.beginMove([1, 4, 5]);
      assert.equal(await described(actors), '1 default, 1 default');
      assert.equal(await client.write(1, 'moving'), 0);
      await cluster.start([4, 5]);
      await cluster.untilWhole();
      await stopInTurn(cluster, 4, 5);
      assert.equal(await client.write(1, 'moved'), refused);
    },
  );

story(
  'a follower that left last leads with all records, when the last broker has died',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await stopInTurn(cluster, 3);
    assert.equal(await client.write(1, 'on two disks'), 0);
    await stopInTurn(cluster, 2);
    cluster.kill(1);
    await cluster.start([2, 3]);
    await cluster.until(() => cluster.partition().leader === 2 && cluster.partition().isr.length === 2);
    assert.deepEqual(await cluster.client.read(orders), ['on two disks']);
  },
);

story(
  'no follower replaces a leader that has committed alone, because only its file has a minimum of 1',
  async ({ cluster, client }) => {
    await Promise.all([cluster.startWith(4, [`${setting}=1`]), cluster.startWith(5, [])]);
    await cluster.create(orders, [4, 5, 3]);
    await stopInTurn(cluster, 3, 5);
    assert.equal(await client.write(4, 'on one disk'), 0);
    await stopInTurn(cluster, 4);
    await cluster.start([3, 5]);
    await cluster.world.sleep(1_000);
    assert.equal(cluster.partition().leader, -1);
    await cluster.start([4]);
    assert.deepEqual(await cluster.client.read(orders), ['on one disk']);
  },
);
