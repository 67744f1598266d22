/**
 * The smallest simulation of a whole broker. Copy it as a starting point for a new scenario.
 *
 * Machines, clocks, disks and the network are simulated, and all randomness comes from the seed. So a simulated minute takes a
 * moment, and a failing seed always fails in the same way.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inCi } from '../../support/length.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

for (let seed = 1; seed <= inCi(8, 25); seed++)
  test(`acknowledged records survive a power cut (seed ${seed})`, async () => {
    const world = new SimWorld(seed);
    const server = world.machine('10.0.0.1');
    const laptop = world.machine('10.0.0.2');

    await world.run(async () => {
      await startBroker(server);
      const client = new SimClient(laptop, server);
      await client.produce('greetings', ['hello', 'world']);

      server.cutPower();
      await world.sleep(60_000);
      server.powerOn();
      await startBroker(server);

      assert.deepEqual(await client.read('greetings'), ['hello', 'world']);
    });
  });
