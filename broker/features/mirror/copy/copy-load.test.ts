// A copy keeps the queue of the disk short, but only while producers write.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from '../../../../test/sim/world/sim-clock.ts';
import { SimTimers } from '../../../../test/sim/world/sim-timers.ts';
import { ProducerActivity } from '../../../host/replication/producer-activity.ts';
import { CopyLoad } from './copy-load.ts';
import { Tasks } from '../../../../common/flow/tasks.ts';

const mib = 1 << 20;

/** The disk has a long queue for `queueMs`. */
function loaded({ copiedBytes = 2 * mib, isProduced = true, queueMs = 50, stopMs = 100_000 }) {
  const timers = new SimTimers();
  const replicas = {
    pendingBytes: 8 * mib,
    store: { backlog: { bytesMax: 32 * mib } },
    producers: new ProducerActivity(new SimClock(timers)),
  };
  const tasks = new Tasks({ timers, clock: new SimClock(timers) }, 'mirror');
  const load = new CopyLoad(replicas, timers, tasks);
  timers.after(stopMs, () => tasks.cancel());
  load.uncommittedBytes = copiedBytes;
  if (isProduced) replicas.producers.onWrite(1);
  timers.after(queueMs, () => (replicas.pendingBytes = 0));
  return { load, timers };
}

async function waitMs(options: Parameters<typeof loaded>[0]) {
  const { load, timers } = loaded(options);
  const ended = load.untilTurnHasRoom().then(() => timers.nowMs);
  await timers.run();
  return ended;
}

test('a copy waits for the disk while producers write', async () => {
  assert.equal(await waitMs({}), 50);
});

test('a copy does not wait without producers, or for the bytes of producers alone', async () => {
  assert.equal(await waitMs({ isProduced: false }), 0);
  assert.equal(await waitMs({ copiedBytes: 1000 }), 0);
});

test('the wait ends a second after the last write of a producer', async () => {
  assert.equal(Math.round((await waitMs({ queueMs: 60_000 })) / 100), 10);
});

test('the stop of the broker ends the wait', async () => {
  assert.equal(await waitMs({ stopMs: 20 }), 20);
});

test('beside producers, the later write of copied batches counts for the budget', () => {
  const { load, timers } = loaded({});
  load.onWork(1000, 1);
  assert.equal(timers.budget.isSpent(), false);
  load.onWork(mib, 64);
  assert.equal(timers.budget.isSpent(), true);
});
