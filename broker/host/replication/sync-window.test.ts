// Producers with Nagle's algorithm at level 100. test/sim/stories/performance-level.test.ts has the others, with whole brokers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from '../../../test/sim/world/sim-clock.ts';
import { SimTimers } from '../../../test/sim/world/sim-timers.ts';
import { SyncWindow } from './sync-window.ts';

const runMs = 20_000;

/** Each response takes `responseMs`. It releases the batches that the kernel has held back; `dueAt` returns their number. */
async function run(
  level: number,
  dueAt: (nowMs: number, sent: number, round: number) => number,
  responseMs = 1,
): Promise<{ sent: number; syncs: number }> {
  const timers = new SimTimers();
  const counts = { sent: 0, syncs: 0 };
  let isScheduled = false;
  const window = new SyncWindow(timers, new SimClock(timers), () => {
    if (isScheduled) return;
    isScheduled = true;
    timers.atEndOfTurn(() => {
      isScheduled = false;
      window.onFlush();
      counts.syncs++;
      timers.after(responseMs, send);
    });
  });
  const send = (): void => {
    const due = dueAt(timers.nowMs, counts.sent, counts.syncs);
    if (due === 0) timers.after(1, send);
    for (let left = due; left > 0; left--, counts.sent++) window.onAppend(level, 100);
  };
  send();
  await timers.run({ untilMs: runMs });
  return counts;
}

test('a steady producer shares its syncs, although it is silent in each window', async () => {
  const steady = (nowMs: number, sent: number): number => Math.floor(nowMs) - sent;
  const plain = await run(0, steady);
  const delayed = await run(100, steady);
  assert.ok(delayed.sent >= plain.sent - 50);
  assert.ok(delayed.syncs < plain.syncs / 5, `${plain.syncs} and ${delayed.syncs} syncs`);
});

test('64 senders that wait for acknowledgements lose at most 5 %, although many batches follow each window', async () => {
  const waiting = (_nowMs: number, _sent: number, round: number): number => (round % 2 === 0 ? 1 : 63);
  const plain = await run(0, waiting);
  const delayed = await run(100, waiting);
  assert.ok(delayed.sent > 0.95 * plain.sent, `${plain.sent} and ${delayed.sent} batches`);
});

test('one sender that waits for slow acknowledgements loses at most 5 %', async () => {
  for (const responseMs of [10, 25, 50]) {
    const plain = await run(0, () => 1, responseMs);
    const delayed = await run(100, () => 1, responseMs);
    assert.ok(
      delayed.sent > 0.95 * plain.sent,
      `${plain.sent} and ${delayed.sent} batches at ${responseMs} ms`,
    );
  }
});
