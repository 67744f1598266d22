/** A consumer group that has read records which an unclean election removes continues at the first removed offset. */
import assert from 'node:assert/strict';
import { deleteRecords } from '../../../client/admin/repair/record-deletion.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { offsetCommitOf } from '../../support/wire/requests.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { electOther, withShortReplica, writeRecords } from './cut-log.ts';
import { offsetsTopic, ReadingGroup } from './reading-group.ts';

const hourMs = 3_600_000;

const coordinatorOf = ({ cluster }: Actors): number => cluster.partition(offsetsTopic).leader;

/** Commits without being a member, as a consumer that assigns its own partitions. */
async function commitAlone(
  actors: Actors,
  offset: number,
  { leaderEpoch = -1, retentionTimeMs = -1, version = 8 } = {},
): Promise<void> {
  const request = {
    ...offsetCommitOf({ groupId: readers, topic: orders, offsets: [offset] }),
    retentionTimeMs,
  };
  request.topics[0]!.partitions[0]!.committedLeaderEpoch = leaderEpoch;
  const { topics } = await actors.client.at(coordinatorOf(actors)).request(offsetCommitApi, version, request);
  assert.equal(errorName(topics[0]!.partitions[0]!.errorCode), 'NONE');
  await actors.cluster.world.sleep(200);
}

async function restartCoordinator(actors: Actors): Promise<void> {
  const id = coordinatorOf(actors);
  await actors.cluster.stop(id);
  await actors.cluster.start([id]);
}

scenario('a group continues at the cut, although the log has grown past its offset', async (actors) => {
  const group = await withShortReplica(actors);
  await group.commit(5);
  await electOther(actors);
  await writeRecords(actors, 6);
  assert.deepEqual(await group.offsets(), [2]);
  assert.equal(actors.cluster.warnings.filter((line) => line.includes('continues at that end')).length, 1);
});

scenario(
  'a group continues at the cut, although its commit has a later time than the loss',
  async (actors) => {
    const group = await withShortReplica(actors);
    await group.commit(5);
    await actors.admin.set('broker', 'caudal.health.enable', 'false');
    for (const id of [1, 2, 3]) actors.cluster.machine(id).clock.skewMs -= hourMs;
    await electOther(actors);
    await writeRecords(actors, 6);
    assert.deepEqual(await group.offsets(), [2]);
  },
);

scenario('a commit with an old epoch goes back, but not below the log start', async (actors) => {
  const { cluster, admin } = actors;
  const group = await withShortReplica(actors);
  const { leaderEpoch } = cluster.partition();
  await electOther(actors);
  await writeRecords(actors, 6);
  await group.commit(2);
  await deleteRecords(admin.client, await admin.client.route(orders), { partition: 0, first: 0, last: 3 });
  await commitAlone(actors, 7, { leaderEpoch });
  assert.deepEqual(await group.offsets(), [4]);
});

scenario('a coordinator that was down during the cut never serves the old offset', async (actors) => {
  const group = await withShortReplica(actors, [1]);
  await group.commit(5);
  await electOther(actors);
  await writeRecords(actors, 6);
  await actors.cluster.start([1]);
  assert.deepEqual(await group.offsets(), [2]);
});

scenario(
  'a group before the cut keeps its offset, and so do later commits in each format',
  async (actors) => {
    const group = await withShortReplica(actors);
    await group.commit(1);
    await electOther(actors);
    await actors.cluster.start([1]);
    await writeRecords(actors, 6);
    assert.deepEqual(await group.offsets(), [1]);
    await commitAlone(actors, 7);
    await restartCoordinator(actors);
    assert.deepEqual(await group.offsets(), [7]);
    await commitAlone(actors, 8, { version: 2, retentionTimeMs: 3_600_000 });
    await restartCoordinator(actors);
    assert.deepEqual(await group.offsets(), [8]);
  },
);

scenario(
  'a position that a consumer without a group commits just after the cut goes back too',
  async (actors) => {
    const group = await withShortReplica(actors);
    const { leaderEpoch } = actors.cluster.partition();
    await group.commit(1);
    await electOther(actors);
    await commitAlone(actors, 5);
    assert.deepEqual(await group.offsets(), [2], 'without an epoch, it is beyond the end of the log');
    await writeRecords(actors, 6);
    await commitAlone(actors, 5, { leaderEpoch });
    assert.deepEqual(await group.offsets(), [2], 'its epoch ends at the cut');
    await commitAlone(actors, 5, { leaderEpoch: actors.cluster.partition().leaderEpoch });
    assert.deepEqual(await group.offsets(), [5]);
  },
);

scenario(
  'a member that has read beyond the cut must join again, and cannot commit its position',
  async (actors) => {
    const group = await withShortReplica(actors);
    const coordinator = actors.client.at(3);
    const memberId = 'bWVtYmVybWVtYmVybWVtYg';
    const request = consumerGroupHeartbeatRequest({
      groupId: readers,
      memberId,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [orders],
      topicPartitions: [],
    });
    const { memberEpoch: generation } = await coordinator.request(consumerGroupHeartbeatApi, 1, request);
    const commit = (offset: number): Promise<string[]> =>
      coordinator.commit({ groupId: readers, topic: orders, offsets: [offset], memberId, generation });
    assert.deepEqual(await commit(1), ['NONE']);
    await electOther(actors);
    await writeRecords(actors, 6);
    // A commit that comes before the coordinator knows of the election is accepted, and then goes back to the cut.
    await actors.cluster.world.sleep(1_000);
    assert.deepEqual(await commit(5), ['UNKNOWN_MEMBER_ID']);
    assert.deepEqual(await group.offsets(), [1]);
  },
);

