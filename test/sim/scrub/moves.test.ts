/** A move deletes a copy only if two other replicas are in sync, or when the one that stays has been read back from its disk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { reassign } from '../../../client/admin/balance/reassignment.ts';
import { drainCommand } from '../../../cli/broker/drain.ts';
import { statusText } from '../../../cli/cluster/status-text.ts';
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { verifyCommand } from '../../../cli/topic/verify.ts';
import { electWithLoss } from '../../../client/admin/unclean-election.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { verifyReplicaApi, verifyReplicaRequest } from '../../../common/protocol/generated/verify-replica.ts';
import { outputOf } from '../cli/command-output.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { countReads, play, type ScrubCluster, smallSegments } from './scrub-cluster.ts';

const moveTo = async (cluster: ScrubCluster, replicas: readonly number[]): Promise<void> => {
  await reassign(cluster.client.cluster, { topic: orders, partition: 0 }, replicas);
  await cluster.until(() => cluster.partition().replicas.join() === replicas.join());
};

const hasLog = (cluster: ScrubCluster, id: number): boolean =>
  cluster.broker(id).storage.store.get(orders, 0) !== undefined;

/** After a restart, the leader has no records in its memory. */
async function assertAllRecords(cluster: ScrubCluster): Promise<void> {
  const { leader } = cluster.partition();
  await cluster.stop(leader);
  await cluster.start([leader]);
  assert.deepEqual(await cluster.client.read(orders), cluster.written);
}

/** The move itself does not wait for the scrubber. */
const story = (title: string, replicas: readonly number[], body: Parameters<typeof play>[1]): void =>
  void test(title, () =>
    play(['caudal.scrub.bytes.per.second=0', 'caudal.topic.undelete.ms=0'], async (cluster) => {
      await cluster.startAll();
      await cluster.create(orders, replicas, smallSegments);
      await cluster.write(50);
      await body(cluster);
    }),
  );

/** Returns when broker 1 has left, and before broker 2 has read its last segment back. */
async function moveSlowly(cluster: ScrubCluster): Promise<void> {
  await moveTo(cluster, [2]);
  cluster.machine(2).diskSlowness = 100;
  await cluster.until(() => cluster.partition(orders, 1).replicas.join() === '2');
}

story('the only replica moves, and the disk damages the new copy meanwhile', [1], async (cluster) => {
  const moving = moveTo(cluster, [2]);
  await cluster.until(() => (cluster.broker(2).storage.store.get(orders, 0)?.log.writtenOffset ?? 0) > 3);
  await cluster.damage(2, 2);
  await moving;
  await cluster.until(() => !hasLog(cluster, 1));
  await assertAllRecords(cluster);
  assert.deepEqual(cluster.folders(1), ['orders-0 delete']);
});

story('a partition shrinks to a replica whose newest batch is damaged', [1, 2, 3], async (cluster) => {
  await cluster.damage(2, 49);
  await moveTo(cluster, [2]);
  await cluster.until(() => !hasLog(cluster, 1) && !hasLog(cluster, 3));
  await assertAllRecords(cluster);
});

story(
  'a partition shrinks to a damaged replica, and the old copy has compacted more',
  [1, 2],
  async (cluster) => {
    await cluster.stop(2);
    await cluster.raw.alterTopic(orders, { 'cleanup.policy': 'compact' });
    await cluster.until(() => cluster.log(1).cleanedOffset === 40);
    await cluster.start([2]);
    await cluster.until(() => cluster.partition().isr.length === 2);
    await cluster.damage(2, 2);
    await moveTo(cluster, [2]);
    assert.equal(cluster.log(2).cleanedOffset, 0);
    await cluster.until(() => !hasLog(cluster, 1));
    await cluster.until(() => cluster.log(2).cleanedOffset === 40);
    assert.deepEqual(await cluster.values(2), cluster.written.slice(35));
  },
);

for (const id of [1, 2])
  story(`broker ${id} loses power before the read-back has ended`, [1, 2], async (cluster) => {
    await cluster.damage(2, 45);
    await moveSlowly(cluster);
    assert.equal((await cluster.scrubStatus(1)).leavingLogs, 1);
    cluster.cutPower(id);
    cluster.machine(2).diskSlowness = 1;
    await cluster.world.sleep(20_000);
    await cluster.start([id]);
    await cluster.until(() => !hasLog(cluster, 1));
    await assertAllRecords(cluster);
  });

