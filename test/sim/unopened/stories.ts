/** Starts that find damaged batches. The replicas heal without an administrator, while each batch has one intact copy. */
import assert from 'node:assert/strict';
import { unreplayedName } from '../../../broker/log/files/partition-folder.ts';
import { segmentName } from '../../../broker/log/segment/segment.ts';
import { offset } from '../../../common/base/brand.ts';
import { describeScrubApi } from '../../../common/protocol/generated/describe-scrub.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { type Actors, twoInSync } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { damage, flipAt, folder, harms, lowerEpoch, zerosFrom, type Harm } from './damage.ts';

const values = ['v0', 'v1', 'v2', 'v3', 'v4', 'v5'];

const checkpoints = (cluster: ScriptedCluster): Promise<unknown> =>
  Promise.all(Array.from(cluster.brokers.values(), ({ storage }) => storage.checkpointer.run()));

/** A start after a crash scans the offsets 1 to 3, for their producer. Only the write-ahead log has 4 and 5 durably. */
async function writeValues({ cluster, client }: Actors, leader = 1): Promise<void> {
  for (const [sequence, value] of values.entries()) {
    assert.equal(await client.write(leader, value, { sequence, key: 'same' }), sequence);
    if (sequence === 0 || sequence === 3) await checkpoints(cluster);
  }
}

async function untilOpen(cluster: ScriptedCluster): Promise<void> {
  const isOpen = (): boolean => cluster.brokers.values().every(({ storage }) => storage.damaged.size === 0);
  await Promise.race([cluster.until(isOpen), cluster.world.sleep(40_000)]);
  assert.ok(isOpen(), 'a replica stays damaged');
}

async function assertHeals({ cluster, client }: Actors, expected = values): Promise<void> {
  await untilOpen(cluster);
  await cluster.untilWhole();
  const { leader } = cluster.partition();
  const retry = { sequence: values.length - 1, key: 'same' };
  assert.equal(
    await client.write(leader, values.at(-1)!, retry),
    values.length - 1,
    'a retry is stored twice',
  );
  assert.deepEqual(await client.read(leader), expected, 'acknowledged records are lost');
}

export async function allReplicasAreDamaged(actors: Actors, seed: number): Promise<void> {
  const { cluster } = actors;
  await cluster.create(orders, [1, 2, 3], twoInSync);
  await writeValues(actors);
  if (seed % 2 === 0) cluster.kill(1, 2, 3);
  else cluster.cutPower(1, 2, 3);
  for (const id of [1, 2, 3]) await damage(cluster, id, id, harms[(seed + id) % harms.length]);
  await cluster.start([1, 2, 3]);
  assert.equal(cluster.warnings.filter((text) => text.includes('is damaged below')).length, 3);
  await assertHeals(actors);
  for (const id of [1, 2, 3]) assert.deepEqual(await cluster.values(id), values);
}

/** Broker 2 alone is in sync, and loses its power. Broker 3 has stopped after the offset 3. */
async function leaveOneInSync(actors: Actors, config = {}): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 3], config);
  for (const [sequence, value] of values.entries()) {
    if (sequence === 4) await cluster.stop(3);
    assert.equal(await client.write(2, value, { sequence, key: 'same' }), sequence);
    if (sequence === 0 || sequence === 3) await checkpoints(cluster);
  }
  cluster.cutPower(2);
}

export async function onlyCopyIsOutOfSync(actors: Actors, seed: number): Promise<void> {
  const { cluster, client } = actors;
  await leaveOneInSync(actors);
  await damage(cluster, 2, 1, harms[seed % harms.length]);
  await damage(cluster, 2, 3, harms[(seed + 3) % harms.length]);
  await cluster.start([2]);
  await cluster.world.sleep(2_000);
  assert.equal(await client.read(2), 'KAFKA_STORAGE_ERROR');
  // The write-ahead log no longer has the last records.
  await cluster.stop(2);
  await cluster.start([2, 3]);
  await assertHeals(actors);
  assert.deepEqual(cluster.folders(2), ['orders-0']);
  await cluster.broker(2).storage.store.runDeletions();
  assert.ok(!cluster.machine(2).disk.exists(`${folder}/${unreplayedName}`), 'records stay in a second file');
}

