// Tests the order of a stop when one of its steps fails.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '../test/sim/world/sim-broker.ts';
import { SimWorld } from '../test/sim/world/sim-world.ts';

test('a stop closes the partition logs and releases the folder, even if the metadata log fails to close', async () => {
  const world = new SimWorld(1);
  const machine = world.machine('10.0.0.1');
  await world.run(async () => {
    const broker = await startBroker(machine);
    broker.cluster.close = () => Promise.reject(new Error('EIO'));
    await broker.stop();
    const next = await startBroker(machine);
    assert.ok(next.storage.wasClean);
    await next.stop();
  });
});
