/** A restore point has the logs as they were at its cut, whatever happens to them before it is written. */
import assert from 'node:assert/strict';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { savePartitionsResponse } from '../../../../common/protocol/generated/save-partitions.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { commit, committed, keysIn, loseAll, restore, served, takePoint } from '../restore-fixture.ts';
import { tiered, type TieredFixture } from '../tiered-fixture.ts';
import { briefRecordsOf, restoreOrders } from '../topic-restore-fixture.ts';
import { beginPoint, isNewestCut, withAnswers } from './steps.ts';

const oneReplica = { 'min.insync.replicas': '1', 'file.delete.delay.ms': '0' };
const earliest = -2;

const firstOnDisk = ({ cluster, leader }: TieredFixture): number =>
  cluster.log(leader).segments[0]!.baseOffset;

async function assertRestored(fixture: TieredFixture, values: readonly string[]): Promise<void> {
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

export async function deletionDuringFailedPoint(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [(cluster.controller % 3) + 1], oneReplica);
  await fixture.write(3);
  const finish = await beginPoint(fixture);
  await fixture.deleteBefore(3);
  bucket.refuseFor(3_600_000);
  const failing = assert.rejects(finish(), Error);
  await fixture.sleep(20_000);
  assert.equal(firstOnDisk(fixture), 0);
  await failing;
  await fixture.sleep(65_000);
  assert.equal(firstOnDisk(fixture), 3, 'the segments go when the point has failed');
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
  await assertRestored(fixture, fixture.values.slice(2));
  assert.match(
    cluster.warnings.join('\n'),
    /records of the restore point are no longer in the bucket/,
    named,
  );
}