/** Broker 3 gets its batch from the folder that broker 2 cannot open. */
export async function onlyCopyCannotBeOpened(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  cluster.kill(3);
  await cluster.until(() => cluster.partition().isr.length === 1);
  cluster.cutPower(2);
  for (const id of [2, 3]) await damage(cluster, id, id);
  await cluster.start([2]);
  await cluster.start([3]);
  await assertHeals(actors);
  assert.deepEqual(cluster.folders(3), ['orders-0'], 'a whole replica is copied for one batch');
}

/** No checksum covers these fields. Each round damages them before and after the recovery point, and in the last batch. */
export async function headersAreDamaged({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2]);
  // A restart after a crash raises the leader epoch, so that a damaged one can be lower.
  const restart = async (harm?: () => Promise<unknown>): Promise<void> => {
    cluster.kill(2);
    await harm?.();
    await cluster.start([2]);
    await cluster.until(() => cluster.replica(2)?.leader !== undefined);
  };
  await restart();
  let sequence = 0;
  for (const [back, harm] of [
    [1, flipAt(6)],
    [1, flipAt(12)],
    [2, lowerEpoch],
    [3, lowerEpoch],
  ] as const) {
    for (let count = 0; count < 5; count++) {
      await client.write(2, 'value', { sequence: sequence++ });
      if (count === 0 || count === 2) await checkpoints(cluster);
    }
    const { starts } = cluster.log(2).epochs;
    await restart(() => damage(cluster, 2, sequence - back, harm));
    assert.equal(cluster.log(2).logEndOffset, sequence, 'the log has another end');
    assert.deepEqual(cluster.log(2).epochs.starts.slice(0, -1), starts, 'the leader epochs are wrong');
  }
  await admin.deleteTopic();
}

export async function newLogHasDamagedEpoch({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2]);
  for (const value of values) await client.write(2, value);
  assert.equal(cluster.log(2).checkpoints.durable, undefined);
  cluster.kill(2);
  await damage(cluster, 2, values.length - 1, flipAt(12));
  await cluster.start([2]);
  assert.equal(cluster.log(2).epochs.epochFor(offset(values.length - 1)), 0, 'the leader epochs are wrong');
  assert.deepEqual(await cluster.values(2), values);
}

