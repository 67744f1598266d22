/** Elections of a partition that a fold has emptied. Partition 1 closes, and has its replicas on the brokers 2 and 3. */
import assert from 'node:assert/strict';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { FoldingTopic } from './folding-topic.ts';
import { TransactionControl } from './transaction-control.ts';

const replicas = [
  [1, 2],
  [2, 3],
];
const compacted = { 'cleanup.policy': 'compact', 'min.insync.replicas': 1 };

/** Broker 2 loses its disk, and broker 3 returns from outside the ISR. */
async function electUncleanly({ cluster, admin }: Actors, topic: FoldingTopic): Promise<void> {
  await admin.client.retry(() => admin.set('topic', 'unclean.leader.election.enable', 'true'));
  await cluster.stop(2);
  cluster.erase(2);
  await cluster.start([3]);
  await cluster.start([2]);
  await cluster.until(() => topic.leaderOf(1) === 3);
  await cluster.world.sleep(3_000);
}

/** Broker 3 misses the drain and the growth. */
async function electAfterGrowth(actors: Actors, phase: 'undo' | 'done'): Promise<void> {
  const topic = await FoldingTopic.create(actors, replicas, { ...compacted, 'caudal.fold.grace.ms': 60_000 });
  await topic.send({ partition: 1, value: 'deleted' });
  await actors.cluster.stop(3);
  await topic.change(1, 'gone');
  await topic.send({ partition: 0, value: null });
  assert.equal(await topic.askGrowth(2), 'NONE');
  if (phase === 'done') await actors.cluster.world.sleep(65_000);
  await electUncleanly(actors, topic);
  assert.equal(topic.fold!.phase, phase);
  assert.equal(await topic.send({ partition: 1, key: 'other', value: 'new' }), 1);
  assert.deepEqual(await topic.values(1), ['new'], 'the reopened partition has only its new records');
  await topic.delete();
}

export const staleLeaderInUndo = (actors: Actors): Promise<void> => electAfterGrowth(actors, 'undo');

export const staleLeaderAfterUndo = (actors: Actors): Promise<void> => electAfterGrowth(actors, 'done');

/** Broker 3 misses the deletion while it is an eligible leader replica, so its election is clean. */
export async function eligibleReplicaMissesDrain(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, replicas, { 'caudal.fold.grace.ms': 600_000 });
  await topic.send({ partition: 1, value: 'deleted' });
  await topic.change(1, 'drain');
  await cluster.stop(3);
  await topic.change(1, 'drain', 0);
  await cluster.until(() => cluster.log(2, orders, 1).logStartOffset === 1);
  await cluster.world.sleep(3_000);
  assert.equal(topic.fold!.phase, 'drain', 'the drain waits until the deletion is committed');
  assert.deepEqual(cluster.partitions()[1]!.eligibleLeaderReplicas, [3]);
  await cluster.stop(2);
  await cluster.start([3]);
  await cluster.until(() => topic.leaderOf(1) === 3);
  await cluster.start([2]);
  await topic.until('gone');
  assert.equal(await topic.askGrowth(2), 'NONE');
  await cluster.world.sleep(3_000);
  assert.deepEqual(await topic.values(1), [], 'the reopened partition is empty');
  await topic.delete();
}

/** A marker follows the end of the closed partition. So the log of the leader starts at 1, and an empty log at 2. */
export async function leaderStartsAtMarker(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, replicas, compacted);
  const control = await TransactionControl.init(actors.admin.client, 'payments', 'new');
  await topic.send({ partition: 1, value: 'merged', sender: control.sender });
  await topic.change(1, 'drain');
  await control.end(true);
  await topic.until('gone');
  assert.equal(await topic.askGrowth(2), 'NONE');
  await topic.until('undo');
  assert.equal(await topic.send({ partition: 1, value: 'live' }), 2);
  await cluster.stop(3);
  await electUncleanly(actors, topic);
  assert.equal(cluster.log(3, orders, 1).logStartOffset, 1);
  assert.deepEqual(await cluster.values(2, 1), ['live'], 'the empty follower copies the log');
  await topic.delete();
}

/** The second fold is undone in its drain, so its end proves no deletion. */
export async function staleLeaderAfterTwoFolds(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, replicas, { 'min.insync.replicas': 1 });
  await topic.send({ partition: 1, value: 'deleted' });
  await actors.cluster.stop(3);
  await topic.change(1, 'gone', 0);
  assert.equal(await topic.askGrowth(2), 'NONE');
  await topic.until('done');
  await topic.send({ partition: 1, value: 'lost' });
  await topic.change(1, 'drain');
  await topic.change(2, 'done');
  await electUncleanly(actors, topic);
  assert.deepEqual(await topic.values(1), [], 'the deleted record stays deleted');
  await topic.delete();
}

/** Broker 3 has led, and has a value of the key that no other replica got. It then misses the fold. */
export async function staleLeaderWithUncommittedTail(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, replicas.with(1, [3, 2]), compacted);
  await topic.send({ partition: 1, value: 'deleted' });
  cluster.cut(3, 1, 2);
  await topic.send({ partition: 1, value: 'uncommitted' });
  assert.equal(cluster.log(3, orders, 1).logEndOffset, 2);
  await cluster.until(() => topic.leaderOf(1) === 2);
  cluster.kill(3);
  cluster.heal();
  await topic.change(1, 'gone');
  await topic.send({ partition: 0, value: null });
  assert.equal(await topic.askGrowth(2), 'NONE');
  await electUncleanly(actors, topic);
  assert.deepEqual(await topic.values(1), [], 'the deleted key stays deleted');
  assert.equal(await topic.send({ partition: 1, value: 'new' }), 1);
  await topic.delete();
}
