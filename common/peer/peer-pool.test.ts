/** The close of a pool does not wait for the network, so a silent peer cannot delay the stop of a broker. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimWorld } from '../../test/sim/world/sim-world.ts';
import { PeerError } from './peer-connection.ts';
import { PeerPool } from './peer-pool.ts';

test('the close rejects the calls that wait for a connection at once', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    world.machine('10.0.0.2').cutPower();
    const { ports } = world.machine('10.0.0.1');
    const pool = new PeerPool({ ports, clientId: 'test', connectTimeoutMs: 10_000 });
    const calls = [1, 2].map(() => pool.reach({ host: '10.0.0.2', port: 9092 }));
    await world.sleep(100);
    pool.close();
    await Promise.all(calls.map((call) => assert.rejects(call, PeerError)));
    assert.equal(world.timers.nowMs, 100);
  });
});