/** The start must rebuild a list of aborts from damaged batches. Only the write-ahead log has the second abort. */
export async function transactionsAreAborted({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  const producer = simProducer(admin.client, 'payments');
  for (const [index, value] of ['aborted', 'kept', 'aborted', 'kept'].entries()) {
    const identity = await producer.init({ timeoutMs: 60_000 });
    await producer.produce(identity, { topic: orders, value });
    await producer.end(identity, value === 'kept');
    await cluster.until(() => cluster.replica(2).lastStableOffset === 2 * index + 2);
    if (index !== 1) continue;
    await cluster.stop(3);
    await checkpoints(cluster);
  }
  cluster.cutPower(2);
  cluster.machine(2).disk.remove(`${folder}/${segmentName(0)}.txnindex`);
  await damage(cluster, 2, 1);
  await cluster.start([2, 3]);
  assert.ok(cluster.warnings.includes('2: partition is damaged below its recovery point'));
  await untilOpen(cluster);
  await cluster.untilWhole();
  assert.deepEqual(
    (await client.at(2).readCommitted(orders)).values,
    ['kept', 'kept'],
    'aborted records are read',
  );
}

export async function onlyCopyIsSetAside(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  // Broker 3 cannot reach the leader, so it gives up its repair.
  cluster.kill(3);
  await damage(cluster, 3, 3);
  await cluster.until(() => cluster.partition().isr.length === 1);
  cluster.cut(3, 2);
  await cluster.start([3]);
  await cluster.until(() => cluster.folders(3).includes('orders-0 stray'));
  cluster.cutPower(2);
  cluster.heal();
  await damage(cluster, 2, 2);
  await cluster.start([2]);
  await assertHeals(actors);
  assert.deepEqual(await client.read(3), values);
}

export async function openLogNeedsSetAsideCopy(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  cluster.kill(3);
  await damage(cluster, 3, 3);
  await cluster.until(() => cluster.partition().isr.length === 1);
  cluster.cut(3, 2);
  await cluster.start([3]);
  await cluster.until(() => cluster.folders(3).includes('orders-0 stray'));
  await cluster.stop(2);
  cluster.heal();
  await damage(cluster, 2, 0, harms.at(-1));
  await cluster.start([2]);
  await assertHeals(actors);
}

export async function unneededReplicaIsNotCopied(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await cluster.create(orders, [1, 2, 3]);
  await writeValues(actors);
  cluster.cutPower(3);
  await damage(cluster, 3, 2);
  await cluster.start([3]);
  await assertHeals(actors);
  assert.deepEqual(cluster.folders(3), ['orders-0'], 'a whole replica is copied for one batch');
}

/** The leader syncs each batch in its segment. So no checkpoint knows the leader epoch of the last one. */
export async function staleCopyHasAnotherHistory({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [3, 2]);
  await client.write(3, 'v0');
  await checkpoints(cluster);
  cluster.cut(3, 1, 2);
  await client.write(3, 'no', { acks: 1, key: 'k', timestamp: 1 });
  await cluster.until(() => cluster.partition().leader === 2);
  await cluster.stop(3);
  cluster.heal();
  await checkpoints(cluster);
  cluster.broker(2).storage.store.bypass.bytesMin = 0;
  assert.equal(await client.write(2, 'v1', { key: 'k', timestamp: 1 }), 1);
  await cluster.world.sleep(100);
  cluster.cutPower(2);
  await cluster.start([3]);
  // Zeros look like the leader epoch of the stale copy.
  for (const harm of [harms[0]!, zerosFrom(12), zerosFrom(0)]) {
    const undo = await damage(cluster, 2, 1, harm);
    await cluster.start([2]);
    await cluster.world.sleep(3_000);
    assert.equal(await client.read(2), 'KAFKA_STORAGE_ERROR', 'a record of another history is served');
    await cluster.stop(2);
    await undo();
  }
  await cluster.start([2]);
  await cluster.untilWhole();
  assert.deepEqual(await client.read(2), ['v0', 'v1']);
}

/** Broker 2 has synced the last batches in its segment, in two leader epochs. Only its write-ahead log knows the second one. */
async function largeRunsAreDamaged(actors: Actors, harm: Harm): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [3, 2]);
  for (const [sequence, value] of values.entries()) {
    if (sequence === 4) await cluster.stop(3);
    if (sequence === 4) await cluster.start([3]).then(() => cluster.untilWhole());
    assert.equal(await client.write(cluster.partition().leader, value, { sequence, key: 'same' }), sequence);
    if (sequence === 0) await checkpoints(cluster);
    cluster.broker(2).storage.store.bypass.bytesMin = 0;
  }
  await cluster.world.sleep(100);
  const { pairs } = cluster.log(2).epochs;
  assert.deepEqual([pairs.length, cluster.log(2).recoveryPoint], [2, 1]);
  await cluster.stop(3);
  cluster.cutPower(2);
  for (const held of [5, 4, 3]) await damage(cluster, 2, held, harm);
  await cluster.start([2, 3]);
  await untilOpen(cluster);
  assert.deepEqual(
    cluster.log(2).epochs.pairs.below(values.length).numbers,
    pairs.numbers,
    'the leader epochs are wrong',
  );
  await assertHeals(actors);
}

export const largeRunsAreDestroyed = (actors: Actors): Promise<void> =>
  largeRunsAreDamaged(actors, zerosFrom(0));
export const largeRunsHaveWrongEpochs = (actors: Actors): Promise<void> =>
  largeRunsAreDamaged(actors, flipAt(12));

