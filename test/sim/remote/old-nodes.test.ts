// Machines that seemed lost boot again after a restore. They have the id and the addresses of the restored cluster.

import assert from 'node:assert/strict';
import { frequentSnapshots } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import { confirmation, peersOf, restore, restoring, served, takePoint } from './restore-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';
import { exportFolder, type FolderBatch } from '../../../broker/offline/folder-export.ts';
import { shownValues } from '../../support/wire/responses.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { TransactionControl } from '../fold/transaction-control.ts';

/** Only the old disks have `old`. The restarts give the old quorum a higher epoch than a new one has. */
async function loseCluster(fixture: TieredFixture): Promise<void> {
  const { cluster, client } = fixture;
  await cluster.create(orders, [3, 1, 2], { 'min.insync.replicas': '1' });
  await client.write(3, 'saved');
  await takePoint(fixture);
  await client.write(3, 'old');
  for (let left = 2; left > 0; left--) {
    const { controller } = cluster;
    await cluster.stop(controller);
    await cluster.start([controller]);
  }
  await cluster.untilWhole();
  cluster.cutPower(1, 2, 3);
}

/** Each value with its outcome. */
async function exportedFrom({ cluster }: TieredFixture, id: number, isKept = false): Promise<string[]> {
  const values: string[] = [];
  const print = async ({ bytes, outcome }: FolderBatch): Promise<void> =>
    void values.push(`${shownValues({ records: bytes }).join()} ${outcome}`);
  const onKeptLeftOut = (): void => void values.push('kept records are left out');
  const order = { directory: '/data', topic: orders, fromOffset: 0, flushMode: 'durable', print };
  assert.deepEqual(await exportFolder(cluster.machine(id).ports, { ...order, isKept, onKeptLeftOut }), []);
  return values;
}

function assertToldOnce({ cluster }: TieredFixture, id: number): void {
  const advice = new RegExp(`^${id}: .*from before a restore.*caudal quorum export.*empty folder`);
  assert.equal(cluster.warnings.filter((line) => advice.test(line)).length, 1, cluster.warnings.join('\n'));
}

for (const snapshots of ['with', 'without'])
  scenario(
    `an old majority ${snapshots} snapshots and a restored node refuse each other`,
    async (fixture) => {
      const { cluster, client } = fixture;
      await loseCluster(fixture);
      cluster.erase(3);
      await restore(fixture, [3]);
      await client.write(3, 'new');
      await cluster.start([1, 2]);
      await fixture.sleep(15_000);
      assert.equal(await client.write(3, 'later'), 2);
      assert.deepEqual(await fixture.read(3), ['saved', 'new', 'later']);
      assert.deepEqual([...cluster.broker(3).metadata.image().brokers.keys()], [3]);
      for (const id of [1, 2]) assert.deepEqual(await cluster.values(id), ['saved', 'old']);
      assertToldOnce(fixture, cluster.broker(1).quorum!.leaderId!);

      await cluster.startWith(4, [peersOf(1, 2, 3)]);
      assert.equal(cluster.broker(4).quorum!.leaderId, 3, 'an empty node joins the restored cluster');
    },
    ({ cluster }) => void (snapshots === 'with' && cluster.settings.push(frequentSnapshots)),
  );

for (const ids of [
  [1, 2],
  [1, 2, 4],
])
  scenario(`an old node joins ${ids.length} restored nodes only with an empty folder`, async (fixture) => {
    const { cluster, client } = fixture;
    await loseCluster(fixture);
    cluster.erase(1, 2);
    // Machine 4 stands in for node 3, whose old disk stays as it is.
    const settingsOf = (id: number): string[] => [restoring, peersOf(...ids), `node.id=${Math.min(id, 3)}`];
    await Promise.all(ids.map((id) => cluster.startWith(id, settingsOf(id))));
    await fixture.sleep(5_000);
    cluster.kill(4);
    await fixture.sleep(10_000);
    await client.write(fixture.leader, 'new');
    const { raft } = cluster.broker(1).quorum!.node;
    const { epoch } = raft;
    void cluster.start([3]);
    await fixture.sleep(15_000);
    assert.equal(cluster.brokers.has(3), false);
    assert.equal(raft.epoch, epoch, 'the old node causes no election');
    assertToldOnce(fixture, 3);
    assert.match(cluster.warnings.join('\n'), /^[12]: node 3 is from before a restore, and is refused/m);
    assert.match(cluster.startProblems.get(3)!()!, /from before a restore/);
    cluster.kill(3);
    assert.deepEqual(await exportedFrom(fixture, 3), ['saved committed', 'old committed']);

    cluster.erase(3);
    await cluster.start([3]);
    await cluster.untilWhole();
    assert.deepEqual(await served(fixture), ['saved', 'new']);
  });

scenario(
  'a follower that has run through a restore is refused by the single broker at the address of its leader',
  async (fixture) => {
    const { cluster, client } = fixture;
    await cluster.create(orders, [3, 2], { 'min.insync.replicas': '1' });
    await client.write(3, 'saved');
    await takePoint(fixture);
    await client.write(3, 'old');
    cluster.erase(1, 3);
    await startBroker(cluster.machine(3), { settings: ['node.id=3', restoring, confirmation(fixture)] });
    await fixture.sleep(5_000);
    assertToldOnce(fixture, 2);
    assert.deepEqual(await cluster.values(2), ['saved', 'old']);
  },
);

scenario(
  'the export of a folder after a power cut tells the outcome of each transaction',
  async (fixture) => {
    const topic = await FoldingTopic.create(fixture, [[1, 2]]);
    for (const value of ['a', 'b', 'c']) {
      const control = await TransactionControl.init(fixture.admin.client, value, 'new');
      await topic.send({ partition: 0, value, sender: control.sender });
      if (value !== 'b') await control.end(value === 'c');
    }
    await fixture.sleep(100);
    fixture.cluster.cutPower(2);
    assert.deepEqual(await exportedFrom(fixture, 2), ['a aborted', 'b undecided', 'c committed']);
  },
);

scenario('the export of a folder tells of its kept records, and prints them on request', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.create(orders, [1, 2], {
    'min.insync.replicas': '1',
    'unclean.leader.election.enable': 'true',
  });
  await client.write(1, 'both');
  await cluster.stop(2);
  await client.write(1, 'lost');
  cluster.kill(1);
  await cluster.start([2]);
  await fixture.sleep(30_000);
  await client.write(2, 'new');
  await cluster.start([1]);
  await cluster.untilWhole();
  cluster.kill(1);
  assert.deepEqual(await exportedFrom(fixture, 1, true), ['lost committed']);
  assert.deepEqual(await exportedFrom(fixture, 1), [
    'kept records are left out',
    'both committed',
    'new committed',
  ]);
});
