// The operator reads from simulated brokers whether the partitions of a topic take writes, and how large they are.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import { topicFacts } from '../../../operator/kafka/topic-facts.ts';
import { outageOf } from '../../../operator/topic/availability.ts';
import { seedOfRun } from '../../support/seed.ts';
import { scenario, tiered } from '../remote/tiered-fixture.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

test('a replica that a reassignment adds is not needed for writes, so its absence is no outage', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1), ['min.insync.replicas=2']);
  await cluster.world.run(async () => {
    const { client } = cluster;
    await cluster.startAll();
    await cluster.create('moved', [1]);
    await cluster.create('pair', [1, 2]);
    cluster.kill(2);
    await cluster.until(() => [1, 3].every((id) => cluster.partition('pair', id).isr.length === 1));
    const topics = [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
    await client.cluster.askAdmin(
      alterPartitionReassignmentsApi,
      alterPartitionReassignmentsRequest({ topics }),
    );
    await cluster.until(() => [1, 3].every((id) => cluster.partition('moved', id).replicas.length === 2));
    await client.produce('moved', ['a']);
    const facts = await topicFacts(client.cluster, ['moved', 'pair']);
    assert.deepEqual(facts.get('moved')?.topic?.partitions[0]?.inSync, [1]);
    assert.equal(outageOf(facts.get('moved')?.topic, []), undefined);
    assert.equal(outageOf(facts.get('pair')?.topic, [])?.reason, 'NotEnoughReplicas');
  });
});

scenario('the facts of a tiered topic have the bytes that only the bucket has', async (fixture) => {
  await fixture.cluster.create(orders, [1, 2], tiered);
  await fixture.write(5, 10_000);
  await fixture.untilRemote(1);
  const [partition] = (await topicFacts(fixture.admin.client, [orders])).get(orders)!.topic!.partitions;
  assert.equal(partition!.sizeBytes, 0);
  assert.equal(Math.round(partition!.bucketOnlyBytes! / 10_000), 5);
});