/** Only broker 3 has compacted the offsets 0 to 2 away. */
async function compactOnSource(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 3], { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' });
  for (const [sequence, value] of values.entries()) {
    if (sequence === 4) {
      await cluster.until(() => cluster.replica(3).highWatermark === 4);
      cluster.log(3).roll();
      await cluster.until(() => cluster.log(3).cleanedOffset === 4);
      await cluster.stop(3);
    }
    assert.equal(await client.write(2, value, { sequence, key: 'same' }), sequence);
    if (sequence === 0 || sequence === 3) await checkpoints(cluster);
  }
  cluster.cutPower(2);
  await damage(cluster, 2, 2);
}

/** Replicas that compact differ, so the story ends with one replica. */
async function assertCompactedHeals(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  await assertHeals(actors, values.toSpliced(2, 1));
  assert.ok(cluster.replica(2).stored.compactionEnd >= 4, 'the log does not know that it is compacted');
  await admin.move([2]);
}

export async function sourceHasCompacted(actors: Actors): Promise<void> {
  await compactOnSource(actors);
  await actors.cluster.start([2, 3]);
  await assertCompactedHeals(actors);
}

/** The batch after the damaged one claims its offset. */
export async function loweredBatchFollowsDamage(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await leaveOneInSync(actors);
  await damage(cluster, 2, 2, (batch) => void batch[7]!--);
  await damage(cluster, 2, 1);
  await cluster.start([2, 3]);
  await assertHeals(actors);
}

/** The start lacks the producer snapshots, so it scans a segment that only broker 2 has compacted. */
export async function sourceHasNotCompacted(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3], { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' });
  for (const value of values) await client.write(2, value, { key: 'same' });
  await client.write(2, 'last', { sequence: 0, key: 'same' });
  cluster.log(2).roll();
  await cluster.until(() => cluster.log(2).cleanedOffset === values.length + 1);
  await cluster.stop(3);
  await cluster.stop(2);
  const { disk } = cluster.machine(2);
  for (const { name } of disk.list(folder)) if (name.endsWith('.snapshot')) disk.remove(`${folder}/${name}`);
  await damage(cluster, 2, 0, zerosFrom(0));
  await cluster.start([2, 3]);
  await untilOpen(cluster);
  assert.ok(cluster.warnings.includes('2: damaged records are repaired'));
  await cluster.until(() => cluster.log(2).cleanedOffset === values.length + 1);
  assert.deepEqual(await client.read(2), ['last'], 'replaced records stay');
  await admin.move([2]);
}

export async function diskHasNoRoomForRewrite(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await compactOnSource(actors);
  await cluster.start([2]);
  const { margin } = cluster.broker(2).storage.store;
  const usableBytes = margin.usableBytes.bind(margin);
  margin.usableBytes = () => 100;
  await cluster.start([3]);
  await cluster.world.sleep(3_000);
  assert.equal(cluster.broker(2).storage.damaged.size, 1, 'the copy takes the last bytes of the disk');
  margin.usableBytes = usableBytes;
  await assertCompactedHeals(actors);
}

export async function partitionHasMovedAway(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  cluster.kill(3);
  await damage(cluster, 3, 2);
  await admin.move([2]);
  await cluster.start([3]);
  await untilOpen(cluster);
  await admin.deleteTopic();
  await cluster.create(orders, [3]);
  await cluster.until(() => cluster.replica(3)?.leader !== undefined);
  assert.deepEqual(await client.read(3), [], 'a new topic has the records of a deleted one');
}

export async function oldCopyCannotBeOpened(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  cluster.kill(3);
  await damage(cluster, 3, 2);
  await admin.move([2]);
  cluster.kill(2);
  await cluster.start([3]);
  const leavingLogs = async (): Promise<number> =>
    (await client.at(3).request(describeScrubApi, 0, {})).leavingLogs;
  assert.deepEqual([cluster.broker(3).storage.damaged.size, await leavingLogs()], [1, 1]);
  await cluster.start([2]);
  await untilOpen(cluster);
  await cluster.world.sleep(5_000);
  assert.equal(await leavingLogs(), 0);
}

