/** An election with loss chooses the replica with the most records, also if they are only in the bucket. */
import assert from 'node:assert/strict';
import { electionResults } from '../../../cli/topic/elect-leader.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** Broker 2 has left the ISR with all six records, none of them on its disk. Broker 1, the last leader, has lost its disk. */
async function loseLeader(
  fixture: TieredFixture,
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, [1, 2], { ...tiered, 'min.insync.replicas': '1', ...configs });
  await fixture.writeObjects(3, 1, 2);
  cluster.cutPower(2);
  await cluster.until(() => cluster.partition().isr.length === 1);
  cluster.erase(1);
}

scenario('elect-leader ranks replicas by leader epoch and end offset, and shows both', async (fixture) => {
  const { cluster, admin } = fixture;
  await loseLeader(fixture);
  await cluster.start([1, 2]);
  await fixture.sleep(1_000);
  await cluster.until(() =>
    [1, 2].every((id) => cluster.broker(id).tiered!.bucket.link.ownership.isConfirmed),
  );
  const [plan] = (await electionResults(admin.client, orders, { acceptLoss: false })).outcomes;
  assert.match(plan!.text, /^orders-0: broker 2 would lead/);
  assert.match(plan!.text, /Broker 2 has leader epoch 0 and end offset 6\.\n +Broker 1 has an empty log\./);
  const [elected] = (await electionResults(admin.client, orders, { acceptLoss: true })).outcomes;
  assert.equal(elected!.text, 'orders-0: broker 2 leads. All former records from offset 6 on are lost.');
  await cluster.untilWhole();
  await fixture.assertWhole(2);
});

scenario(
  'the plan for an empty replica counts the records that it would take over from the bucket',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [2], tiered);
    await fixture.writeObjects(2, 2);
    cluster.erase(2);
    await cluster.start([2]);
    await fixture.sleep(3_000);
    const [plan] = (await electionResults(admin.client, orders, { acceptLoss: false })).outcomes;
    assert.match(
      plan!.text,
      /with the offsets 0 to 3 from the bucket\. All records from offset 4 on would be lost/,
    );
    const [elected] = (await electionResults(admin.client, orders, { acceptLoss: true })).outcomes;
    assert.equal(elected!.text, 'orders-0: broker 2 leads. All former records from offset 4 on are lost.');
    await fixture.assertWhole(2);
  },
);

scenario(
  'the plan warns of open transactions, and its refusal names a bucket that is down',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await cluster.create(orders, [2], tiered);
    await fixture.writeObjects(2, 2);
    await admin.client.retry(() =>
      commitOffsets(admin.client, 'billing', [{ topic: orders, partition: 0, offset: 5 }]),
    );
    cluster.erase(2);
    await cluster.start([2]);
    await fixture.sleep(20_000);
    const [plan] = (await electionResults(admin.client, orders, { acceptLoss: false })).outcomes;
    assert.match(
      plan!.text,
      /Group billing .* at offset 4\.\n +If a transaction is open at offset 4, groups go back further/,
    );
    bucket.refusal = 'unavailable';
    const order = { acceptLoss: true, partition: 0, lossFrom: 4 };
    const { failures } = await electionResults(admin.client, orders, order);
    assert.match(failures[0]!.error.message, /would begin at offset 0, before offset 4; repair the bucket/);
  },
);
