// The choices of `caudal topic elect-leader` on three simulated brokers. test/process/operator/topic-outage.test.ts runs it on real ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { electionResults, electLeaderCommand } from '../../../cli/topic/elect-leader.ts';
import type { ElectionOptions, ElectionPlan } from '../../../client/admin/unclean-election.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';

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

async function elect({ client }: ClusterOfThree, options: Partial<ElectionOptions> = {}): Promise<string> {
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

test('the command of a plan refuses a loss that has grown since', () =>
  withStaleReplica(async (cluster) => {
    const plan = await elect(cluster, { partition: 0, acceptLoss: false });
    assert.match(
      plan,
      /caudal topic elect-leader orders --partition 0 --leader-epoch \d+ --accept-loss --from-offset 1$/,
    );
    cluster.machines[0]!.replaceDisk();
    await cluster.start([1]);
    // Node 1 votes again, so that the quorum survives node 2. Then the session of node 2 ends.
    await cluster.world.sleep(15_000);
    cluster.kill(2);
    await cluster.world.sleep(15_000);
    assert.match(
      await elect(cluster, { partition: 0, lossFrom: 1 }),
      /^orders-0: the loss would begin at offset 0, before offset 1;/,
    );
    assert.equal(cluster.partition('orders', 3).leader, -1);
  }));

test('the command of a plan refuses another leader epoch than it has shown', () =>
  withStaleReplica(async (cluster) => {
    const plan = await elect(cluster, { partition: 0, acceptLoss: false });
    const leaderEpoch = Number(/--leader-epoch (\d+)/.exec(plan)![1]);
    assert.match(
      await elect(cluster, { partition: 0, leaderEpoch: leaderEpoch - 1 }),
      /may mean other records/,
    );
    assert.equal(cluster.partition('orders', 3).leader, -1);
    assert.equal(await elect(cluster, { partition: 0, leaderEpoch }), elected);
  }));

test('the loss is announced while the partition has no leader, and a smaller loss is accepted', () =>
  withStaleReplica(async (cluster) => {
    const announced: unknown[] = [];
    const beforeElection = ({ loss }: ElectionPlan): void => {
      announced.push({ fromOffset: loss?.fromOffset, leader: cluster.partition('orders', 3).leader });
    };
    assert.equal(await elect(cluster, { partition: 0, lossFrom: 0, beforeElection }), elected);
    assert.deepEqual(announced, [{ fromOffset: 1, leader: -1 }]);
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

test('the plan for a replica that has missed an earlier loss says that the loss may begin below its end', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    const replace = async (leader: number, other: number): Promise<void> => {
      cluster.kill(leader);
      await cluster.start([other]);
      await cluster.world.sleep(30_000);
    };
    await cluster.startAll();
    await cluster.create('orders', [1, 2], { 'min.insync.replicas': '1' });
    await cluster.client.produce('orders', ['a']);
    cluster.kill(2);
    await cluster.client.produce('orders', ['b', 'c']);
    await cluster.broker(1).storage.checkpointer.run();
    await replace(1, 2);
    assert.equal(await elect(cluster, { partition: 0 }), elected);
    await cluster.client.produce('orders', ['at offset 1']);
    await replace(2, 1);
    const plan = await elect(cluster, { partition: 0, acceptLoss: false });
    assert.match(plan, /Broker 1 may have missed an earlier loss.*also below offset 3/);
    assert.match(plan, /--from-offset 0$/);
    assert.match(await elect(cluster, { partition: 0, lossFrom: 3 }), /the loss may begin before offset 3/);
    assert.match(await elect(cluster, { partition: 0, lossFrom: 0 }), /leads.*\n.*also below offset 3/);
  });
});

test('the text for many partitions is a summary, and the other forms have each partition', (context) => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  const print = async (output: 'text' | 'wide' | 'json', acceptLoss = false): Promise<string> => {
    let printed = '';
    const write = process.stdout.write.bind(process.stdout);
    // The test runner sends its own messages as bytes.
    context.mock.method(process.stdout, 'write', (chunk: string | Uint8Array) => {
      if (typeof chunk !== 'string') return write(chunk);
      printed += chunk;
      return true;
    });
    context.mock.method(process.stderr, 'write', () => true);
    await electLeaderCommand(cluster.client.cluster, 'orders', { output, acceptLoss });
    context.mock.reset();
    return printed;
  };
  return cluster.world.run(async () => {
    await cluster.startAll();
    const replicas = Array.from({ length: 13 }, (_, partition) => [partition === 11 ? 2 : 1]);
    await cluster.client.cluster.askAdmin(createTopicsApi, createTopicsOf(['orders'], { replicas }));
    await cluster.world.sleep(1_000);
    cluster.kill(1);
    cluster.machines[0]!.replaceDisk();
    await cluster.start([1]);
    await cluster.world.sleep(5_000);
    assert.match(
      await print('text'),
      /^Partitions 0-10, 12: broker 1 would lead, .*\nPartitions 0-10, 12: New records would .*\nAdd -o wide .*\n$/m,
    );
    assert.equal((await print('wide')).match(/To accept this loss/g)?.length, 12);
    assert.equal((await print('json')).match(/"elected": false/g)?.length, 12);
    assert.match(
      await print('text', true),
      /^Partitions 0-10, 12: broker 1 leads\. .* offset 0 on are lost\.\n$/m,
    );
  });
});
