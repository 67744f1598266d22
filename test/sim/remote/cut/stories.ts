/** A restore point has the logs as they were at its cut, whatever happens to them before it is written. */
import assert from 'node:assert/strict';
import { type CutContext, PointCut } from '../../../../broker/features/backups/points/point-cut.ts';
import { deleteTopics } from '../../../../client/admin/admin.ts';
import { savedTopics } from '../../../../client/admin/topic-restore.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import { savePartitionsResponse } from '../../../../common/protocol/generated/save-partitions.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { commit, committed, keysIn, loseAll, restore, served, takePoint } from '../restore-fixture.ts';
import { tiered, type TieredFixture } from '../tiered-fixture.ts';
import { briefRecordsOf, restoreOrders } from '../topic-restore-fixture.ts';
import { dayMs, Days, forever, withWeek } from '../window-fixture.ts';
import { beginPoint, isNewestCut, withAnswers } from './steps.ts';

const oneReplica = { 'min.insync.replicas': '1', 'file.delete.delay.ms': '0' };
const earliest = -2;

const firstOnDisk = ({ cluster, leader }: TieredFixture): number =>
  cluster.log(leader).segments[0]!.baseOffset;

async function assertRestored(fixture: TieredFixture, values: readonly (string | null)[]): Promise<void> {
  assert.ok(isNewestCut(fixture), 'the point is one cut');
  loseAll(fixture);
  await restore(fixture);
  assert.deepEqual(await served(fixture), values, 'the point has the records of its cut');
}

export async function deletionAfterCut(fixture: TieredFixture): Promise<void> {
  const { cluster, client } = fixture;
  await cluster.create(orders, [3], oneReplica);
  await fixture.write(2);
  // The log forgets this leader epoch with its records.
  await cluster.stop(3);
  await cluster.start([3]);
  await fixture.untilLeads(3);
  await fixture.write(2);
  await fixture.deleteBefore(1);
  const atCut = fixture.values.slice(1);
  const finish = await beginPoint(fixture, 2);
  await fixture.write(2);
  await fixture.deleteBefore(6);
  await fixture.sleep(4_000);
  assert.equal(await fixture.offsetAt(earliest), 6, 'the deletion does not wait');
  const fetched = await client.at(3).fetchPartition(orders, { offset: 2 });
  assert.equal(errorName(fetched.errorCode), 'OFFSET_OUT_OF_RANGE');
  await finish();
  await fixture.sleep(4_000);
  assert.equal(firstOnDisk(fixture), 6, 'the segments go after the save');
  const { points } = cluster.broker(3).tiered!.bucket.link;
  const { partitions } = (await points.read((await points.list()).at(-1)!))!;
  const { epochs } = partitions.find(({ topicId }) => topicId === cluster.log(3).topicId)!;
  await assertRestored(fixture, atCut);
  assert.equal(await committed(fixture), 2);
  const starts = epochs.map(({ startOffset }) => startOffset);
  assert.deepEqual(starts, [1, 2], 'the point has the leader epochs of its cut');
}

/** The groups take minutes, so the leader of the topic gets no request for a save meanwhile. */
export async function retentionDuringLongPoint(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create('other', 1);
  await commit(fixture, 0, 'other');
  const ofGroups = cluster.partition('__consumer_offsets').leader;
  await cluster.create(orders, [(ofGroups % 3) + 1], { ...oneReplica, 'retention.ms': '20000' });
  await fixture.write(3);
  const groupsId = cluster.image.topics.visibleByName.get('__consumer_offsets')!.id;
  const endMs = cluster.nowMs + 90_000;
  const before = keysIn(fixture, 'points').at(-1);
  await withAnswers(
    async (request, usual) => {
      if (request.partitions[0]?.topicId !== groupsId || cluster.nowMs > endMs) return usual(request);
      // The leader answers that the save goes on.
      await usual({ ...request, partitions: [] });
      await fixture.sleep(1_000);
      return savePartitionsResponse();
    },
    () => takePoint(fixture),
  );
  assert.notEqual(keysIn(fixture, 'points').at(-1), before);
  assert.equal(await fixture.offsetAt(earliest), 3, 'retention does not wait');
  await restoreOrders(fixture, { as: 'copy' });
  assert.equal((await briefRecordsOf(fixture, 'copy')).length, 3, 'the point has the records of its cut');
}

