// When the event loop starts a write itself, when it waits for it, and when it uses the thread pool.

import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { KernelWrite } from './linux-aio.ts';
import { QuickWrites } from './quick-writes.ts';

const write = { descriptor: 3, bytes: new Uint8Array(8), position: 0 };

/** A device that has been quick so far. `writeMs` includes `startMs`. */
async function quickDevice(context: TestContext) {
  const device = { writeMs: 0, startMs: 0, result: 8, refusesStarts: false };
  const calls: string[] = [];
  const waits: number[] = [];
  let nowMs = 0;
  context.mock.method(performance, 'now', () => nowMs);
  const start: KernelWrite['start'] = (_, onEnd) => {
    if (device.refusesStarts) return false;
    calls.push('loop');
    nowMs += device.startMs;
    // The write ends after a wait has begun.
    void turn()
      .then(() => turn())
      .then(() => {
        nowMs += device.writeMs - device.startMs;
        onEnd(device.result);
      });
    return true;
  };
  const writes = new QuickWrites({ start, wait: (timeoutMs) => void waits.push(timeoutMs) }, async () => {
    calls.push('pool');
    nowMs += device.writeMs;
    return 8;
  });
  const callsOf = async (count: number): Promise<string> => {
    for (let done = 0; done < count; done++) assert.equal(await writes.write(write), 8);
    return calls.splice(0).join();
  };
  await callsOf(5);
  waits.length = 0;
  return { device, waits, writes, callsOf };
}

test('a slow device stops the event loop once for 0.5 ms, and not again before it is quick', async (context) => {
  const { device, waits, callsOf } = await quickDevice(context);
  device.writeMs = 5;
  assert.doesNotMatch(await callsOf(20), /pool/);
  assert.deepEqual(waits.splice(0), [0.5]);
  device.writeMs = 0.25;
  await callsOf(5);
  assert.deepEqual(waits, [0.5]);
});

test('the time of the start is part of the 0.5 ms', async (context) => {
  const { device, waits, callsOf } = await quickDevice(context);
  device.startMs = device.writeMs = 0.125;
  await callsOf(2);
  assert.deepEqual(waits, [0.375, 0.375]);
});

test('after a stall, the thread pool writes until the device is healthy again', async (context) => {
  const { device, callsOf } = await quickDevice(context);
  device.writeMs = 50;
  assert.equal(await callsOf(10), `loop${',pool'.repeat(9)}`);
  device.writeMs = 5;
  assert.equal(await callsOf(6), 'pool,pool,pool,pool,loop,loop');
});

test('a start that blocks sends the next writes to the thread pool, until they are quick there', async (context) => {
  const { device, callsOf } = await quickDevice(context);
  device.startMs = device.writeMs = 50;
  assert.equal(await callsOf(10), `loop${',pool'.repeat(9)}`);
  device.startMs = device.writeMs = 5;
  assert.doesNotMatch(await callsOf(10), /loop/);
  device.startMs = device.writeMs = 0;
  assert.equal(await callsOf(5), 'pool,pool,pool,pool,loop');
});

test('a short delay of a start counts as blocking only the second time in a row', async (context) => {
  const { device, callsOf } = await quickDevice(context);
  for (const delayMs of [3, 0, 3, 0]) {
    device.startMs = device.writeMs = delayMs;
    assert.equal(await callsOf(1), 'loop');
  }
  device.startMs = device.writeMs = 3;
  assert.equal(await callsOf(10), `loop,loop${',pool'.repeat(8)}`);
});

test('a failed write rejects with its error, and one that cannot start uses the thread pool', async (context) => {
  const { device, writes, callsOf } = await quickDevice(context);
  device.refusesStarts = true;
  assert.equal(await callsOf(1), 'pool');
  device.refusesStarts = false;
  device.result = -5;
  await assert.rejects(writes.write(write), { code: 'EIO' });
});

test('a device with writes of 10 ms gets its starts back a minute after one has blocked', async (context) => {
  const { device, callsOf } = await quickDevice(context);
  device.startMs = device.writeMs = 50;
  await callsOf(1);
  device.startMs = 0;
  device.writeMs = 10;
  assert.doesNotMatch(await callsOf(6000), /loop/);
  assert.equal(await callsOf(6), 'pool,pool,pool,pool,loop,loop');
});
