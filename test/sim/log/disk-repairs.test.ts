// What a broker repairs by itself after trouble with its disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogFields } from '../../../common/port/logger.ts';
import { withLog } from '../access/logged-machine.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

test('the reserve of the metadata log returns after a start on a full disk, once there is space', async () => {
  const world = new SimWorld(1);
  const server = world.machine('10.0.0.1');
  const path = '/data/__cluster_metadata-0/reserve';
  await world.run(async () => {
    await startBroker(server);
    await new SimClient(world.machine('10.0.0.2'), server).produce('t', ['hello']);
    for (let round = 0; round < 2; round++) {
      server.kill();
      server.disk.capacityBytes = server.disk.usedBytes;
      await startBroker(server);
      await world.sleep(70_000);
      assert.ok(!server.disk.exists(path), 'the full disk needs the space');
      server.disk.capacityBytes = Infinity;
      await world.sleep(70_000);
      assert.ok(server.disk.exists(path), 'the reserve is back');
    }
  });
});

for (const state of ['damaged', 'missing'])
  test(`the rebuild of a ${state} index logs ${state === 'damaged' ? 'one' : 'no'} warning`, async () => {
    const world = new SimWorld(1);
    const server = world.machine('10.0.0.1');
    const lines: LogFields[] = [];
    await world.run(async () => {
      const { storage } = await startBroker(withLog(server, lines));
      const client = new SimClient(world.machine('10.0.0.2'), server);
      for (let batch = 0; batch < 5; batch++) await client.produce('t', ['x'.repeat(5000)]);
      const { log } = [...storage.store.partitions()].find((stored) => stored.log.topic === 't')!;
      const segment = log.active;
      log.roll();
      log.context.files.indexPages.clear();
      if (state === 'missing') segment.indexes.removeFiles();
      else server.disk.open(segment.path('.index'), 'write').writeSync([new Uint8Array(8).fill(127)], 8);
      lines.length = 0;
      const entries = await Promise.all([2, 3].map((offset) => segment.indexes.entryAt(offset)));
      assert.deepEqual(
        entries.map((entry) => entry?.offset),
        [2, 3],
      );
      const warning = { level: 'warn', message: 'a damaged index is rebuilt', segment: segment.logPath };
      assert.deepEqual(lines, state === 'damaged' ? [warning] : []);
    });
  });
