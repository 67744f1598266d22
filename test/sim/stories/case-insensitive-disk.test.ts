// The default file system of macOS ignores case. There, the topics `orders` and `Orders` would have the same folders, and the first
// write to the second would take the records of the first out of service.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

function withOrders(ignoresCase: boolean, work: (client: SimClient) => Promise<void>): Promise<void> {
  const world = new SimWorld(1);
  const server = world.machine('10.0.0.1');
  const { disk } = server.ports;
  const exists = disk.exists.bind(disk);
  // All existing names of this test are in lower case, or are asked for as they are.
  if (ignoresCase) disk.exists = (path) => exists(path) || exists(path.toLowerCase());
  return world.run(async () => {
    const broker = await startBroker(server);
    const client = new SimClient(world.machine('10.0.0.9'), server);
    await client.produce('orders', ['first']);
    await work(client);
    assert.deepEqual(await client.read('orders'), ['first']);
    await broker.stop();
  });
}

test('on a disk that ignores case, a topic that differs from another only in case is refused', () =>
  withOrders(true, async (client) => {
    await assert.rejects(client.produce('Orders', ['second']), /INVALID_TOPIC_EXCEPTION/);
    await client.produce('Payments', ['third']);
  }));

test('on other disks, both topics have their own records', () =>
  withOrders(false, async (client) => {
    await client.produce('Orders', ['second']);
    assert.deepEqual(await client.read('Orders'), ['second']);
  }));
