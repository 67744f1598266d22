// The choices of `caudal topic elect-leader` on three simulated brokers. test/process/operator/topic-outage.test.ts runs it on real ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { electionResults } from '../../../cli/topic/elect-leader.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

/** Broker 1 has the records a and b, and is dead. Broker 2 runs, but has only a. */
async function withStaleReplica(work: (cluster: ClusterOfThree) => Promise<void>): Promise<void> {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create('orders', [1, 2], { 'min.insync.replicas': '1' });
    await cluster.client.produce('orders', ['a']);
    cluster.kill(2);
    await cluster.client.produce('orders', ['b']);
    cluster.kill(1);
    await cluster.start([2]);
    await cluster.until(() => [2, 3].every((id) => cluster.partition('orders', id).leader < 0));
    await work(cluster);
  });
}

async function elect(
  { client }: ClusterOfThree,
  options: { readonly partition?: number } = {},
): Promise<string> {
  const { outcomes, failures } = await electionResults(client.cluster, 'orders', {
    acceptLoss: true,
    ...options,
  });
  return [...outcomes.map(({ text }) => text), ...failures.map(({ error }) => error.message)].join('\n');
}

const elected = 'orders-0: broker 2 leads. All former records from offset 1 on are lost.';

test('the replica with the most data leads, although an empty one is first in the assignment', () =>
  withStaleReplica(async (cluster) => {
    cluster.machines[0]!.replaceDisk();
    await cluster.start([1]);
    await cluster.until(() =>
      [1, 2, 3].every((id) => cluster.partition('orders', id).eligibleLeaderReplicas.length === 0),
    );
    assert.equal(await elect(cluster), elected);
    await cluster.until(() => cluster.isInSync('orders'));
    assert.deepEqual(await cluster.client.read('orders'), ['a']);
    assert.equal(await elect(cluster), '', 'a partition with a leader is left alone');
  }));

test('while a stopped broker has all records, a partition is only elected by its number', () =>
  withStaleReplica(async (cluster) => {
    assert.match(
      await elect(cluster),
      /^orders-0: broker 1 has all records; start it, or give --partition 0/,
    );
    assert.equal(cluster.partition('orders', 3).leader, -1);
    await assert.rejects(elect(cluster, { partition: 1 }), {
      name: 'CommandError',
      message: /has no partition 1/,
    });
    assert.equal(await elect(cluster, { partition: 0 }), elected);
  }));

test('an automatic unclean election waits for a replica with records, instead of taking an empty one', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    await cluster.startAll();
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
    await cluster.create('orders', [1, 2], configs);
    await cluster.client.produce('orders', ['a']);
    cluster.kill(2);
    await cluster.client.produce('orders', ['b']);
    cluster.kill(1);
    cluster.machines[0]!.replaceDisk();
    await cluster.start([1, 2]);
    await cluster.until(() => cluster.isInSync('orders'));
    assert.deepEqual(await cluster.client.read('orders'), ['a']);
  });
});