scenario('an offset of a transaction that commits after the cut goes back too', async (actors) => {
  const { cluster, client, admin } = actors;
  const producer = new RawProducer(client.at(3), 'payments');
  await producer.findCoordinator();
  await admin.move([3], '__transaction_state');
  const group = await withShortReplica(actors);
  const identity = await producer.init({ timeoutMs: 600_000 });
  const offset = { groupId: readers, topic: orders, offset: 5 };
  assert.equal(await producer.commitOffset(identity, offset), 'NONE');
  await electOther(actors);
  await writeRecords(actors, 6);
  await cluster.world.sleep(1_000);
  assert.deepEqual(await group.offsets(), [0]);
  assert.equal((await producer.end(identity, true)).code, 'NONE');
  await producer.settled();
  assert.deepEqual(await group.offsets(), [2]);
});

scenario('a group goes back again if `__consumer_offsets` loses the lowered offset', async (actors) => {
  const { cluster, admin } = actors;
  const group = await withShortReplica(actors, [3, 1]);
  await admin.set('broker', 'unclean.leader.election.enable', 'true');
  await group.commit(5);
  await electOther(actors);
  await writeRecords(actors, 6);
  assert.deepEqual(await group.offsets(), [2]);
  await cluster.until(() => cluster.partition(offsetsTopic).isr.length === 1);
  cluster.kill(3);
  await cluster.start([1]);
  await cluster.until(() => cluster.partition(offsetsTopic).leader === 1);
  assert.deepEqual(await group.offsets(), [2]);
});

scenario(
  'a second election that brings the removed records back returns the group to the first cut',
  async (actors) => {
    const group = await withShortReplica(actors);
    await group.commit(2);
    // Without a checkpoint, the returning replica would not know that its records were committed.
    await actors.cluster.world.sleep(62_000);
    await electOther(actors);
    // A consumer first fetches its offset. A commit before that could be one from before the election.
    assert.deepEqual(await group.offsets(), [2]);
    await writeRecords(actors, 2);
    await group.commit(4);
    assert.deepEqual(await group.offsets(), [4]);
    await electOther(actors);
    assert.deepEqual(await group.offsets(), [2]);
  },
);

scenario('a second election that removes nothing leaves the group where it is', async (actors) => {
  const { cluster } = actors;
  const group = await withShortReplica(actors);
  await electOther(actors);
  await cluster.start([1]);
  await writeRecords(actors, 4);
  await cluster.until(() => cluster.partition().isr.length === 2);
  await group.commit(6);
  await cluster.stop(1);
  await electOther(actors);
  assert.equal(cluster.partition().losses?.length, 2);
  assert.deepEqual(await group.offsets(), [6]);
});

for (const [when, coordinator] of [
  ['at once', 3],
  ['after the new commit and a restart of the leader', 1],
] as const)
  scenario(
    `a group that has passed a transaction whose abort marker is lost goes back to it ${when}`,
    async (actors) => {
      const { cluster, admin } = actors;
      const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
      const group = await ReadingGroup.start(actors, configs, [coordinator]);
      const producer = simProducer(admin.client, 'payments');
      let identity = await producer.init({ timeoutMs: 600_000 });
      await writeRecords(actors, 1);
      await producer.produce(identity, { topic: orders, value: 'first' });
      await writeRecords(actors, 1);
      await cluster.stop(2);
      identity = await producer.end(identity, false);
      await cluster.until(() => cluster.log(1).logEndOffset === 4);
      await group.commit(3);
      await electOther(actors);
      await producer.produce(identity, { topic: orders, value: 'second' });
      await producer.end(identity, true);
      await cluster.until(() => cluster.replica(2).lastStableOffset === 5);
      await cluster.stop(2);
      await cluster.start([2]);
      await cluster.until(() => cluster.replica(2).leader !== undefined);
      await cluster.start([1]);
      assert.deepEqual(await group.offsets(), [1]);
    },
  );

for (const aheadMs of [0, hourMs])
  scenario(
    `a group goes back to a reopened transaction whose producer has expired, if the time of the loss is ${aheadMs} ms ahead`,
    async (actors) => {
      const { cluster, admin } = actors;
      const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
      const group = await ReadingGroup.start(actors, configs, [1]);
      const producer = simProducer(admin.client, 'payments');
      let identity = await producer.init({ timeoutMs: 600_000 });
      await writeRecords(actors, 1);
      await producer.produce(identity, { topic: orders, value: 'first' });
      await cluster.stop(2);
      identity = await producer.end(identity, false);
      await cluster.until(() => cluster.log(1).logEndOffset === 3);
      await group.commit(3);
      await electOther(actors);
      await producer.produce(identity, { topic: orders, value: 'second' });
      await producer.end(identity, true);
      await cluster.until(() => cluster.replica(2).lastStableOffset === 4);
      await cluster.stop(2);
      cluster.machine(2).clock.skewMs -= aheadMs;
      await cluster.startWith(2, [
        'caudal.health.enable=false',
        'producer.id.expiration.ms=1000',
        'log.retention.check.interval.ms=1000',
      ]);
      await cluster.until(
        () => cluster.replica(2).leader !== undefined && cluster.log(2).producers.size === 0,
      );
      await cluster.start([1]);
      assert.deepEqual(await group.offsets(), [1]);
    },
  );
