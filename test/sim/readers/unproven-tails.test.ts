/** An unclean election makes the last records of a former leader committed, although a later leader has had other records at their offsets. */
import assert from 'node:assert/strict';
import { electWithLoss } from '../../../client/admin/unclean-election.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { writeRecords } from './cut-log.ts';
import { ReadingGroup } from './reading-group.ts';

/**
 * Both replicas have the offsets 0 and 1. Broker 1 has a record at offset 2 that was never committed. Broker 2 has committed other records up to
 * offset 5, and is down. The partition has no leader, and the group has read all of them.
 */
async function withTail(actors: Actors, coordinator: number): Promise<ReadingGroup> {
  const { cluster, client } = actors;
  const group = await ReadingGroup.start(actors, { 'min.insync.replicas': '1' }, [coordinator]);
  await writeRecords(actors, 2);
  // A checkpoint saves the high watermark.
  await cluster.world.sleep(62_000);
  cluster.cut(1, 2);
  const unanswered = Promise.allSettled([client.write(1, 'tail')]);
  await cluster.until(() => cluster.log(1).logEndOffset === 3);
  await cluster.world.sleep(200);
  cluster.kill(1);
  await unanswered;
  await cluster.until(() => cluster.replica(2).leader !== undefined);
  cluster.heal();
  await writeRecords(actors, 3);
  await group.commit(5);
  cluster.kill(2);
  await cluster.start([1]);
  await cluster.until(() => cluster.partition().leader === -1 && !cluster.isFenced(1));
  return group;
}

scenario('the plan and the groups begin the loss below records that were never committed', async (actors) => {
  const { cluster, admin } = actors;
  const group = await withTail(actors, 3);
  const elect = async (lossFrom: number) =>
    (await electWithLoss(admin.client, orders, { partition: 0, acceptLoss: true, lossFrom }))[0]!;
  const refused = await elect(3);
  assert.match(refused.kind === 'failed' ? refused.error.message : '', /would begin at offset 2/);
  const elected = await elect(2);
  assert.deepEqual(
    elected.kind === 'elected' && [elected.plan.loss?.fromOffset, elected.loss.fromOffset],
    [2, 2],
  );
  await writeRecords(actors, 4);
  assert.equal(cluster.replica(1).highWatermark, 7);
  assert.deepEqual(await group.offsets(), [2]);
});

scenario('a later leader returns a group to the records that its election has committed', async (actors) => {
  const { cluster, admin } = actors;
  const group = await withTail(actors, 2);
  await admin.client.retry(() => admin.elect('unclean'));
  await cluster.until(() => cluster.replica(1).leader !== undefined);
  await writeRecords(actors, 4);
  const { leaderEpoch } = cluster.partition();
  await cluster.stop(1);
  await cluster.start([1]);
  await cluster.until(() => (cluster.replica(1).leader?.leaderEpoch ?? -1) > leaderEpoch);
  await cluster.start([2]);
  assert.deepEqual(await group.offsets(), [2]);
});
