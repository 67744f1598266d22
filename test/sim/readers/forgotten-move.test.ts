/** A recovered quorum has forgotten a move. The log on the new broker stays, without a replica, and still belongs to its topic. */
import assert from 'node:assert/strict';
import { makeOnlyVoter, readQuorum } from '../../../broker/host/raft/quorum-recovery.ts';
import { type Actors, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const story = scenarioWith('caudal.topic.undelete.ms=0');
const metadataFolder = '/data/__cluster_metadata-0';

async function forgetMove({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 1]);
  await client.write(2, 'before');
  await cluster.world.sleep(1_000);
  cluster.kill(2);
  await cluster.until(() => cluster.isFenced(2));
  await admin.move([3]);
  await client.write(3, 'after');
  await cluster.world.sleep(2_000);
  cluster.kill(3);
  cluster.erase(1);
  const options = { ...cluster.machine(2).ports, logDirectory: '/data' };
  await makeOnlyVoter(readQuorum(options).voters.voters.find(({ id }) => id === 2)!, options);
  const { disk } = cluster.machine(3);
  for (const { name } of disk.list(metadataFolder)) disk.remove(`${metadataFolder}/${name}`);
  await cluster.start([2]);
  await cluster.start([1, 3]);
  await cluster.untilWhole();
  assert.deepEqual(cluster.partition().replicas, [2, 1]);
  assert.equal(cluster.broker(3).storage.store.get(orders, 0)?.log.logEndOffset, 2);
}

story('the log ends with its topic, and a new topic of that name is empty', async (actors) => {
  const { cluster, client, admin } = actors;
  await forgetMove(actors);
  await admin.deleteTopic();
  await cluster.create(orders, [3]);
  await cluster.until(() => cluster.replica(3)?.leader !== undefined);
  await cluster.world.sleep(1_000);
  assert.deepEqual(await client.read(3), []);
});

story('the log has the present settings when it becomes a replica again', async (actors) => {
  const { cluster, admin } = actors;
  await forgetMove(actors);
  await admin.set('topic', 'retention.ms', -1);
  await admin.move([3]);
  assert.equal(cluster.log(3).config.retentionMs, -1);
});
