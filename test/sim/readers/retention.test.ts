/** A group is warned before its unread records expire, learns which it has lost, and can hold them back. */
import assert from 'node:assert/strict';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { offsetsTopic, ReadingGroup } from './reading-group.ts';

const frequentPasses = 'log.retention.check.interval.ms=1000';
const scenario = scenarioWith(frequentPasses);
const withOneCoordinator = scenarioWith(frequentPasses, 'offsets.topic.replication.factor=1');
/** A segment has five records. */
const aMinute = { 'retention.ms': '60000', 'segment.ms': '4500' };
const kept = { ...aMinute, 'caudal.retention.keep.for': readers };

const starts = ({ cluster }: Actors): readonly number[] => [1, 2].map((id) => cluster.log(id).logStartOffset);
const warnings = ({ cluster }: Actors): readonly string[] =>
  Array.from(cluster.broker(1).protection.decisions.warnings(), ({ group, reason }) => `${group} ${reason}`);

scenario('a group at half the speed of the producer is told when it will lose records', async (actors) => {
  const group = await ReadingGroup.start(actors, aMinute);
  let position = 0;
  const goOn = async (seconds: number): Promise<void> => {
    for (let left = seconds; left > 0; left -= 2) {
      await group.write(2);
      await group.commit(++position);
    }
  };
  await goOn(4);
  assert.equal((await group.retention()).expiresInSeconds, Infinity);
  await goOn(56);
  const { expiresInSeconds } = await group.retention();
  assert.ok(expiresInSeconds > 50 && expiresInSeconds < 70, `${expiresInSeconds} s instead of 60`);
  await goOn(50);
  assert.deepEqual(await group.lost(), [0]);
  await goOn(30);
  assert.ok((await group.retention()).lostRecords > 0);
});

scenario(
  'a group that keeps its distance with few commits has no forecast, until it stops',
  async (actors) => {
    const group = await ReadingGroup.start(actors, { 'retention.ms': '1200000' });
    const forecasts = new Set<number>();
    await group.write(70);
    for (let position = 40; position <= 160; position += 40) {
      await group.commit(position);
      for (let seconds = 0; seconds < 40; seconds += 5) {
        forecasts.add((await group.retention()).expiresInSeconds);
        await group.write(5);
      }
    }
    assert.deepEqual([...forecasts], [Infinity]);
    await actors.cluster.world.sleep(300_000);
    const { expiresInSeconds } = await group.retention();
    assert.ok(expiresInSeconds > 820 && expiresInSeconds < 900, `${expiresInSeconds} s instead of 830`);
  },
);

scenario(
  'a loss is kept when the consumer jumps over it at once and its coordinator dies',
  async (actors) => {
    const { cluster } = actors;
    const group = await ReadingGroup.start(actors, aMinute);
    const began = cluster.machine(1).clock.wall();
    await group.write(10);
    await group.commit(3);
    await cluster.until(() => starts(actors).includes(10));
    await group.commit(10);
    cluster.cutPower(3);
    assert.deepEqual(await group.lost(), [7, [3, 10]]);
    const { firstTimestamp, lastTimestamp } = (await group.retention()).losses[0]!;
    assert.deepEqual(
      [firstTimestamp, lastTimestamp].map((time) => Math.floor((time - began) / 1000)),
      [0, 9],
    );
    assert.deepEqual(await group.offsets(), [10]);
    assert.deepEqual(
      [1, 2].map((id) => cluster.log(id).size),
      [0, 0],
    );
  },
);

scenario('a late commit of records that were fetched in time makes the loss smaller', async (actors) => {
  const group = await ReadingGroup.start(actors, aMinute);
  await group.write(5);
  await actors.cluster.world.sleep(65_000);
  assert.deepEqual(await group.lost(), [5, [0, 5]]);
  await group.commit(3);
  await actors.cluster.world.sleep(3_000);
  assert.deepEqual(await group.lost(), [2, [3, 5]]);
});

scenario('the marker after the last record is neither in danger, nor held, nor lost', async (actors) => {
  const { cluster } = actors;
  const group = await ReadingGroup.start(actors, kept);
  const producer = simProducer(actors.admin.client, 'payments');
  const identity = await producer.init();
  await producer.produce(identity, { topic: orders, value: 'a' });
  await producer.end(identity, true);
  await group.commit(1);
  await cluster.world.sleep(30_000);
  assert.equal((await group.retention()).expiresInSeconds, Infinity);
  await cluster.world.sleep(40_000);
  assert.deepEqual(starts(actors), [2, 2]);
  assert.deepEqual(await group.lost(), [0]);
});

scenario('a commit below the start of the log is no loss', async (actors) => {
  const group = await ReadingGroup.start(actors, aMinute);
  await group.write(3);
  await group.commit(3);
  await actors.cluster.until(() => starts(actors).includes(3));
  await group.commit(0);
  await actors.cluster.world.sleep(3_000);
  assert.deepEqual(await group.lost(), [0]);
});

