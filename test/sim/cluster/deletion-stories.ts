/** A confirmed DeleteRecords is final through each clean election. */
import assert from 'node:assert/strict';
import { CorruptLogError } from '../../../broker/log/corrupt-log.ts';
import { offset as toOffset } from '../../../common/base/brand.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { deleteRecordsApi } from '../../../common/protocol/generated/delete-records.ts';
import { batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { type Actors, assertPending, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const allRecords = -1;
const tooFewReplicas = 'NOT_ENOUGH_REPLICAS_AFTER_APPEND';

/** Creates the topic with four records. */
async function fill(
  { cluster, client }: Actors,
  replicas: readonly number[],
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  await cluster.start(replicas.filter((id) => !cluster.brokers.has(id)));
  await cluster.create(orders, [...replicas], configs);
  for (const [offset, value] of ['a', 'b', 'c', 'd'].entries())
    assert.equal(await client.write(replicas[0]!, value), offset);
}

/** Returns the low watermark, or the name of the error code. */
async function deleteBefore({ client }: Actors, id: number, offset: number): Promise<number | string> {
  const topics = [{ name: orders, partitions: [{ partitionIndex: 0, offset }] }];
  const response = await client.at(id).request(deleteRecordsApi, 2, { topics, timeoutMs: 20_000 });
  const { errorCode, lowWatermark } = response.topics[0]!.partitions[0]!;
  return errorCode === 0 ? lowWatermark : errorName(errorCode);
}

/** Waits until this broker leads, and asks it for the earliest offset. */
async function assertStartAt({ cluster, client }: Actors, id: number, offset: number): Promise<void> {
  await cluster.until(() => cluster.replica(id).leader !== undefined);
  assert.equal(await client.at(id).logStart(orders), offset, 'deleted records do not return');
}

const untilIsr = ({ cluster }: Actors, leader: number, size: number): Promise<void> =>
  cluster.until(() => cluster.replica(leader).leader?.isr.committed.length === size);

/** Broker 3 is an eligible leader replica that lacks the deletion. */
export async function deletionBelowMinimum(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [2, 3], twoInSync);
  assert.equal(await deleteBefore(actors, 2, 1), 1);
  await cluster.stop(3);
  await untilIsr(actors, 2, 1);
  assert.equal(await deleteBefore(actors, 2, 1), 1, 'an earlier deletion stays confirmed');
  for (const attempt of ['the first attempt', 'a retry'])
    assert.equal(await deleteBefore(actors, 2, 3), tooFewReplicas, `${attempt} is not confirmed`);
  await assertStartAt(actors, 2, 3);
  await cluster.stop(2);
  await cluster.start([3]);
  await assertStartAt(actors, 3, 1);
  await cluster.start([2]);
  await untilIsr(actors, 3, 2);
  assert.equal(await deleteBefore(actors, 3, 3), 3);
  cluster.kill(3);
  await assertStartAt(actors, 2, 3);
}

/** The follower's own retention comes first. In the second round, its new start is not durable yet when that of the leader arrives. */
export async function followerDeletesFirst(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [2, 3], twoInSync);
  const { stored } = cluster.replica(3);
  const retainFrom = (start: number): Promise<void> =>
    cluster.broker(3).storage.store.deleteRecordsBefore(stored, toOffset(start), 'retention');
  await cluster.world.sleep(100);
  await retainFrom(1);
  assert.equal(await deleteBefore(actors, 2, 1), 1, 'the leader learns the start of its follower');
  await cluster.world.sleep(100);
  cluster.machine(3).diskSlowness = 100;
  const [, start] = await Promise.all([retainFrom(2), deleteBefore(actors, 2, 3)]);
  assert.equal(start, 3, 'the follower learns the start of its leader');
}

/** Only the follower has deleted the first records, and no replica has an intact copy of the first one. */
export async function damageThatFollowerDeleted(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await fill(actors, [2, 3], twoInSync);
  await cluster.world.sleep(100);
  await cluster
    .broker(3)
    .storage.store.deleteRecordsBefore(cluster.replica(3).stored, toOffset(2), 'retention');
  for (const id of [3, 2]) {
    const { logPath } = cluster.log(id).active;
    const file = cluster.machine(id).disk.open(logPath, 'write');
    file.writeSync([Buffer.from('rot')], batchHeaderBytes);
    file.close();
    cluster.log(id).quarantine(new CorruptLogError(logPath, 0, 'the checksum does not match'));
  }
  await cluster.until(() => !cluster.log(2).isDamaged && !cluster.log(3).isDamaged);
  assert.equal(await client.at(2).logStart(orders), 1, 'a consumer skips a record without an error');
  assert.deepEqual(await client.read(2, { fetchOffset: 1 }), ['b', 'c', 'd']);
  assert.equal(await deleteBefore(actors, 2, 2), 2);
}

/** The response with the last high watermark arrives while the retention of the follower waits for its disk. */
export async function retentionMeetsResponse(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await fill(actors, [1, 2, 3]);
  const { stored, follower } = cluster.replica(3);
  follower!.hasConsumers = true;
  await cluster.world.sleep(2_000);
  cluster.machine(2).diskSlowness = 100;
  const written = client.write(1, 'e');
  await cluster.until(() => cluster.replica(1).leader!.isr.follower(3)!.replicatedOffset === 5);
  cluster.machine(3).diskSlowness = 1_000;
  await cluster.broker(3).storage.store.deleteRecordsBefore(stored, toOffset(1), 'retention');
  await written;
  for (const id of [2, 3]) cluster.machine(id).diskSlowness = 1;
  await cluster.world.sleep(2_000);
  assert.deepEqual(await client.read(3, { fetchOffset: 4 }), ['e'], 'the follower learns the high watermark');
  await deleteBefore(actors, 1, 1);
}

