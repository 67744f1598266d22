/** Short stories for planted bugs that random faults find only after minutes. */
import assert from 'node:assert/strict';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { readers } from '../scenario/raw-client.ts';
import { type Actors, assertPending } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { BrokerAgreement } from './broker-agreement.ts';

function checkAgreement(cluster: ScriptedCluster): void {
  const servers = [1, 2, 3].map((id) => ({
    get serving() {
      return cluster.brokers.get(id);
    },
  }));
  const agreement = new BrokerAgreement(servers);
  cluster.world.afterEachEvent = () => agreement.check();
}

/** Broker 3 has a committed record, but gets a new leader before it learns the high watermark. */
export async function lateHighWatermark({ cluster, client }: Actors): Promise<void> {
  checkAgreement(cluster);
  await cluster.create(orders, [2, 1, 3]);
  const written = client.write(2, 'first');
  await cluster.until(() => cluster.log(3).writtenOffset === 1);
  cluster.cut(2, 3);
  assert.equal(await written, 0);
  await cluster.until(() => cluster.replica(1).highWatermark === 1);
  cluster.kill(2);
  await cluster.until(() => cluster.partition().leader === 1);
}

/** No controller notices the end of the leader before it registers again. */
export async function restartOfAll({ cluster }: Actors): Promise<void> {
  checkAgreement(cluster);
  await cluster.create(orders, 3);
  cluster.cutPower(1, 2, 3);
  await cluster.start([1, 2, 3]);
}

export async function outdatedSurvivor({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  await cluster.stop(3);
  assert.equal(await client.write(2, 'first'), 0);
  cluster.kill(2);
  await cluster.start([3]);
  await cluster.until(() => cluster.isFenced(2) && !cluster.isFenced(3));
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
