// Each role of a share group moves to an Apache Kafka broker and back, while the other two stay on Caudal. At each move, the group has a
// member, a released record and an accepted one above it. So each side must load the records that the other has written.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { describeCluster } from '../../../client/admin/cluster-description.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { kafkaNode, type KafkaPeer } from '../../support/programs/kafka-peer.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { MixedCluster } from '../cluster/mixed-cluster.ts';
import { brief } from './java-client.contract.ts';
import { type JavaConsumer, type JavaRecord, Queue } from './share-driver.ts';
import { quickSettings, fixtureOf } from './fixture.ts';

const kafkaId = 9;
const topic = 'jobs';
const settings = {
  ...quickSettings,
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  // The moves name two brokers. With the default of 3, the cluster would add a replica, and Kafka's tool refuses to move meanwhile.
  'offsets.topic.replication.factor': '2',
  'share.coordinator.state.topic.replication.factor': '2',
};
const topicOfRole = {
  'group coordinator': '__consumer_offsets',
  'partition leader': topic,
  'share coordinator': '__share_group_state',
};

describe('a cluster of Caudal and Apache Kafka', { skip: await skipWithout('java') }, () => {
  const fixture = fixtureOf(() =>
    CaudalCluster.start(3, {
      ...settings,
      'auto.replica.rebalance.enable': 'false',
      // Kafka's brokers send a heartbeat only every two seconds.
      'broker.session.timeout.ms': '9000',
    }),
  );
  let kafka: KafkaPeer;
  let mixed: MixedCluster;
  let queue: Queue;
  let member: JavaConsumer;
  let end = 0;

  before(async () => {
    const { cluster, java } = fixture();
    mixed = await MixedCluster.of(cluster.bootstrap);
    queue = await java.createQueue(topic, [[1, 2]]);
    member = await queue.consumer();
    await work();
    const { clusterId } = await describeCluster(mixed.orders.client);
    kafka = await kafkaNode({
      id: kafkaId,
      roles: 'broker',
      controllers: cluster.controllers,
      clusterId,
      settings,
    });
    await kafka.start();
    await mixed.untilJoined(kafkaId);
  });
  after(async () => {
    await kafka?.remove();
    await mixed?.close();
  });

  /** The member gets the record that it has released last time, and two new ones. It releases the first of these. */
  async function work(): Promise<void> {
    const expected = [...(end === 0 ? [] : [`${end - 2}#2`]), `${end}#1`, `${end + 1}#1`];
    await queue.produce({ from: end, count: 2 });
    const delivered: JavaRecord[] = [];
    let hasLostLock = false;
    while (delivered.length < expected.length) {
      const records = await member.next();
      const errors = await member.commit(
        ...records.map(({ offset }) => (offset === end ? 'release' : 'accept')),
      );
      // The member may have fetched its released record in advance, before the move. Then its lock may be gone.
      if (errors.length > 0 && !hasLostLock && brief(records) === `${end - 2}#2`) {
        hasLostLock = true;
        continue;
      }
      assert.deepEqual(errors, []);
      delivered.push(...records);
    }
    // An expired lock counts as a delivery, and one of a former leader does not.
    if (hasLostLock && delivered[0]!.deliveryCount === 3) expected[0] = `${end - 2}#3`;
    assert.equal(brief(delivered), expected.join(' '));
    end += 2;
    await assertStored();
  }

  async function assertStored(): Promise<void> {
    const [offsets] = await queue.offsets();
    assert.equal(offsets?.lag, 1, JSON.stringify(offsets));
    assert.deepEqual((await queue.describe()).partitionsOfMembers, [1]);
  }

  /** The state of another group is initialized, reset and deleted. */
  async function useNewGroup(name: string): Promise<void> {
    const other = new Queue(fixture().java, name, topic);
    const readFirst = async (): Promise<number> => {
      const consumer = await other.consumer({});
      const [first] = await consumer.next();
      await consumer.close();
      await eventually(
        () => other.describe(),
        ({ state }) => state === 'Empty',
      );
      return first!.offset;
    };
    await other.ask('configure', { config: { 'share.auto.offset.reset': 'earliest' } });
    assert.equal(await readFirst(), 0);
    await other.ask('reset', { offset: 1 });
    assert.equal(await readFirst(), 1);
    await other.ask('deleteGroup');
  }

  for (const [role, moved] of Object.entries(topicOfRole))
    test(`the ${role} moves to Apache Kafka and back`, async () => {
      for (const replicas of [
        [kafkaId, 1],
        [1, 2],
      ]) {
        await mixed.moveTopic(moved, replicas);
        await assertStored();
        // Only a new leader reads the whole state.
        if (role === 'share coordinator')
          await mixed.moveTopic(topic, replicas[0] === kafkaId ? [2, 1] : [1, 2]);
        await work();
        if (replicas[0] === kafkaId) await useNewGroup(role.replace(' ', '-'));
      }
    });
});