export async function shrinkDuringDeletion(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [2, 3], twoInSync);
  cluster.cut(2, 3);
  const deleted = deleteBefore(actors, 2, 3);
  await assertPending(cluster, deleted);
  cluster.kill(3);
  assert.equal(await deleted, tooFewReplicas, 'a waiting deletion is not confirmed');
}

/** The follower returns with all records. The leader fails before a response with its start offset has had time to arrive. */
async function failAtJoin(actors: Actors, leader: number, follower: number): Promise<void> {
  const { cluster } = actors;
  cluster.world.network.delay(cluster.machine(leader).address, cluster.machine(follower).address, 300);
  const started = cluster.start([follower]);
  await cluster.until(() => cluster.partition(orders, 1).isr.some((id) => id === follower));
  cluster.cut(leader, follower);
  cluster.cutPower(leader);
  await started;
}

export async function joinAfterDeletion(actors: Actors): Promise<void> {
  await fill(actors, [2, 3]);
  await actors.cluster.stop(3);
  assert.equal(await deleteBefore(actors, 2, 3), 3);
  await failAtJoin(actors, 2, 3);
  await assertStartAt(actors, 3, 3);
}

/** Broker 3 leads alone, below the minimum. So it does not know which start offset broker 4 has confirmed. */
export async function joinOfNewLeader(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [4, 3, 5], twoInSync);
  await cluster.stop(5);
  assert.equal(await deleteBefore(actors, 4, 3), 3);
  await cluster.stop(4);
  await untilIsr(actors, 3, 1);
  await failAtJoin(actors, 3, 5);
  await assertStartAt(actors, 5, 3);
  await cluster.start([4]);
}

/** The controller adds broker 3 to the ISR, but the leader does not learn that. */
export async function deletionDuringProposal(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [2, 3]);
  await cluster.stop(3);
  const started = cluster.start([3]);
  await cluster.until(() => cluster.partition(orders, 1).isr.length === 2);
  cluster.cut(2, 3);
  cluster.cut(1, 2);
  await started;
  const deleted = deleteBefore(actors, 2, 3);
  await assertPending(cluster, deleted, 'a deletion waits for a proposed member of the ISR');
  assert.deepEqual(cluster.replica(2).leader!.isr.committed, [2]);
  cluster.heal();
  assert.equal(await deleted, 3);
}

/** The disk of broker 4 still writes the new start offset when another leader gets the retry. */
export async function startAcrossEpochs(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await fill(actors, [2, 3, 4]);
  cluster.machine(4).diskSlowness = 10_000;
  const first = deleteBefore(actors, 2, 3).catch(() => 'no response');
  await cluster.until(() => [3, 4].every((id) => cluster.log(id).logStartOffset === 3));
  await cluster.world.sleep(10);
  // Only the write of the start offset stays slow, because a broker stores its metadata before it applies it.
  cluster.machine(4).diskSlowness = 1;
  cluster.kill(2);
  await first;
  await cluster.until(() => cluster.replica(3).leader !== undefined);
  await cluster.until(() => cluster.replica(4).follower?.leader === 3);
  assert.notEqual(cluster.replica(4).stored.pendingStart, undefined);
  const retry = deleteBefore(actors, 3, 3);
  await assertPending(cluster, retry, 'a deletion waits for the disk of each follower');
  assert.equal(await retry, 3);
}

/** Broker 3 has the last record, but not its high watermark. It cannot reach broker 2 when it begins to lead. */
export async function deletionAtUnsureLeader(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await fill(actors, [2, 3]);
  const written = client.write(2, 'e');
  await cluster.until(() => cluster.log(3).writtenOffset === 5);
  cluster.cut(2, 3);
  assert.equal(await written, 4);
  await admin.move([3, 2]);
  for (const offset of [allRecords, 5])
    assert.equal(await deleteBefore(actors, 3, offset), 'LEADER_NOT_AVAILABLE', 'the client must retry');
  cluster.heal();
  assert.equal(await client.write(3, 'f'), 5);
  assert.equal(await deleteBefore(actors, 3, 5), 5);
}

/** The start offset moves several times during each round trip of broker 3, which has all records. */
export async function joinUnderMovingStart(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const count = 200;
  await cluster.create(orders, [2, 3]);
  await cluster.client.produce(orders, Array(count).fill('a'));
  await cluster.stop(3);
  assert.equal(await deleteBefore(actors, 2, 1), 1);
  cluster.world.network.delay(cluster.machine(2).address, cluster.machine(3).address, 50);
  const started = cluster.start([3]);
  for (let offset = 2; offset < count && cluster.partition().isr.length < 2; offset++) {
    cluster.world.watch(deleteBefore(actors, 2, offset));
    await cluster.world.sleep(10);
  }
  assert.equal(cluster.partition().isr.length, 2, 'a follower joins although the start offset moves');
  await started;
}
