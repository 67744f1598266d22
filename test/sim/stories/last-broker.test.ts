/** After a restart, a broker serves the committed records that it has, although too few replicas are in sync for new ones. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ClusterOfThree } from '../world/cluster-of-three.ts';

const topic = 'orders';

test('records can be read after a restart while another replica is missing', async () => {
  const three = new ClusterOfThree(1);
  const { world, client } = three;
  await world.run(async () => {
    await three.startAll();
    await three.create(topic, 1, { 'min.insync.replicas': '3' });
    await client.produce(topic, ['a', 'b']);
    const highWatermarkOf = (id: number): number =>
      three.broker(id).replicas.visibleTopicByName(topic)!.replicas[0]!.highWatermark;
    // Followers learn later that the records are committed. Any of them may lead after the restart.
    await three.until(() => [1, 2, 3].every((id) => highWatermarkOf(id) === 2));
    const { leader } = three.partition(topic);
    const missing = leader === 3 ? 2 : 3;
    three.kill(missing);
    three.brokers.delete(missing);
    for (const id of three.brokers.keys()) await three.broker(id).stop();
    await three.start([...three.brokers.keys()]);
    await three.until(() => three.partition(topic, leader).leader > 0);
    assert.equal(highWatermarkOf(three.partition(topic, leader).leader), 2);
  });
});
