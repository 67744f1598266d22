/** Orders of events in which a node misses or loses metadata. */
import assert from 'node:assert/strict';
import { assertPending, frequentSnapshots, scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const withSnapshots = scenarioWith(frequentSnapshots);

scenario(
  'interleaving 13, rule 24: a replica that has missed the deletion of its topic serves only the new one of that name',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [3, 2]);
    await client.write(3, 'old');
    await cluster.stop(3);
    await admin.deleteTopic();
    await cluster.create(orders, [2]);
    await client.write(2, 'new');
    await admin.beginMove([2, 3]);
    assert.deepEqual(cluster.folders(3), ['orders-0']);

    await cluster.start([3]);
    await admin.move([3, 2]);
    assert.deepEqual(await client.read(3), ['new']);
  },
);

withSnapshots(
  'interleaving 14: a broker keeps the folder of a topic that a snapshot lacks, and does not serve it',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [3, 2]);
    await client.write(3, 'first');
    cluster.cut(3, 1);
    await admin.trimMetadataLog();
    await admin.deleteTopic();
    await admin.trimMetadataLog();
    assert.deepEqual(await client.read(3), ['first']);

    cluster.heal();
    await cluster.until(() => cluster.broker(3).replicas.visibleTopicByName(orders) === undefined);
    assert.equal(await client.read(3), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.deepEqual([cluster.folders(2), cluster.folders(3)], [['orders-0 delete'], ['orders-0 stray']]);
    cluster.kill(3);
    await cluster.start([3]);
    assert.deepEqual(cluster.folders(3), ['orders-0 stray']);
  },
);

scenario(
  'interleaving 15: a topic exists although the controller has died between the commit and its response',
  async ({ cluster, client }) => {
    const { log, node } = cluster.broker(1).quorum!;
    await cluster.world.sleep(500);
    const { endOffset } = log;
    const response = client.createTopic(2, orders, 3);
    await cluster.until(() => node.raft.highWatermark! > endOffset);
    cluster.kill(1);
    assert.equal(await response, 'NOT_CONTROLLER');
    await cluster.until(() => cluster.controller > 0);
    assert.equal(await client.createTopic(2, orders, 3), 'TOPIC_ALREADY_EXISTS');
  },
);

scenario(
  'interleaving 16: a controller that has stood still for 10 seconds fences nobody, and writes go on meanwhile',
  async ({ cluster, client, admin }) => {
    // Other voters would elect another controller.
    await admin.set('broker', 'quorum.voters.max', 1);
    await cluster.until(() => cluster.voters.join() === '1');
    await cluster.create(orders, [2, 3]);
    const { lastContainedOffset } = cluster.image;
    for (const id of [2, 3]) cluster.cut(id, 1);
    cluster.machine(1).pause();
    await cluster.world.sleep(10_000);
    assert.deepEqual([await client.write(2, 'first'), await client.write(2, 'second', { acks: 1 })], [0, 1]);

    // Its timers fire before the first heartbeat arrives.
    cluster.machine(1).resume();
    await cluster.world.sleep(100);
    cluster.heal();
    await cluster.world.sleep(5_000);
    assert.equal(cluster.image.lastContainedOffset, lastContainedOffset);
  },
);

scenario(
  'interleaving 17, rule 22: a voter with an empty disk does not elect a node that lacks committed metadata',
  async ({ cluster, client }) => {
    cluster.kill(3);
    await cluster.create(orders, [1, 2]);
    await client.write(1, 'first');
    const { directoryId } = cluster.broker(2).quorum!.node.self;
    cluster.erase(2);
    // An empty node joins only while there is a leader. That one dies before the node has copied anything.
    const starts = [cluster.start([2])];
    await cluster.until(() => cluster.machine(2).disk.exists('/data/meta.properties'));
    cluster.kill(1);
    starts.push(cluster.start([3]));
    await cluster.world.sleep(10_000);
    await assertPending(cluster, Promise.race(starts));

    await Promise.all([...starts, cluster.start([1])]);
    assert.deepEqual(await cluster.client.read(orders), ['first']);
    const { raft, self } = cluster.broker(2).quorum!.node;
    await cluster.until(() => raft.isVoter);
    assert.notEqual(self.directoryId, directoryId);
  },
);

scenario(
  'interleaving 18: a voter starts again directly after it has truncated its metadata log',
  async ({ cluster, client }) => {
    await cluster.world.sleep(500);
    const { log } = cluster.broker(1).quorum!;
    cluster.cut(1, 2, 3);
    assert.equal(await client.createTopic(1, orders, 1, 20), 'NOT_CONTROLLER');
    await cluster.until(() => cluster.controller > 1);
    const { endOffset } = log;
    cluster.heal();
    await cluster.until(() => log.endOffset <= endOffset - 20);
    cluster.kill(1);
    await cluster.start([1]);
    assert.equal(cluster.broker(1).metadata.image().topics.visibleByName.has(orders), false);
  },
);
