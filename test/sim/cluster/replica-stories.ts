/** Orders of events in replication that random faults reach only once in many runs. `stories.ts` adds the checks after each event. */
import assert from 'node:assert/strict';
import { leaderEpoch } from '../../../common/base/brand.ts';
import { batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import type { Broker } from '../../../broker/broker.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, assertPending, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';

/** Broker 2 commits the first record. Broker 3 has it, but does not learn the high watermark. The link is still cut. */
async function commitUnknownToFollower({ cluster, client }: Actors): Promise<void> {
  const written = client.write(2, 'first');
  await cluster.until(() => cluster.log(3).writtenOffset === 1);
  cluster.cut(2, 3);
  assert.equal(await written, 0);
}

export async function lateHighWatermark(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await cluster.create(orders, [2, 1, 3]);
  await commitUnknownToFollower(actors);
  await cluster.until(() => cluster.replica(1).highWatermark === 1);
  cluster.kill(2);
  await cluster.until(() => cluster.partition().leader === 1);
}

export async function unsureLeader(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3]);
  await commitUnknownToFollower(actors);
  assert.equal(await client.latestOffset(2), 1);
  await admin.move([3, 2]);
  assert.equal(
    await client.latestOffset(3),
    'OFFSET_NOT_AVAILABLE',
    'the end of a partition never decreases',
  );
  cluster.heal();
  await cluster.until(() => cluster.replica(3).highWatermark === 1);
  assert.equal(await client.latestOffset(3), 1);
}

