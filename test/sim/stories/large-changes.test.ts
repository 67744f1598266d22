/** Brokers create and drop the logs of a large change over several turns. Other changes and crashes may come between them. */
import assert from 'node:assert/strict';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { replicaLimits } from '../../../broker/limits.ts';
import { scenario } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';

const partitions = 3 * replicaLimits.logChangesPerTurn;
const last = partitions - 1;

/** Sends commands to the controller without a client, so that several are committed together. */
function commandsOf(cluster: ScriptedCluster) {
  const quorum = cluster.broker(1).quorum!;
  const topic = { name: orders, replicationFactor: 3, assignments: [], configs: [] };
  return {
    create: (numPartitions: number) => {
      const topics = [{ ...topic, numPartitions, topicId: cluster.machine(1).ports.random.uuid() }];
      return quorum.propose('createTopics', { topics, validateOnly: false });
    },
    remove: () => quorum.propose('deleteTopics', { topics: [{ name: orders, topicId: zeroUuid }] }),
  };
}

const logCounts = (cluster: ScriptedCluster): number[] =>
  [1, 2, 3].map((id) => [...cluster.broker(id).replicas.store.partitions()].length);

scenario(
  'a broker has all logs of a new topic when it answers, also if it is not the controller',
  async ({ cluster, client }) => {
    assert.equal(await client.createTopic(2, orders, 3, partitions), 'NONE');
    assert.equal(logCounts(cluster)[1], partitions);
    assert.equal(await client.write(cluster.partitions()[last]!.leader, 'one', { partition: last }), 0);
  },
);

scenario('a topic that is deleted before its logs are created leaves no log', async ({ cluster }) => {
  const { create, remove } = commandsOf(cluster);
  await Promise.all([create(1), remove(), create(partitions), remove()]);
  await cluster.world.sleep(1_000);
  assert.deepEqual(logCounts(cluster), [0, 0, 0]);
});

scenario('a topic that replaces a large one of the same name gets new logs', async ({ cluster, client }) => {
  const { create, remove } = commandsOf(cluster);
  const write = (value: string) =>
    client.write(cluster.partitions()[last]!.leader, value, { partition: last });
  await cluster.create(orders, partitions);
  assert.equal(await write('old'), 0);
  await Promise.all([remove(), create(partitions)]);
  await cluster.world.sleep(1_000);
  assert.equal(await write('new'), 0);
  for (const id of [1, 2, 3]) assert.deepEqual(await cluster.values(id, last), ['new']);
});

for (const how of ['stop', 'cutPower'] as const)
  scenario(
    `logs that wait to be dropped at a ${how} are gone after the start`,
    async ({ cluster, client }) => {
      await cluster.create(orders, partitions);
      assert.equal(await client.write(cluster.partitions()[last]!.leader, 'old', { partition: last }), 0);
      await commandsOf(cluster).remove();
      assert.deepEqual(cluster.folders(1), [`${orders}-${last}`]);
      await cluster[how](1);
      await cluster.start([1]);
      await cluster.world.sleep(120_000);
      assert.deepEqual(cluster.folders(1), []);
      assert.deepEqual(logCounts(cluster), [0, 0, 0]);
    },
  );
