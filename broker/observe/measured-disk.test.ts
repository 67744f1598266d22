// The metrics of a simulated disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { MetricRegistry } from '../../common/base/metrics.ts';
import { SimWorld } from '../../test/sim/world/sim-world.ts';
import { MeasuredDisk } from './measured-disk.ts';

test('a gauge shows the age of a sync until it ends', async (context) => {
  const world = new SimWorld(1);
  const { disk, clock, device } = world.machine('10.0.0.1');
  const registry = new MetricRegistry(100);
  const observe = context.mock.method(registry, 'observe');
  const file = new MeasuredDisk(disk, clock, registry).open('/file', 'create');
  const [{ name }, samples] = observe.mock.calls[0]!.arguments;
  assert.equal(name, 'caudal_disk_pending_seconds');
  await world.run(async () => {
    device.stall();
    const syncing = file.sync();
    await world.sleep(7_000);
    assert.deepEqual(samples(), [[[], 7]]);
    device.cure();
    await syncing;
    assert.deepEqual(samples(), [[[], 0]]);
  });
});