withOneCoordinator(
  'a nearly full disk does not wait for the coordinator, which learns the loss when it returns',
  async (actors) => {
    const { cluster } = actors;
    const group = await ReadingGroup.start(actors, aMinute, [3]);
    await group.write(3);
    cluster.kill(3);
    const { disk } = cluster.machine(1);
    disk.capacityBytes = Math.ceil(disk.usedBytes * 1.05);
    await cluster.until(() => starts(actors).includes(3));
    await cluster.start([3]);
    await cluster.world.sleep(2_000);
    assert.deepEqual(await group.lost(), [3, [0, 3]]);
  },
);

scenarioWith(
  frequentPasses,
  'offsets.topic.replication.factor=1',
  'offsets.topic.num.partitions=3',
)('records that wait for the coordinator of other groups do not count as lost', async (actors) => {
  const { cluster, admin } = actors;
  const group = await ReadingGroup.start(actors, aMinute, [3]);
  const own = cluster.broker(1).groups.partitionOf(readers)!;
  await admin.beginMove([1], offsetsTopic, own);
  await admin.beginMove([3], offsetsTopic, (own + 1) % 3);
  await group.write(5);
  cluster.kill(3);
  await cluster.world.sleep(70_000);
  assert.deepEqual(starts(actors), [0, 0]);
  assert.deepEqual(await group.lost(), [0]);
});

withOneCoordinator('no replica deletes records while the coordinator is away', async (actors) => {
  const { cluster } = actors;
  const group = await ReadingGroup.start(actors, aMinute, [3]);
  await group.write(3);
  cluster.kill(3);
  await cluster.world.sleep(70_000);
  assert.deepEqual(starts(actors), [0, 0]);
  await cluster.start([3]);
  await cluster.until(() => starts(actors).includes(3));
  assert.deepEqual(await group.lost(), [3, [0, 3]]);
});

scenario('a named group loses nothing over a failover, until the limit in time', async (actors) => {
  const { cluster } = actors;
  const group = await ReadingGroup.start(actors, { ...kept, 'caudal.retention.keep.ms': '120000' });
  await group.write(15);
  await group.commit(7);
  await cluster.world.sleep(70_000);
  assert.deepEqual(starts(actors), [5, 5]);
  cluster.kill(1);
  await cluster.world.sleep(20_000);
  assert.equal(cluster.log(2).logStartOffset, 5);
  const { expiresInSeconds, lostRecords } = await group.retention();
  assert.ok(
    lostRecords === 0 && expiresInSeconds > 15 && expiresInSeconds < 30,
    `${expiresInSeconds} s instead of 22`,
  );
  await cluster.world.sleep(40_000);
  assert.deepEqual(await group.lost(), [8, [7, 15]]);
});

scenario('a named group holds no more than the limit in bytes', async (actors) => {
  const limits = { 'retention.bytes': '10000', 'caudal.retention.keep.bytes': '20000' };
  const group = await ReadingGroup.start(actors, { ...kept, ...limits });
  await group.write(20, 'x'.repeat(1_000));
  assert.deepEqual(starts(actors), [0, 0]);
  await group.write(10, 'x'.repeat(1_000));
  await actors.cluster.world.sleep(5_000);
  assert.deepEqual(await group.lost(), [10, [0, 10]]);
});

scenario(
  'a mistyped name holds everything with a warning, until the disk of a follower is nearly full',
  async (actors) => {
    const { cluster } = actors;
    const group = await ReadingGroup.start(actors, { ...kept, 'caudal.retention.keep.for': 'raeders' });
    await group.write(3);
    assert.deepEqual(warnings(actors), ['raeders no-commits']);
    await cluster.world.sleep(70_000);
    assert.deepEqual(starts(actors), [0, 0]);
    const { disk } = cluster.machine(2);
    disk.capacityBytes = Math.ceil(disk.usedBytes * 1.05);
    await cluster.until(() => starts(actors).includes(3));
    assert.deepEqual(warnings(actors), ['raeders disk-full']);
  },
);

withOneCoordinator('a named group whose coordinator is away is reported', async (actors) => {
  const group = await ReadingGroup.start(actors, kept, [3]);
  await group.write(2);
  assert.deepEqual(warnings(actors), []);
  actors.cluster.kill(3);
  await actors.cluster.world.sleep(5_000);
  assert.deepEqual(warnings(actors), ['readers coordinator-away']);
});

scenarioWith(
  frequentPasses,
  'offsets.retention.minutes=1',
  'offsets.retention.check.interval.ms=5000',
)('offsets and losses of a group expire only when the topic no longer names it', async (actors) => {
  const { cluster, admin } = actors;
  const group = await ReadingGroup.start(actors, { ...kept, 'caudal.retention.keep.ms': '0' });
  await group.write(2);
  await cluster.world.sleep(80_000);
  assert.deepEqual(await group.lost(), [2, [0, 2]]);
  await admin.set('topic', 'caudal.retention.keep.for', '');
  await cluster.world.sleep(15_000);
  assert.equal(cluster.broker(3).groups.machineOf(readers)!.groupCount, 0);
});
