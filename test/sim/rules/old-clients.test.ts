/** Folds, the order barrier and access rules treat a client from before Kafka 0.11 like any other client. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAcls } from '../../../client/admin/acls.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import { earliestTimestamp } from '../../../client/offsets.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { rule } from '../../support/access-rules.ts';
import { play, untilRules } from '../access/secured-cluster.ts';
import { barrierOf, grow, strict } from '../ordering/count-changes.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { oldCommit, oldFetch, oldOffsets, oldProduce, type OldTarget } from '../world/old-client.ts';

const produceVersions = [0, 1, 2];
const fetchVersions = [0, 1, 2, 3];

const messages = (...values: string[]) => values.map((value) => ({ key: 'key', value, timestamp: -1 }));

async function leaderOf({ cluster, admin }: Actors, partition: number): Promise<OldTarget> {
  await cluster.world.sleep(500);
  const connection = await admin.client.node(cluster.partitions()[partition]!.leader);
  return { connection, topic: orders, partition };
}

async function valuesAt(target: OldTarget, version: number): Promise<(string | null)[]> {
  const { error, messages } = await oldFetch(target, version, 0);
  assert.equal(error, 'NONE');
  return messages.map(({ value }) => value);
}

/** Repeats the commit while the coordinator loads. Returns the name of the error code. */
async function commit(client: Cluster, version: number, offset: number): Promise<string> {
  for (;;) {
    const error = await atCoordinator(client, readers, ({ connection }) =>
      oldCommit({ connection, topic: orders, partition: 0 }, version, readers, offset),
    );
    if (!error.includes('COORDINATOR')) return error;
  }
}

scenario(
  'the target of a fold stores the records that an old producer sends to a closed partition',
  async (actors) => {
    const { cluster, admin } = actors;
    await cluster.create(orders, 2);
    const target = await leaderOf(actors, 0);
    const closed = await leaderOf(actors, 1);
    assert.notEqual(closed.connection, target.connection, 'the records must travel between two brokers');
    await oldProduce(target, 0, messages('first', 'second'));
    await oldProduce(closed, 0, messages('before'));
    await admin.client.retry(() => foldPartitions(admin.client, { name: orders, count: 1 }));
    await cluster.world.sleep(2_000);
    for (const version of produceVersions)
      assert.deepEqual(await oldProduce(closed, version, messages(`v${version}`)), {
        error: 'NONE',
        baseOffset: 2 + version,
      });
    assert.deepEqual(await valuesAt(target, 3), ['first', 'second', 'v0', 'v1', 'v2']);
    assert.deepEqual(await valuesAt(closed, 0), ['before']);
  },
);

for (const commitVersion of [0, 1])
  scenario(
    `the order barrier holds an old consumer until OffsetCommit ${commitVersion} releases it`,
    async (actors) => {
      const { cluster, admin } = actors;
      await cluster.create(orders, 1, strict);
      await oldProduce(await leaderOf(actors, 0), 2, messages('read', 'unread'));
      assert.equal(await commit(admin.client, commitVersion, 1), 'NONE');
      await grow(actors, 2);
      await cluster.until(() => cluster.partitions().length === 2);
      const added = await leaderOf(actors, 1);
      assert.equal((await oldProduce(added, 2, messages('moved'))).error, 'NONE');
      await cluster.world.sleep(3_000);
      for (const version of fetchVersions) assert.deepEqual(await valuesAt(added, version), []);

      assert.equal(await commit(admin.client, commitVersion, 2), 'NONE');
      await cluster.world.sleep(3_000);
      for (const version of fetchVersions) assert.deepEqual(await valuesAt(added, version), ['moved']);
      await cluster.until(() => barrierOf(cluster)?.state !== 'holding');
      assert.equal(barrierOf(cluster)?.state, 'kept');
    },
  );

test('an old client is refused until it has the access rules', () =>
  play(async (three, { admin, ada }) => {
    const topic = { name: orders, partitions: 1, replicationFactor: 3, configs: new Map() };
    await createTopics(admin.client.cluster, [topic]);
    await admin.client.produce(orders, ['secret']);
    await three.until(() => three.isInSync(orders));
    const target = {
      connection: await ada.client.cluster.node(three.partition(orders, 1).leader),
      topic: orders,
      partition: 0,
    };
    const allow = async (count: number, ...rules: ReturnType<typeof rule>[]): Promise<void> => {
      await createAcls(admin.client.cluster, rules);
      await untilRules(three, count);
    };
    const error = 'TOPIC_AUTHORIZATION_FAILED';
    assert.deepEqual(await oldOffsets(target, earliestTimestamp), { error, offsets: [] });
    await allow(2, rule('Topic', { operation: 'Describe' }), rule('Group', { operation: 'Describe' }));
    for (const version of produceVersions)
      assert.equal((await oldProduce(target, version, messages('refused'))).error, error);
    for (const version of fetchVersions)
      assert.deepEqual(await oldFetch(target, version, 0), { error, messages: [] });
    for (const version of [0, 1])
      assert.equal(await commit(ada.client.cluster, version, 1), 'GROUP_AUTHORIZATION_FAILED');
    await allow(3, rule('Group', { operation: 'Read' }));
    for (const version of [0, 1]) assert.equal(await commit(ada.client.cluster, version, 1), error);

    await allow(4, rule('Topic'));
    assert.deepEqual(await oldOffsets(target, earliestTimestamp), { error: 'NONE', offsets: [0] });
    assert.equal((await oldProduce(target, 0, messages('allowed'))).error, 'NONE');
    assert.deepEqual(await valuesAt(target, 0), ['secret', 'allowed']);
    assert.equal(await commit(ada.client.cluster, 0, 1), 'NONE');
  }));
