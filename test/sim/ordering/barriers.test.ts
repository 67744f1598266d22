/** The order barrier of `caudal.ordering=strict` holds records back, and releases them. ordering.test.ts adds traffic and faults. */
import assert from 'node:assert/strict';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { grownWithBacklog, readNew, staleProducer } from './backlog.ts';
import { barrierOf, grow, strict } from './count-changes.ts';

scenario('records also wait for those that a stale producer writes after the change', staleProducer);

scenario('a barrier gives up at its timeout, and names the group', async (actors) => {
  const { cluster } = actors;
  await grownWithBacklog(actors);
  await cluster.world.sleep(35_000);
  assert.deepEqual(await readNew(actors), []);
  await cluster.until(() => barrierOf(cluster)?.state === 'given-up');
  assert.equal(barrierOf(cluster)?.reason, 'group readers has not committed offset 2 of partition 0');
  assert.deepEqual(await readNew(actors), ['new']);
  assert.match(cluster.warnings.join('\n'), /order barrier was given up/);
});

scenario('a commit releases the records, and a group without own commits holds none', async (actors) => {
  const group = await grownWithBacklog(actors);
  await commitOffsets(actors.admin.client, 'idle', [{ topic: orders, partition: 0, offset: 0 }]);
  assert.deepEqual(await readNew(actors), []);
  await group.commit(2);
  assert.deepEqual(await readNew(actors), ['new']);
});

scenario(
  'changes that would break the order are refused, until bestEffort ends the barrier',
  async (actors) => {
    await grownWithBacklog(actors);
    await assert.rejects(grow(actors, 3), /only grow to a multiple, such as 4/);
    await assert.rejects(grow(actors, 4), /from 1 to 2 partitions has not ended/);
    await actors.admin.set('topic', 'caudal.ordering', 'bestEffort');
    assert.deepEqual(await readNew(actors), ['new']);
    assert.equal(barrierOf(actors.cluster)?.reason, 'strict ordering was switched off');
    await grow(actors, 3);
  },
);

scenario('markers and aborted records at the end of a closed partition hold nothing back', async (actors) => {
  const { cluster, admin } = actors;
  await cluster.create(orders, 2, strict);
  const producer = simProducer(admin.client, 'payments');
  let identity = await producer.init();
  for (const isCommitted of [true, false]) {
    await producer.produce(identity, { topic: orders, partition: 1, value: 'old' });
    identity = await producer.end(identity, isCommitted);
  }
  await commitOffsets(admin.client, 'readers', [{ topic: orders, partition: 1, offset: 1 }]);
  await foldPartitions(admin.client, { name: orders, count: 1 });
  await cluster.until(() => (barrierOf(cluster)?.state ?? 'holding') !== 'holding');
  assert.equal(barrierOf(cluster)?.state, 'kept');
});
