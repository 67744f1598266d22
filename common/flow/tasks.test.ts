/** Timers, waits, loops and the stop of `Tasks`, in simulated time. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { SimClock } from '../../test/sim/world/sim-clock.ts';
import { SimTimers } from '../../test/sim/world/sim-timers.ts';
import { sleep } from '../port/timers.ts';
import { Tasks, timedOut } from './tasks.ts';

function setUp(): { timers: SimTimers; tasks: Tasks } {
  const timers = new SimTimers();
  return { timers, tasks: new Tasks({ timers, clock: new SimClock(timers) }, 'root') };
}

const never = (): Promise<never> => new Promise(() => undefined);
const mustNotRun = (): never => assert.fail('work has begun after the stop');

/** Each pass takes 10 ms and returns `waitMs`. Resolves to the start times of the passes in the first 400 ms. */
async function passStarts(
  waitMs: number,
  wakes: readonly { atMs: number; withinMs?: number }[],
): Promise<number[]> {
  const { timers, tasks } = setUp();
  const starts: number[] = [];
  const loop = tasks.repeat(100, async () => {
    starts.push(timers.nowMs);
    await sleep(timers, 10);
    return waitMs;
  });
  for (const { atMs, withinMs } of wakes) timers.after(atMs, () => loop.wake(withinMs));
  await timers.run({ untilMs: 400 });
  return starts;
}

test('the wait of a loop counts from the end of its pass', async () => {
  assert.deepEqual(await passStarts(100, []), [100, 210, 320]);
});

test('a pass that returns Infinity waits for `wake`', async () => {
  assert.deepEqual(await passStarts(Infinity, [{ atMs: 300 }]), [100, 300]);
});

test('`wake` makes a pass earlier, and never later', async () => {
  assert.deepEqual(await passStarts(Infinity, [{ atMs: 20, withinMs: 30 }]), [50]);
  assert.deepEqual(await passStarts(Infinity, [{ atMs: 20, withinMs: 200 }]), [100]);
});

test('wakes during a pass cause one more pass after it, at the earliest of their times', async () => {
  const wakes = [
    { atMs: 102, withinMs: 5 },
    { atMs: 104, withinMs: 50 },
  ];
  assert.deepEqual(await passStarts(Infinity, wakes), [100, 115]);
});

test('a pass can cancel its own loop', async () => {
  const { timers, tasks } = setUp();
  tasks.repeat(1, () => {
    tasks.cancel();
    return 1;
  });
  assert.equal(await timers.run({ untilMs: 10 }), 1);
});

test('waits end at their time, and leave nothing behind', async () => {
  const { timers, tasks } = setUp();
  const lateError = sleep(timers, 30).then(() => assert.fail('nobody gets this error'));
  const waits = [tasks.sleep(10), tasks.withTimeout(lateError, 20)];
  const ends = waits.map(async (wait) => [await wait, timers.nowMs]);
  await timers.run();
  assert.deepEqual(await Promise.all(ends), [
    [true, 10],
    [timedOut, 20],
  ]);
  assert.deepEqual(tasks.busyNames(), []);
});

test('`withTimeout` passes on a result or an error, and cancels its timer', async () => {
  const { timers, tasks } = setUp();
  assert.equal(await tasks.withTimeout(Promise.resolve(7), 10), 7);
  await assert.rejects(tasks.withTimeout(Promise.reject(new Error('failed')), 10), /failed/);
  assert.deepEqual(tasks.busyNames(), []);
  assert.equal(await timers.run(), 0);
});

for (const when of ['before', 'after'])
  test(`the stop ends the timers and waits that a child has begun ${when} it`, async () => {
    const { timers, tasks } = setUp();
    if (when === 'after') await tasks.stop();
    const child = tasks.child('child');
    child.after(10, mustNotRun);
    const loop = child.repeat(10, mustNotRun);
    const waits = [child.sleep(10), child.sleep(Infinity), child.withTimeout(never(), 10)];
    await tasks.stop();
    loop.wake();
    child.run(mustNotRun);
    assert.equal(await timers.run(), 0);
    assert.deepEqual(await Promise.all(waits), [false, false, timedOut]);
  });

test('the stop waits for running work, also in a child that was cancelled earlier', async () => {
  const { timers, tasks } = setUp();
  const part = tasks.child('part');
  part.child('leadership').run(() => sleep(timers, 50));
  tasks.run(() => sleep(timers, 20));
  part.cancel();
  assert.equal(tasks.isStopped, false);
  const stops = [tasks.stop(), tasks.stop()].map((stop) => stop.then(() => timers.nowMs));
  assert.deepEqual(tasks.busyNames(), ['root', 'root/part/leadership']);
  await timers.run();
  assert.deepEqual(await Promise.all(stops), [50, 50]);
  assert.deepEqual(tasks.busyNames(), []);
});

test('an error of a task ends the process', () => {
  const program = `import { Tasks } from '${import.meta.resolve('./tasks.ts')}';
    new Tasks({}, 'root').run(() => Promise.reject(new Error('unexpected')));`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program]);
  assert.equal(status, 1);
  assert.match(String(stderr), /Error: unexpected/);
});
