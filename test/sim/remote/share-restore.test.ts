/** A restore can bring back a share group that is beyond the end of its log. The group still gets all new records. */
import assert from 'node:assert/strict';
import { resetShareOffsets } from '../../../client/share/share-offsets.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimShareSession, verdicts } from '../world/sim-share-session.ts';
import { loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';

const groupId = 'workers';

/** A new member fetches and accepts all ready records. Resolves to their offsets. */
async function work({ cluster, leader }: TieredFixture): Promise<number[]> {
  const topicId = cluster.broker(leader).metadata.image().topics.visibleByName.get(orders)!.id;
  const { ports } = cluster.world.machine('10.0.0.22');
  const membership = { groupId, memberId: 'worker', partitions: [{ topicId, partition: 0 }] };
  const member = await SimShareSession.connect(ports, cluster.machine(leader).address, membership);
  const { records } = await member.fetch({ maxWaitMs: 3_000 });
  assert.equal(await member.close(verdicts(records, 'accept')), 'NONE');
  return records.map(({ offset }) => offset);
}

async function startGroup(fixture: TieredFixture, offset: number): Promise<void> {
  const starts = [{ topic: orders, partition: 0, offset }];
  assert.deepEqual(await resetShareOffsets(fixture.admin.client, groupId, starts), []);
}

async function restoreAndWrite(fixture: TieredFixture, count: number): Promise<void> {
  loseAll(fixture);
  await restore(fixture);
  await fixture.sleep(5_000);
  await fixture.write(count);
}

const withOneShard = ({ cluster }: TieredFixture): void =>
  void cluster.settings.push('share.coordinator.state.topic.num.partitions=1');

scenario(
  'after a restore, a share group has the progress of the point, and gets the new records at lost offsets',
  async (fixture) => {
    await fixture.cluster.create(orders, [1, 2]);
    await startGroup(fixture, 0);
    await fixture.write(2);
    assert.deepEqual(await work(fixture), [0, 1]);
    await fixture.write(1);
    await takePoint(fixture);
    await fixture.write(2);
    assert.deepEqual(await work(fixture), [2, 3, 4]);
    await restoreAndWrite(fixture, 3);
    assert.deepEqual(await work(fixture), [2, 3, 4, 5]);
  },
  withOneShard,
);

scenario(
  'a share group that the point has beyond the end of the log continues at that end',
  async (fixture) => {
    await fixture.cluster.create(orders, [1, 2]);
    await fixture.write(2);
    await startGroup(fixture, 4);
    await takePoint(fixture);
    await restoreAndWrite(fixture, 3);
    assert.deepEqual(await work(fixture), [2, 3, 4]);
  },
  withOneShard,
);
