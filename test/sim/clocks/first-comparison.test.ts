/** A clock that is behind dates nothing too early before its first comparison, also if its folder agrees with it. */
import assert from 'node:assert/strict';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { readers } from '../scenario/scenario-client.ts';
import { scenarioWith } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';

const monthMs = 30 * 86_400_000;
const story = scenarioWith(
  'log.retention.check.interval.ms=200',
  'offsets.topic.replication.factor=1',
  'auto.replica.rebalance.enable=false',
);

async function stopBehind(cluster: ScriptedCluster): Promise<void> {
  cluster.machine(2).clock.skewMs = -monthMs;
  await cluster.stop(2);
}

/** Broker 2 hears no verdict until the returned function is called, as if the answers were lost. */
async function startUncompared(cluster: ScriptedCluster): Promise<() => Promise<void>> {
  let isDeaf = true;
  const broker = await startBroker(cluster.machine(2), {
    settings: [...memberSettings(2), ...cluster.settings],
    onOpened: ({ clock }) => {
      const accept = clock.accept.bind(clock);
      clock.accept = (...answer) => (isDeaf ? undefined : accept(...answer));
    },
  });
  cluster.brokers.set(2, broker);
  await cluster.world.sleep(2_000);
  return () => {
    isDeaf = false;
    return cluster.world.sleep(3_000);
  };
}

function assertDatedToday(cluster: ScriptedCluster): void {
  const { active, logStartOffset } = cluster.log(2);
  assert.equal(logStartOffset, 0);
  const { modifiedMs } = cluster.machine(2).disk.stat(active.logPath);
  for (const timeMs of [modifiedMs, active.lastWriteTime])
    assert.ok(Math.abs(timeMs - cluster.machine(1).clock.wall()) < 60_000);
}

story('a leader takes records and offsets only after a comparison', async ({ cluster, client, admin }) => {
  await cluster.create(orders, [2], { 'message.timestamp.type': 'LogAppendTime' });
  await commitOffsets(admin.client, readers, [{ topic: orders, partition: 0, offset: 0 }]);
  await admin.move([2], '__consumer_offsets');
  await stopBehind(cluster);
  const compare = await startUncompared(cluster);
  assert.equal(await client.write(2, 'early'), 'NOT_ENOUGH_REPLICAS');
  const commit = commitOffsets(admin.client, readers, [{ topic: orders, partition: 0, offset: 1 }]);
  await cluster.world.sleep(2_000);
  assert.equal(await client.committed(2), 0);
  await compare();
  assert.deepEqual(await commit, []);
  assert.equal(await client.write(2, 'value'), 0);
  await cluster.world.sleep(3_000);
  assertDatedToday(cluster);
});

story('the first comparison corrects the date of copied records', async ({ cluster, client }) => {
  await cluster.create(orders, [1, 2]);
  await stopBehind(cluster);
  assert.equal(await client.write(1, 'value', { timestamp: -1 }), 0);
  const compare = await startUncompared(cluster);
  assert.equal(cluster.log(2).writtenOffset, 1);
  await compare();
  assertDatedToday(cluster);
});

story(
  'a start that ends before its comparison leaves the date to the next one',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2]);
    await stopBehind(cluster);
    assert.equal(await client.write(1, 'value', { timestamp: -1 }), 0);
    await startUncompared(cluster);
    assert.equal(cluster.log(2).writtenOffset, 1);
    await cluster.stop(2);
    cluster.machine(2).clock.skewMs = 0;
    await cluster.start([2]);
    await cluster.world.sleep(3_000);
    assertDatedToday(cluster);
  },
);