story('the old copy still counts as leaving if the new one stays away for hours', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  cluster.kill(2);
  // The simulation of running brokers would take seconds.
  for (const id of [1, 3]) cluster.machine(id).pause();
  await cluster.world.sleep(6_000_000);
  for (const id of [1, 3]) cluster.machine(id).resume();
  await cluster.world.sleep(20_000);
  assert.deepEqual(cluster.folders(1), ['orders-0']);
  assert.equal((await cluster.scrubStatus(1)).leavingLogs, 1);
});

story(
  'the only copy counts as leaving before its broker learns that the move has ended',
  [1],
  async (cluster) => {
    cluster.cut(2, 1);
    await reassign(cluster.client.cluster, { topic: orders, partition: 0 }, [2]);
    await cluster.until(() => cluster.partition(orders, 1).removingReplicas.join() === '1');
    assert.equal((await cluster.scrubStatus(1)).leavingLogs, 1);
  },
);

story('a drain does not call a broker empty that is down during the read-back', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  cluster.kill(1);
  await cluster.until(() => cluster.partition(orders, 2).leader === 2 && cluster.isFenced(1));
  let text = '';
  const drain = async (): Promise<void> => {
    text = await outputOf(() => drainCommand(cluster.client.cluster, 1, { output: 'text' }));
  };
  assert.match(
    await outputOf(drain, process.stderr),
    /before you delete its disk, run `caudal topic verify`/,
  );
  assert.equal(text, 'Broker 1 has no replicas left.\n');
});

story('the drain and the status name the way out of a read-back that cannot end', [1, 2], async (cluster) => {
  for (const id of [1, 2]) await cluster.damage(id, 2);
  await moveTo(cluster, [2]);
  const advice = /read back.*caudal topic verify.*caudal topic delete-records/;
  const drain = async (): Promise<void> => {
    const drained = outputOf(() => drainCommand(cluster.client.cluster, 1, { output: 'text' }));
    await cluster.world.sleep(70_000);
    const scrubs = [await cluster.scrubStatus(1)];
    assert.match(statusText({ ...(await clusterStatus(cluster.client.cluster)), scrubs }), advice);
    await cluster.raw.deleteRecords(orders, 3);
    assert.equal(await drained, 'Broker 1 is empty.\n');
  };
  assert.match(await outputOf(drain, process.stderr), advice);
});

story('the old copy is kept if the new one loses its disk before the read-back', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  cluster.erase(2);
  cluster.machine(2).diskSlowness = 1;
  await cluster.until(() => cluster.isFenced(2));
  await cluster.start([2]);
  await cluster.world.sleep(5_000);
  await electWithLoss(cluster.client.cluster, orders, { partition: 0, acceptLoss: true });
  await cluster.until(() => !hasLog(cluster, 1));
  const { entries } = await listKept(cluster.client.cluster);
  assert.partialDeepStrictEqual(entries, [{ topic: orders, reason: 'unchecked-replica' }]);
});

story('the empty log on a new disk does not count as read back', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  const { leaderEpoch } = cluster.partition();
  // Without a majority, broker 2 is neither fenced nor registered. But it gets the metadata, and creates its log.
  cluster.cut(3, 1);
  cluster.erase(2);
  cluster.machine(2).diskSlowness = 1;
  const started = cluster.start([2]);
  await cluster.world.sleep(3_000);
  cluster.heal();
  await started;
  await cluster.world.sleep(5_000);
  assert.equal((await cluster.scrubStatus(1)).leavingLogs, 1, 'the last copy is deleted');

  const verify = () => verifyCommand(cluster.client.cluster, orders, { repairWait: 1, output: 'text' });
  assert.match(await outputOf(verify), /2 +unchecked +the partition has no leader/);
  assert.equal(process.exitCode, 4);
  process.exitCode = undefined;

  // A broker with old metadata would ask in that way.
  const request = verifyReplicaRequest({ topicId: cluster.log(2).topicId, leaderEpoch });
  const answer = await (await cluster.client.cluster.node(2)).request(verifyReplicaApi, request);
  assert.equal(answer.errorCode, errorCode.FENCED_LEADER_EPOCH);

  await electWithLoss(cluster.client.cluster, orders, { partition: 0, acceptLoss: true });
  await cluster.until(() => !hasLog(cluster, 1));
  const { entries } = await listKept(cluster.client.cluster);
  assert.partialDeepStrictEqual(entries, [{ topic: orders, reason: 'unchecked-replica' }]);
});

