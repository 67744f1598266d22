/** A recovered quorum may take a stale replica for complete. Groups must not skip the records that get its missing offsets. */
import assert from 'node:assert/strict';
import { makeOnlyVoter, readQuorum } from '../../../broker/host/raft/quorum-recovery.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { offsetCommitOf } from '../../support/wire/requests.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { repairStory } from '../stories/repair-fixture.ts';
import { writeRecords } from './cut-log.ts';
import { offsetsTopic, ReadingGroup } from './reading-group.ts';

/** The other two brokers lose their disks. */
async function recoverOn({ cluster }: Pick<Actors, 'cluster'>, survivor: number): Promise<void> {
  const lost = [1, 2, 3].filter((id) => id !== survivor);
  cluster.kill(survivor);
  cluster.erase(...lost);
  cluster.heal();
  const options = { ...cluster.machine(survivor).ports, logDirectory: '/data' };
  await makeOnlyVoter(readQuorum(options).voters.voters.find(({ id }) => id === survivor)!, options);
  await cluster.start([survivor]);
  await cluster.start(lost);
  await cluster.untilWhole();
}

for (const epoch of ['no', 'a forgotten'])
  scenario(`a commit with ${epoch} leader epoch goes back to the end of a stale replica`, async (actors) => {
    const { cluster, client, admin } = actors;
    const group = await ReadingGroup.start(actors, { 'min.insync.replicas': '1' }, [3]);
    await admin.move([3, 2, 1], offsetsTopic);
    await writeRecords(actors, 2);
    // Broker 2 gets neither metadata nor records from now on, but still the commits from broker 3.
    cluster.cut(2, 1);
    await cluster.until(() => cluster.isFenced(2));
    await admin.move([1]);
    await writeRecords(actors, 3);
    const request = offsetCommitOf({ groupId: readers, topic: orders, offsets: [5] });
    const { leaderEpoch } = cluster.partition();
    request.topics[0]!.partitions[0]!.committedLeaderEpoch = epoch === 'no' ? -1 : leaderEpoch;
    await client.at(3).request(offsetCommitApi, 8, request);
    await cluster.world.sleep(1_000);
    await recoverOn(actors, 2);
    assert.equal((await cluster.values(2)).length, 2);
    await writeRecords(actors, 6);
    assert.deepEqual(await group.offsets(), [2]);
  });

scenario('a recovery that loses no record moves no group', async (actors) => {
  const group = await ReadingGroup.start(actors);
  await writeRecords(actors, 5);
  await group.commit(5);
  await recoverOn(actors, 2);
  await writeRecords(actors, 2);
  assert.deepEqual(await group.offsets(), [5]);
});

repairStory('a recovery changes no bystander, and keeps no records', ['in a cluster'], async (fixture) => {
  const { cluster, bystanders } = fixture;
  const kept = await listKept(cluster.client.cluster);
  await recoverOn(fixture, 1);
  await cluster.world.sleep(30_000);
  await bystanders.assertUnchanged();
  await bystanders.extendLedger();
  assert.deepEqual(await listKept(cluster.client.cluster), kept);
});