/** The lag lets two cleanings run before the save. Neither sees the tombstone as the newest record of its key. */
export async function compactionBelowStart(fixture: TieredFixture): Promise<void> {
  const { cluster, client } = fixture;
  await cluster.create(orders, [3], {
    ...oneReplica,
    'cleanup.policy': 'compact,delete',
    'segment.ms': '1000',
    'min.cleanable.dirty.ratio': '0',
    'min.compaction.lag.ms': '15000',
    'delete.retention.ms': '100',
  });
  await client.write(3, 'erased', { key: 'user' });
  await client.write(3, null, { key: 'user' });
  for (const value of ['first', 'second', 'third']) {
    await client.write(3, value, { key: value });
    await fixture.sleep(3_000);
  }
  const finish = await beginPoint(fixture);
  await fixture.deleteBefore(2);
  await cluster.until(() => cluster.log(3).cleanedOffset === 4);
  await finish();
  await assertRestored(fixture, ['erased', null, 'first', 'second', 'third']);
}

export async function deletionOnFullDisk(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3], oneReplica);
  await fixture.write(3);
  const finish = await beginPoint(fixture);
  const { disk } = fixture.cluster.machine(3);
  disk.capacityBytes = Math.ceil(disk.usedBytes * 1.08);
  await fixture.deleteBefore(3);
  await fixture.sleep(4_000);
  assert.equal(firstOnDisk(fixture), 3, 'a point does not fill a disk');
  disk.capacityBytes *= 100;
  await fixture.write(1);
  await commit(fixture, 3);
  await finish();
  await assertRestored(fixture, ['value-3']);
  assert.equal(await committed(fixture), 3, 'the controller has cut again');
}

/** No retention check may fall between the two points. */
export async function deletionsDuringTwoPoints(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3], { ...oneReplica, 'segment.ms': '1000' });
  for (let segments = 0; segments < 3; segments++) {
    await fixture.write(2);
    await fixture.sleep(3_000);
  }
  for (const start of [0, 2]) {
    const finish = await beginPoint(fixture, start);
    assert.equal(firstOnDisk(fixture), 0);
    await fixture.deleteBefore(start + 2);
    await fixture.sleep(4_000);
    assert.equal(firstOnDisk(fixture), start, 'a point holds no segment from before its cut');
    await finish();
  }
  await assertRestored(fixture, fixture.values.slice(2));
}

export async function deletionDuringFailedPoint(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [(cluster.controller % 3) + 1], oneReplica);
  await fixture.write(3);
  const finish = await beginPoint(fixture);
  await fixture.deleteBefore(3);
  bucket.refuseFor(3_600_000);
  const failing = assert.rejects(finish(), /the simulated bucket answers unavailable/);
  await fixture.sleep(20_000);
  assert.equal(firstOnDisk(fixture), 0);
  await failing;
  await fixture.sleep(65_000);
  assert.equal(firstOnDisk(fixture), 3, 'the segments go when the point has failed');
}

const listedAsMissing = async ({ admin }: TieredFixture): Promise<number[]> =>
  (await savedTopics(admin.client, orders, true)).map(({ missingOffsets }) => missingOffsets);

export async function deletionOfAllTieredRecords(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3], { ...tiered, ...oneReplica });
  await fixture.writeObjects(2, 3);
  const finish = await beginPoint(fixture);
  await fixture.deleteBefore(4);
  await finish();
  assert.deepEqual(await listedAsMissing(fixture), [4]);
}

export async function deletionOfTieredRecords(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, [3], { ...tiered, ...oneReplica });
  await fixture.writeObjects(2, 3);
  const finish = await beginPoint(fixture);
  await fixture.deleteBefore(2);
  await finish();
  const { missing } = await restoreOrders(fixture, { as: 'copy', allowsMissing: true });
  const named = 'a restore names the records that its point lacks';
  assert.deepEqual(missing, [{ partition: 0, from: 0, end: 2 }], named);
  assert.deepEqual(await listedAsMissing(fixture), [2], 'the list of points counts them too');
  await assertRestored(fixture, fixture.values.slice(2));
  assert.match(
    cluster.warnings.join('\n'),
    /records of the restore point are no longer in the bucket/,
    named,
  );
}

/** The transaction has a record in `orders` and one in an untiered topic. Objects without transactions surround it. */
async function firstTransactionAfterPoint(fixture: TieredFixture): Promise<void> {
  const { cluster, admin } = fixture;
  for (const name of [orders, 'clicks']) await cluster.create(name, [3], { ...tiered, ...oneReplica });
  await cluster.create('payments', [2], oneReplica);
  await fixture.write(1);
  await takePoint(fixture);
  await cluster.client.produce('clicks', ['later']);
  await fixture.writeObjects(2, 3);
  const producer = simProducer(admin.client, 'first');
  const identity = await producer.init({ timeoutMs: 600_000 });
  for (const topic of [orders, 'payments']) await producer.produce(identity, { topic, value: 'paid' });
  await producer.end(identity, true);
  await fixture.sleep(3_000);
  await fixture.writeObjects(2, 3);
}

