// The measurements of a simulated disk that is slow, stalled or only busy.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Tasks } from '../../../common/flow/tasks.ts';
import { SimWorld } from '../../../test/sim/world/sim-world.ts';
import { DiskProbe } from './disk-probe.ts';
import { DiskWatch } from './disk-watch.ts';
import { WatchedDisk } from './watched-disk.ts';

class WatchedMachine {
  readonly world = new SimWorld(1);
  readonly machine = this.world.machine('10.0.0.1');
  readonly watch = new DiskWatch(this.machine.clock, new Tasks(this.machine.ports, 'watch'));
  readonly disk = new WatchedDisk(this.machine.disk, this.watch);

  readonly sync = (bytes = 1): Promise<void> => {
    const file = this.disk.open('/file', 'create');
    file.writeSync([new Uint8Array(bytes)], 0);
    const syncing = file.sync();
    file.close();
    return syncing;
  };
}

const story = (run: (watched: WatchedMachine) => Promise<void>) => (): Promise<void> => {
  const watched = new WatchedMachine();
  return watched.world.run(() => run(watched));
};

test(
  'the sync time follows a slow disk and its cure',
  story(async ({ machine, watch, sync }) => {
    for (const flushMs of [0, 300, 0]) {
      machine.device.flushMs = flushMs;
      for (let count = 0; count < 4; count++) await sync();
      assert.ok(Math.abs(watch.report().syncMs - flushMs) < 20);
    }
  }),
);

test(
  'a stall takes at most eight threads, and leaves no high sync time',
  story(async ({ world, machine, watch, sync }) => {
    await sync();
    machine.device.stall();
    const first = sync();
    await world.sleep(3_000);
    const others = Array.from({ length: 20 }, () => sync());
    assert.equal(Math.round(watch.pendingMs), 3_000);
    assert.equal(watch.pendingCalls, 8);
    await world.sleep(3_000);
    machine.device.cure();
    await Promise.all([first, ...others]);
    assert.equal(watch.pendingMs, 0);
    assert.ok(watch.report().syncMs < 20);
  }),
);

test(
  'a pause of the process does not count against its disk',
  story(async ({ world, machine, watch, sync }) => {
    const syncing = sync();
    machine.pause();
    await world.sleep(3_000);
    assert.ok(watch.pendingMs < 50);
    machine.resume();
    await syncing;
    assert.ok(watch.report().syncMs < 50);
  }),
);

test(
  'a small sync may wait behind a large one',
  story(async ({ machine, watch, sync }) => {
    machine.device.flushMs = 200;
    await Promise.all([sync(), sync(8 << 20)]);
    assert.equal(watch.report().syncMs, 0);
  }),
);

test(
  'a probe renews the evidence of an idle disk, which then needs no timer',
  story(async ({ world, machine, watch, disk }) => {
    disk.makeDirectory('/data');
    const probe = new DiskProbe(disk, watch, '/data');
    for (let count = 0; count < 2; count++) {
      await probe.run();
      assert.equal(watch.report().idleMs, 0);
      await world.sleep(500);
    }
    assert.equal(machine.pendingTimers, 0);
  }),
);

test(
  'records wait for a late durable write, although the journal is free',
  story(async ({ world, machine, disk }) => {
    const file = await disk.preallocate('/file', 4096);
    machine.disk.untilWritable = () => Promise.resolve();
    machine.device.stall();
    const writing = file.writeDurable(disk.allocateAligned(4096), 0);
    await disk.untilWritable();
    await world.sleep(30);
    const writable = disk.untilWritable();
    assert.equal(await Promise.race([writable, world.sleep(5_000).then(() => 'held')]), 'held');
    machine.device.cure();
    await Promise.all([writing, writable]);
  }),
);
