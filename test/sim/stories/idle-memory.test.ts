/** A broker keeps memory in its caches and pools only while a load needs it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storageLimits } from '../../../broker/limits.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

test('the tail cache and the pool are empty some time after a load, and the records are still readable', async () => {
  const world = new SimWorld(1);
  const server = world.machine('10.0.0.1');
  const values = Array.from({ length: 20 }, (_, at) => String(at).padEnd(100_000, '.'));
  await world.run(async () => {
    const { pool, store } = (await startBroker(server)).storage;
    const client = new SimClient(world.machine('10.0.0.2'), server);
    for (const value of values) await client.produce('large', [value]);
    assert.ok(store.context.tail.bytes >= 2e6 && pool.usedBytes >= 2e6);

    await world.sleep(3 * storageLimits.unusedMemoryMs + 1_000);
    assert.deepEqual([store.context.tail.bytes, pool.usedBytes, pool.freeBytes], [0, 0, 0]);
    assert.deepEqual(await client.read('large'), values);
  });
});

test('the tail cache stays small until a consumer needs older records', async () => {
  const world = new SimWorld(1);
  const server = world.machine('10.0.0.1');
  const { tailSmallBytesMax } = storageLimits;
  const values = Array.from({ length: 16 }, (_, at) => String(at).padEnd(tailSmallBytesMax / 8, '.'));
  await world.run(async () => {
    const { tail } = (await startBroker(server)).storage.store.context;
    const client = new SimClient(world.machine('10.0.0.2'), server);
    for (const value of values) await client.produce('large', [value]);
    assert.ok(tail.bytes <= tailSmallBytesMax, `${tail.bytes} bytes`);

    assert.deepEqual(await client.read('large'), values);
    for (const value of values) await client.produce('large', [value]);
    assert.ok(tail.bytes > tailSmallBytesMax, `${tail.bytes} bytes`);
  });
});