export async function oldCopyHasNoSource(actors: Actors): Promise<void> {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [2, 3], { 'file.delete.delay.ms': '0' });
  await writeValues(actors, 2);
  cluster.kill(3);
  await damage(cluster, 3, 2);
  await admin.move([2]);
  cluster.log(2).roll();
  await client.write(2, 'later');
  await client.at(2).deleteRecords(orders, values.length);
  await checkpoints(cluster);
  await cluster.until(() => cluster.log(2).segments[0]!.baseOffset === values.length);
  await cluster.start([3]);
  await untilOpen(cluster);
  assert.ok(!cluster.warnings.includes('3: damaged records are repaired'));
  assert.equal((await client.at(3).request(describeScrubApi, 0, {})).leavingLogs, 0);
}

export async function settingChangesDuringRepair(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  await leaveOneInSync(actors);
  await damage(cluster, 2, 2);
  await cluster.start([2]);
  const { checkpointer } = cluster.broker(2).storage;
  const run = checkpointer.run.bind(checkpointer);
  checkpointer.run = async () => {
    await admin.set('topic', 'retention.ms', -1);
    await cluster.world.sleep(500);
    return run();
  };
  await cluster.start([3]);
  await untilOpen(cluster);
  checkpointer.run = run;
  await assertHeals(actors);
  assert.equal(cluster.log(2).config.retentionMs, -1, 'the log has its former settings');
}

export async function damagedRecordsAreDeleted(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [2]);
  await writeValues(actors, 2);
  await client.at(2).deleteRecords(orders, 3);
  cluster.cutPower(2);
  await damage(cluster, 2, 2);
  await cluster.start([2]);
  await untilOpen(cluster);
  await cluster.untilWhole();
  assert.equal(await client.read(2), 'OFFSET_OUT_OF_RANGE', 'deleted records return');
  assert.deepEqual(await client.read(2, { fetchOffset: 3 }), values.slice(3));
}

/** The late opening reads the first batch for its producer, before the store has the log. */
export async function openingFindsMoreDamage(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 3]);
  await writeValues(actors, 2);
  await client.at(2).deleteRecords(orders, 5);
  cluster.kill(2);
  for (const offset of [0, 2]) await damage(cluster, 2, offset);
  await cluster.start([2]);
  await untilOpen(cluster);
  await cluster.world.sleep(1_000);
  assert.ok(!cluster.log(2).isDamaged, 'a replica stays damaged');
}

/** Crashes broker 2 at the durable effect number `step` of its healing. Resolves to false if there are fewer. */
async function crashAt({ cluster }: Actors, step: number, isKill: boolean): Promise<boolean> {
  const { disk } = cluster.machine(2);
  const { damaged } = cluster.broker(2).storage;
  let left = step;
  disk.onDurableEffect(({ path }) =>
    !path.includes('__cluster_metadata') && left-- === 0 ? 'cut-before' : 'go-on',
  );
  await cluster.start([3]);
  await cluster.until(() => disk.isDead || damaged.size === 0);
  const hasCrashed = disk.isDead;
  if (isKill) cluster.kill(2);
  else cluster.cutPower(2);
  await cluster.start([2]);
  return hasCrashed;
}

export const crashInOverwrite = async (actors: Actors, step: number, isKill: boolean): Promise<boolean> => {
  await leaveOneInSync(actors);
  await damage(actors.cluster, 2, 2);
  await actors.cluster.start([2]);
  const hasCrashed = await crashAt(actors, step, isKill);
  await assertHeals(actors);
  return hasCrashed;
};

export const crashInRewrite = async (actors: Actors, step: number, isKill: boolean): Promise<boolean> => {
  await compactOnSource(actors);
  await actors.cluster.start([2]);
  const hasCrashed = await crashAt(actors, step, isKill);
  await assertCompactedHeals(actors);
  return hasCrashed;
};
