// The budget on the real event loop, with a clock that only the work of the test advances.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { systemTimers } from '../os/timers.ts';
import { TurnBudget } from './turn-budget.ts';

const stepMs = 0.125;

/** Runs one piece of long work for each name. Returns the steps of each turn that had any. */
async function slices(
  names: string,
  steps: number,
  { otherMs = (_turn: number): number => 0, chargedMs = 0, usesCallbacks = false } = {},
) {
  let nowMs = 0;
  let deferredMs = 0;
  let trace = '';
  const budget = new TurnBudget(systemTimers, () => nowMs);
  const work = async (name: string) => {
    for (let step = 0; step < steps; step++) {
      if (budget.isSpent()) await budget.nextSlice();
      trace += name;
      nowMs += stepMs;
      budget.charge(chargedMs);
      deferredMs += chargedMs;
      if (usesCallbacks) await new Promise((resolve) => process.nextTick(resolve));
    }
  };
  const all = Promise.all(names.split('').map(work));
  for (let count = 0; (await Promise.race([all, turn()])) === undefined; count++) {
    trace += ' ';
    nowMs += otherMs(count) + deferredMs;
    deferredMs = 0;
  }
  return trace.trim().split(/ +/);
}

const longest = (all: readonly string[]) => Math.max(...all.map(({ length }) => length));

test('all long work shares half a millisecond of a turn, in the order of its arrival', async () => {
  assert.deepEqual(await slices('abc', 6), ['aaaa', 'aabb', 'cccc', 'bbbb', 'cc']);
});

test('slices grow with the other work of the turns, up to 5 ms', async () => {
  assert.equal(longest(await slices('a', 5000, { otherMs: () => 1 })) * stepMs, 2);
  assert.equal(longest(await slices('a', 10_000, { otherMs: () => 8 })) * stepMs, 5);
});

test('under an overload, slices grow to a quarter of the time between them, up to 25 ms', async () => {
  assert.equal(longest(await slices('a', 1000, { otherMs: () => 30 })) * stepMs, 15);
  assert.equal(longest(await slices('a', 1000, { otherMs: () => 400 })) * stepMs, 25);
});

test('one long turn causes no long slice', async () => {
  assert.equal(longest(await slices('a', 100, { otherMs: (count) => (count === 5 ? 400 : 0) })), 4);
});

test('charged time shortens the slice, and does not count as other work', async () => {
  assert.equal(longest(await slices('a', 500, { chargedMs: 3 })), 1);
});

test('the write of a request that arrives during a slice begins before the next slice', async () => {
  const budget = new TurnBudget(systemTimers, () => 0);
  const events: string[] = [];
  await budget.nextSlice();
  // This timer is due at the start of the next turn, like a socket with a request.
  setTimeout(() => systemTimers.atEndOfTurn(() => events.push('write')), 1);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  await budget.nextSlice();
  assert.deepEqual(events, ['write']);
});

test('work that begins after an idle time has a whole slice', async () => {
  let nowMs = 0;
  const budget = new TurnBudget(systemTimers, () => nowMs);
  budget.charge(10);
  assert.equal(budget.isSpent(), true);
  await turn();
  await turn();
  nowMs += 1000;
  assert.equal(budget.isSpent(), false);
});

test('work that continues in callbacks does not lengthen its own slices', async () => {
  assert.ok(longest(await slices('a', 2000, { otherMs: () => stepMs, usesCallbacks: true })) <= 5);
});