for (const returns of [true, false])
  story(
    `the old copy leads again if the new one is lost (its broker returns: ${returns})`,
    [1, 2],
    async (cluster) => {
      await moveSlowly(cluster);
      cluster.erase(2);
      cluster.machine(2).diskSlowness = 1;
      await cluster.until(() => cluster.isFenced(2));
      if (returns) await cluster.start([2]);
      await reassign(cluster.client.cluster, { topic: orders, partition: 0 }, [1]);
      await cluster.world.sleep(5_000);
      await electWithLoss(cluster.client.cluster, orders, { partition: 0, acceptLoss: true });
      await cluster.until(() => cluster.partition().leader === 1);
      await assertAllRecords(cluster);
    },
  );

story(
  'the old copy still repairs the new one after a move back without a leader',
  [1, 2],
  async (cluster) => {
    await cluster.raw.alterTopic(orders, { 'cleanup.policy': 'compact' });
    // After a checkpoint, no start reads the damaged batch.
    await cluster.broker(2).storage.checkpointer.run();
    await cluster.damage(2, 45);
    await moveSlowly(cluster);
    cluster.kill(2);
    cluster.machine(2).diskSlowness = 1;
    await cluster.until(() => cluster.isFenced(2));
    await reassign(cluster.client.cluster, { topic: orders, partition: 0 }, [1]);
    await cluster.world.sleep(5_000);
    await cluster.start([2]);
    await cluster.until(() => cluster.partition().replicas.join() === '1');
    assert.deepEqual((await cluster.values(1)).slice(-10), cluster.written.slice(-10));
  },
);

story('an old copy that leads again has the present settings of its topic', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  cluster.kill(2);
  await cluster.until(() => cluster.isFenced(2));
  await cluster.raw.alterTopic(orders, { 'retention.ms': '-1' });
  await reassign(cluster.client.cluster, { topic: orders, partition: 0 }, [1]);
  await cluster.until(() => cluster.replica(1) !== undefined);
  assert.deepEqual([cluster.log(1).logEndOffset, cluster.log(1).config.retentionMs], [50, -1]);
});

story('a drain ends only when the broker has no copy that is still needed', [1], async (cluster) => {
  const slowRead = async (): Promise<void> => {
    await cluster.until(() => cluster.partition().replicas.every((id) => id !== 1));
    cluster.machine(cluster.partition().leader).diskSlowness = 1_000;
  };
  const drain = outputOf(() => drainCommand(cluster.client.cluster, 1, { output: 'text' }));
  const [text] = await Promise.all([drain, slowRead()]);
  assert.equal(text, 'Broker 1 is empty.\n');
  assert.equal(hasLog(cluster, 1), false);
});

story('a partition returns while its old log waits', [1, 2], async (cluster) => {
  await cluster.damage(2, 45);
  await moveSlowly(cluster);
  await moveTo(cluster, [1]);
  await cluster.until(() => !hasLog(cluster, 2));
  await assertAllRecords(cluster);
});

story('the deletion of the topic reaches a waiting log', [1, 2], async (cluster) => {
  await moveSlowly(cluster);
  cluster.kill(2);
  await cluster.raw.deleteTopic(orders);
  await cluster.until(() => cluster.broker(1).storage.store.partitions().toArray().length === 0);
  await cluster.world.sleep(2_000);
  assert.equal((await cluster.scrubStatus(1)).leavingLogs, 0);
});

test('with two other replicas in sync, a move reads nothing back', (context) =>
  play([], async (cluster) => {
    const reads = countReads(context);
    await cluster.startAll();
    await cluster.create(orders, [1, 2]);
    await cluster.write(5);
    await moveTo(cluster, [2, 3]);
    await cluster.until(() => !hasLog(cluster, 1));
    assert.equal(reads.calls, 0);
  }));