export async function clusterAfterFirstTransaction(fixture: TieredFixture): Promise<void> {
  await firstTransactionAfterPoint(fixture);
  loseAll(fixture);
  await restore(fixture);
  assert.deepEqual(await served(fixture, 'payments'), []);
  assert.deepEqual(await served(fixture), ['value-0'], 'a restore has no part of a transaction');
  assert.deepEqual(await served(fixture, 'clicks'), ['later'], 'objects without transactions extend a log');
}

export async function topicAfterFirstTransaction(fixture: TieredFixture): Promise<void> {
  await firstTransactionAfterPoint(fixture);
  await deleteTopics(fixture.admin.client, [orders, 'clicks']);
  assert.equal((await restoreOrders(fixture)).isCut, false, 'the restore warns of newer transactions');
  assert.equal((await restoreOrders(fixture, { topic: 'clicks' })).isCut, true);
  assert.equal((await restoreOrders(fixture, { as: 'copy', point: 1 })).isCut, true);
}

export async function errorDuringCut(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3], oneReplica);
  const failed = savePartitionsResponse({ errorCode: errorCode.REQUEST_TIMED_OUT });
  await withAnswers(
    async (request, usual) => (request.cutStep === 'note' && request.round < 2 ? failed : usual(request)),
    () => takePoint(fixture),
  );
  assert.ok(isNewestCut(fixture), 'the controller repeats a cut after an error');
  const context: CutContext = {
    ports: fixture.cluster.machine(1).ports,
    metadata: fixture.cluster.broker(1).metadata,
    ask: () => Promise.resolve(failed),
    nextTime: () => 1,
    catchUp: () => Promise.resolve(),
  };
  const cut = new PointCut(context, { pointId: '', round: 0 });
  await assert.rejects(cut.take(), /broker 3 answers REQUEST_TIMED_OUT/);
}

export async function recordDuringCut(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, [3], oneReplica);
  await fixture.write(1);
  await takePoint(fixture);
  let askedMs = 0;
  await withAnswers(
    async (request, usual) => {
      if (request.cutStep !== 'note') return usual(request);
      await fixture.sleep(200);
      askedMs = Math.floor(cluster.machine(3).clock.wall());
      await fixture.sleep(200);
      await fixture.write(1);
      return usual(request);
    },
    () => takePoint(fixture),
  );
  loseAll(fixture);
  await restore(fixture, [1, 2, 3], `caudal.remote.restore=latest@timestamp:${askedMs}`);
  assert.deepEqual(await served(fixture), ['value-0'], 'a restore to a time has no later record');
}

/** A put of the controller gets no answer. Its process then stalls, and repeats the put after the failover. */
export async function replacedDuringErasure(fixture: TieredFixture): Promise<void> {
  const { cluster, admin, bucket } = fixture;
  const days = new Days(fixture);
  await days.create();
  await cluster.create('secret', 1, forever);
  await days.steps(2, dayMs);
  await days.pass(dayMs);
  await deleteTopics(admin.client, ['secret']);
  await admin.set('broker', 'caudal.remote.deleted.topics.ms', 0);
  const former = cluster.controller;
  let rewritten: string | undefined;
  const deleted: string[] = [];
  bucket.onRequest = (operation, key) => {
    if (operation === 'delete') deleted.push(key);
    if (operation !== 'put' || !/\/points\/owner.*-0{9}1-/.test(key) || rewritten !== undefined) return;
    rewritten = key;
    cluster.world.timers.after(0, () => cluster.machine(former).pause());
    throw new ObjectStoreError('unavailable', 'the put has timed out');
  };
  await admin.set('broker', 'caudal.remote.interval.ms', 10_000);
  await cluster.until(() => rewritten !== undefined);
  await cluster.until(() => bucket.objects.has(rewritten!));
  await fixture.sleep(3_000);
  cluster.machine(former).resume();
  await fixture.sleep(20_000);
  assert.ok(!deleted.includes(rewritten!), 'a former controller deletes no point of its successor');
  await days.requireRestore(1);
}

export function prepare(fixture: TieredFixture): void {
  withWeek(fixture);
  fixture.bucket.ignoresChecksums = true;
}