/** Broker 3 leads an epoch without records. It then gets a record of the epoch before, which it had lacked. */
export async function olderEpochAfterEmptyOne({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await client.write(2, 'first');
  cluster.cut(2, 3);
  await client.write(2, 'second', { acks: 1 });
  await admin.move([3, 2]);
  await cluster.until(() => cluster.replica(3).leader !== undefined);
  await admin.move([2, 3]);
  await cluster.until(() => cluster.replica(3).leader === undefined);
  cluster.heal();
  assert.equal(await client.write(2, 'third'), 2);
  assert.deepEqual(cluster.log(3).epochs.starts, cluster.log(2).epochs.starts, 'the leader epochs differ');
}

/** The log of broker 3 is empty, and its first write as the leader fails. Broker 2 still has a record that was never committed. */
export async function refusedFirstWrite({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await cluster.until(() => cluster.replica(2).leader !== undefined);
  cluster.cut(2, 3);
  assert.equal(await client.write(2, 'lost', { acks: 1 }), 0);
  await admin.move([3, 2]);
  // Otherwise the full disk would move the leadership back.
  cluster.cut(3, 2);
  await cluster.until(() => cluster.partition().isr.length === 1);
  const { disk } = cluster.machine(3);
  disk.capacityBytes = disk.usedBytes;
  assert.equal(await client.write(3, 'refused', { acks: 1 }), 'KAFKA_STORAGE_ERROR');
  disk.capacityBytes = Infinity;
  cluster.heal();
  await cluster.world.sleep(2_000);
  assert.equal(cluster.log(2).logEndOffset, 0, 'a follower keeps a record that its leader lacks');
}

/** A copied batch arrives in the same turn as the election of broker 3, and the disk rejects it. */
export async function refusedCopyAtElection({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await client.write(2, 'first');
  const { storage, replicas } = cluster.broker(3);
  const { stored } = cluster.replica(3);
  const { disk } = cluster.machine(3);
  const workBeforeLeading = replicas.rules.workBeforeLeading.bind(replicas.rules);
  replicas.rules.workBeforeLeading = (...call) => {
    replicas.rules.workBeforeLeading = workBeforeLeading;
    disk.capacityBytes = disk.usedBytes;
    storage.store.append(stored, batchOf([record('copied')]), undefined, leaderEpoch(0));
    return workBeforeLeading(...call);
  };
  await admin.move([3, 2]);
  await cluster.until(() => cluster.replica(3).leader !== undefined && stored.log.pending.count === 0);
  const latest = stored.log.epochs.latest();
  disk.capacityBytes = Infinity;
  assert.deepEqual(latest, { epoch: 1, startOffset: 1 }, 'a leader has lost the start of its epoch');
}

/** The first fetch of broker 4 is at the high watermark that the new leader knows. Its response is slower than the controller. */
export async function followerOfUnsureLeader(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  await cluster.start([4]);
  await cluster.create(orders, [2, 3, 4]);
  await cluster.stop(4);
  await commitUnknownToFollower(actors);
  await admin.move([3, 2, 4]);
  cluster.world.network.delay(cluster.machine(3).address, cluster.machine(4).address, 300);
  await cluster.start([4]);
  await cluster.untilWhole();
  assert.deepEqual(await cluster.values(4), ['first']);
}

/** The controller adds broker 3 to the ISR. The leader does not learn that, and its next record does not reach broker 3. */
export async function unconfirmedMember({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await cluster.stop(3);
  const { isr } = cluster.replica(2).leader!;
  const started = cluster.start([3]);
  await cluster.until(() => cluster.partition(orders, 1).isr.length === 2);
  cluster.cut(1, 2);
  cluster.cut(2, 3);
  await started;
  const written = client.write(2, 'first');
  await cluster.world.sleep(500);
  assert.deepEqual([isr.committed, cluster.partition(orders, 3).isr], [[2], [2, 3]]);
  cluster.heal();
  assert.equal(await written, 0);
}

/** Broker 3 runs, but cannot fetch. So it leaves the ISR, and stays eligible as a leader. */
export async function eligibleFollower({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3], twoInSync);
  cluster.cut(2, 3);
  assert.equal(await client.write(2, 'first', { acks: 1 }), 0);
  await cluster.until(() => cluster.partition(orders, 3).eligibleLeaderReplicas.length === 1);
  assert.deepEqual(await client.read(2), []);
}

/** Broker 2 appends a record that does not reach broker 3. Then broker 3 becomes the leader. The link is still cut. */
async function replaceLeader({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  // This topic keeps the connection from broker 3 to broker 2 open.
  await cluster.create('other', [2, 3]);
  assert.equal(await client.write(2, 'first'), 0);
  await cluster.until(() => cluster.replica(3).highWatermark === 1);
  // The next fetch of broker 3 arrives, and waits.
  await cluster.world.sleep(20);
  cluster.cut(2, 3);
  assert.equal(await client.write(2, 'lost', { acks: 1 }), 1);
  await admin.move([3, 2]);
}

export async function lateResponse(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await replaceLeader(actors);
  cluster.heal();
  await cluster.world.sleep(1_000);
  assert.deepEqual(await cluster.values(3), ['first'], 'a leader copies nothing from the leader before it');
}

export async function divergedFollower(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await replaceLeader(actors);
  const written = client.write(3, 'second');
  await cluster.until(() => cluster.log(3).writtenOffset === 2);
  cluster.heal();
  assert.equal(await written, 1);
  assert.deepEqual(await cluster.values(2), ['first', 'second']);
}

/** Broker 2 is outside the ISR when it meets the damage, and cannot reach the controller. Its repair needs only the leader. */
export async function damagedDivergence(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await replaceLeader(actors);
  cluster.cut(3, 2);
  await cluster.until(() => cluster.partitions()[0]!.isr.length === 1);
  await cluster.world.sleep(1_000);
  const { active, logEndOffset } = cluster.log(2);
  assert.equal(logEndOffset, 2);
  const file = cluster.machine(2).disk.open(active.logPath, 'write');
  file.writeSync([Buffer.from('rot')], batchHeaderBytes);
  file.close();
  cluster.heal();
  cluster.cut(1, 2);
  await cluster.world.sleep(5_000);
  assert.equal(cluster.log(2).active, active, 'a damaged follower keeps its log');
  assert.deepEqual(await cluster.values(2), ['first']);
  cluster.heal();
  await cluster.untilWhole();
  assert.deepEqual(await cluster.values(2), ['first']);
}

/** The next controller does not notice the end of its own broker before that registers again. The brokers are watched while they start. */
export async function restartOfAll({ cluster }: Actors): Promise<void> {
  await cluster.create(orders, 3);
  const before = cluster.partitions();
  cluster.cutPower(1, 2, 3);
  const opened: Broker[] = [];
  for (const id of [1, 2, 3]) {
    const settings = [...memberSettings(id), ...cluster.settings];
    const started = startBroker(cluster.machine(id), { settings, onOpened: (broker) => opened.push(broker) });
    cluster.world.watch(started.then((broker) => cluster.brokers.set(id, broker)));
  }
  const leadsInOldEpoch = ({ replicas }: Broker): boolean =>
    before.some(
      ({ leaderEpoch }, index) =>
        replicas.visibleTopicByName(orders)?.replicas[index]?.leader?.leaderEpoch === leaderEpoch,
    );
  await cluster.until(() => opened.some(leadsInOldEpoch) || cluster.brokers.size === 3);
  assert.ok(!opened.some(leadsInOldEpoch), 'two processes lead in one leader epoch');
}

export async function outdatedSurvivor({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await cluster.stop(3);
  assert.equal(await client.write(2, 'first'), 0);
  cluster.cut(2, 3);
  await cluster.start([3]);
  cluster.kill(2);
  await cluster.until(() => cluster.isFenced(2));
  assert.equal(cluster.partition().leader, -1, 'a replica without the committed records does not lead');
  // Even an unclean election waits while the quorum has heard broker 2 recently. So broker 3 returns later.
  await cluster.world.sleep(10_000);
  cluster.kill(3);
  await cluster.start([3]);
  await cluster.until(() => !cluster.isFenced(3));
  assert.equal(cluster.partition().leader, -1, 'a replica without the committed records does not lead');
}

export async function commitWithoutFollower({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, 1);
  const offsets = [{ topic: orders, partition: 0, offset: 1 }];
  assert.deepEqual(await commitOffsets(admin.client, readers, offsets), []);
  await cluster.untilWhole();
  const { leader } = cluster.partition(offsetsTopicName);
  const follower = cluster.machine(leader === 3 ? 2 : 3);
  follower.pause();
  const committed = client.commit(leader, 2);
  await assertPending(cluster, committed, 'a commit waits for all members of the ISR');
  follower.resume();
  assert.equal(await committed, 2);
}

/** The only replica has written a record, and its disk is slow to make it durable. */
export async function readDuringFlush({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2]);
  cluster.machine(2).diskSlowness = 200;
  const written = client.write(2, 'first');
  await cluster.until(() => cluster.log(2).logEndOffset === 1);
  const { length } = await client.read(2);
  cluster.machine(2).diskSlowness = 1;
  assert.ok(length <= cluster.replica(2).highWatermark, 'a record is read before it is committed');
  assert.equal(await written, 0);
}

/** The producer gives up on its first request while that waits for the follower. */
export async function retryOfWaitingBatch({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  cluster.cut(2, 3);
  assert.match(
    String(await client.write(2, 'first', { sequence: 0, timeoutMs: 200 })),
    /no response|TIMED_OUT/,
  );
  const retried = client.write(2, 'first', { sequence: 0 });
  await assertPending(cluster, retried, 'a retry waits for all members of the ISR');
  cluster.heal();
  assert.equal(await retried, 0, 'a retried batch is stored once');
  assert.deepEqual(await cluster.values(3), ['first']);
}

/**
 * Like librdkafka on a busy machine, the producer sends later batches to the new leader before it retries the batch `first`. It does so in
 * several rounds.
 */
async function overtake({ cluster, client, admin }: Actors, first: number, rounds: number): Promise<void> {
  await cluster.create(orders, [3, 2]);
  for (let sequence = 0; sequence < first; sequence++) await client.write(3, 'record', { sequence });
  await admin.move([2, 3]);
  assert.equal(await client.write(3, 'record', { sequence: first }), 'NOT_LEADER_OR_FOLLOWER');
  await client.keepConnection(2);
  const write = (sequence: number): Promise<unknown> => client.write(2, 'record', { sequence });
  for (let round = 0; round < rounds; round++) {
    for (const sequence of [first + 1, first + 2])
      assert.equal(
        await write(sequence),
        'NOT_ENOUGH_REPLICAS',
        'a batch that has overtaken another is retried',
      );
    await cluster.world.sleep(100);
  }
  for (const sequence of [first, first + 1, first + 2]) assert.equal(await write(sequence), sequence);
}

export const overtakenBatch = (actors: Actors): Promise<void> => overtake(actors, 2, 10);
export const overtakenFirstBatch = (actors: Actors): Promise<void> => overtake(actors, 0, 1);

/** A reassignment removes the follower that has the record, and keeps the one that lacks it. The leader stays, in a new epoch. */
export async function writeAcrossEpochs({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [1, 2, 3]);
  assert.equal(await client.write(1, 'first'), 0);
  cluster.cut(3, 1);
  const written = client.write(1, 'second');
  await assertPending(cluster, written);
  await admin.move([1, 3]);
  await assertPending(cluster, written, 'a write waits for the ISR of the new epoch');
  cluster.heal();
  assert.equal(await written, 1);
  assert.deepEqual(await cluster.values(3), ['first', 'second']);
}
