/** A replica that cannot be opened is copied again from the others, without an administrator. Meanwhile, another broker leads. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { BrokerId } from '../../../common/base/brand.ts';
import { segmentName } from '../../../broker/log/segment/segment.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

const topic = 'orders';

/** Damages the data of the leader, and checks that the replica is whole and in sync again. */
async function afterDamage(damage: (three: ClusterOfThree, leader: number) => Promise<void>): Promise<void> {
  const three = new ClusterOfThree(1);
  const { world, client } = three;
  await world.run(async () => {
    await three.startAll();
    await three.create(topic, 1, { 'min.insync.replicas': '2' });
    await client.produce(topic, ['a', 'b']);
    const { leader } = three.partition(topic);
    await damage(three, leader);
    const other = leader === 1 ? 2 : 1;
    await three.until(() => three.partition(topic, other).leader !== leader);
    await client.produce(topic, ['c']);
    await three.until(() => three.isInSync(topic));
    const { storage, replicas } = three.broker(leader);
    const { log } = replicas.visibleTopicByName(topic)!.replicas[0]!.stored;
    assert.deepEqual([log.logStartOffset, log.logEndOffset, log.quarantined.size], [0, 3, 0]);
    assert.equal(storage.damaged.size, 0);
  });
}

test('a broker starts without the records of a partition that it led', () =>
  afterDamage(async (three, leader) => {
    const { disk } = three.machines[leader - 1]!;
    await three.broker(leader).stop();
    for (const lost of [`/data/${topic}-0`, '/data/wal']) disk.removeDirectory(lost);
    await three.start([leader]);
  }));

// Until then, the controller accepts a late proposal of the leader that adds the previous process to the ISR.
test('a broker replaces a replica that is damaged at its start only after it has registered', async () => {
  const three = new ClusterOfThree(1);
  const { world, client, machines } = three;
  await world.run(async () => {
    await three.startAll();
    const controller = three.broker(1).quorum!.leaderId!;
    const [leader, follower] = [1, 2, 3].filter((id) => id !== controller) as [number, number];
    await three.create(topic, [leader, follower], { 'min.insync.replicas': '1' });
    await client.produce(topic, ['a', 'b']);
    const brokerEpoch = (): number =>
      three
        .broker(controller)
        .metadata.image()
        .brokers.get(follower as BrokerId)!.epoch;
    const formerEpoch = brokerEpoch();
    await three.broker(follower).stop();
    const { disk } = machines[follower - 1]!;
    disk.remove(`/data/${topic}-0/${segmentName(0)}.log`);
    const epochs: number[] = [];
    const rename = disk.rename.bind(disk);
    disk.rename = (from, to) => {
      if (to.endsWith('-stray')) epochs.push(brokerEpoch());
      rename(from, to);
    };
    await three.start([follower]);
    await three.until(() => three.isInSync(topic));
    assert.notEqual(brokerEpoch(), formerEpoch);
    assert.deepEqual(epochs, [brokerEpoch()]);
  });
});

test('a replica of the ELR takes over from the last one in sync, if that one cannot open its log', async () => {
  const three = new ClusterOfThree(1);
  const { world, client, machines } = three;
  await world.run(async () => {
    await three.startAll();
    await three.create(topic, [1, 2], { 'min.insync.replicas': '2' });
    await client.produce(topic, ['a', 'b']);
    await three.broker(2).stop();
    await three.until(() => three.partition(topic).isr.length === 1);
    await three.broker(1).stop();
    for (const lost of [`/data/${topic}-0`, '/data/wal']) machines[0]!.disk.removeDirectory(lost);
    await three.start([1]);
    await three.until(() => three.partition(topic).leader === 1);
    assert.deepEqual(three.partition(topic).eligibleLeaderReplicas, [2]);
    await three.start([2]);
    await three.until(() => three.isInSync(topic));
    assert.deepEqual(await client.read(topic), ['a', 'b']);
    assert.equal(three.broker(1).storage.damaged.size, 0);
  });
});
