/** A restore can bring back a share group that is beyond the end of its log. The group still gets all new records. */
import assert from 'node:assert/strict';
import { resetShareOffsets } from '../../../client/share/share-offsets.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimShareSession, verdicts } from '../world/sim-share-session.ts';
import { loseAll, restore, takePoint } from './restore-stage.ts';
import { scenario, type TieredStage } from './tiered-stage.ts';

const groupId = 'workers';

/** A new member fetches and accepts all ready records. Resolves to their offsets. */
async function work({ cluster, leader }: TieredStage): Promise<number[]> {
  const topicId = cluster.broker(leader).metadata.image().topics.visibleByName.get(orders)!.id;
  const { ports } = cluster.world.machine('10.0.0.22');
  const membership = { groupId, memberId: 'worker', partitions: [{ topicId, partition: 0 }] };
  const member = await SimShareSession.connect(ports, cluster.machine(leader).address, membership);
  const { records } = await member.fetch({ maxWaitMs: 3_000 });
  assert.equal(await member.close(verdicts(records, 'accept')), 'NONE');
  return records.map(({ offset }) => offset);
}

async function startGroup(stage: TieredStage, offset: number): Promise<void> {
  const starts = [{ topic: orders, partition: 0, offset }];
  assert.deepEqual(await resetShareOffsets(stage.admin.client, groupId, starts), []);
}

async function restoreAndWrite(stage: TieredStage, count: number): Promise<void> {
  loseAll(stage);
  await restore(stage);
  await stage.sleep(5_000);
  await stage.write(count);
}

const withOneShard = ({ cluster }: TieredStage): void =>
  void cluster.settings.push('share.coordinator.state.topic.num.partitions=1');

scenario(
  'after a restore, a share group has the progress of the point, and gets the new records at lost offsets',
  async (stage) => {
    await stage.cluster.create(orders, [1, 2]);
    await startGroup(stage, 0);
    await stage.write(2);
    assert.deepEqual(await work(stage), [0, 1]);
    await stage.write(1);
    await takePoint(stage);
    await stage.write(2);
    assert.deepEqual(await work(stage), [2, 3, 4]);
    await restoreAndWrite(stage, 3);
    assert.deepEqual(await work(stage), [2, 3, 4, 5]);
  },
  withOneShard,
);

scenario(
  'a share group that the point has beyond the end of the log continues at that end',
  async (stage) => {
    await stage.cluster.create(orders, [1, 2]);
    await stage.write(2);
    await startGroup(stage, 4);
    await takePoint(stage);
    await restoreAndWrite(stage, 3);
    assert.deepEqual(await work(stage), [2, 3, 4]);
  },
  withOneShard,
);
