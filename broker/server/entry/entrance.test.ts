// The budget of connections and the queue for logins, with connections that only note what happens to them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { timedOut } from '../../../common/flow/tasks.ts';
import type { MonotonicMs } from '../../../common/base/brand.ts';
import { ampleLimits, budgetTable } from '../../budget/budget-table.ts';
import { type Budgets, createBudgets } from '../../budget/budgets.ts';
import { clientKey } from '../../budget/client-key.ts';
import { connectionBudgetLimits as limits } from '../../limits.ts';
import { ConnectionBudget } from './connection-budget.ts';
import { LoginQueue } from './login-queue.ts';

class NotingConnection {
  remoteAddress = '192.0.2.1';
  idleMs = 0;
  isOpen = true;
  isQueued = false;
  destroy(): void {
    this.isOpen = false;
  }
  setQueued(isQueued: boolean): void {
    this.isQueued = isQueued;
  }
}

const openCount = (all: readonly NotingConnection[]): number => all.filter(({ isOpen }) => isOpen).length;
const mib = 2 ** 20;
const halfGiB = (): Budgets => createBudgets(budgetTable({ ...ampleLimits, memoryBytes: 512 * mib }));
const tiny = (): Budgets => createBudgets(budgetTable(ampleLimits, { descriptors: 40 }));

/** Without a client id, the connections stay silent. */
function connect(budget: ConnectionBudget, count: number, clientId?: string): NotingConnection[] {
  return Array.from({ length: count }, () => {
    const one = new NotingConnection();
    one.isOpen = budget.add(one, true, false);
    if (one.isOpen && clientId !== undefined)
      one.isOpen = budget.name(one, clientKey(one.remoteAddress, 'user', clientId), clientId === 'node');
    if (!one.isOpen) budget.remove(one);
    return one;
  });
}

test('a leaking client is refused and named, and gives way to a client from the same address', () => {
  const budgets = tiny();
  const budget = new ConnectionBudget(budgets);
  const named = new Set<string>();
  budgets.descriptors.onMeasure = (client) => void named.add(client);
  const old = connect(budget, 2, 'old');
  old[0]!.idleMs = 500_000;
  const all = [old, connect(budget, 100, 'leak'), connect(budget, 3, 'new'), connect(budget, 50, 'node')];
  assert.deepEqual(all.map(openCount), [2, 35, 3, 50]);
  assert.deepEqual([...named], [clientKey('192.0.2.1', 'user', 'leak')]);
  for (const one of all.flat()) budget.remove(one);
  assert.deepEqual([budgets.descriptors.used, budgets.connections.used], [0, 0]);
});

test('a client with the name of the leaking one keeps its connections in use, and replaces idle ones', () => {
  const budget = new ConnectionBudget(tiny());
  const used = connect(budget, 10, 'rdkafka');
  const leaked = connect(budget, 50, 'rdkafka');
  for (const one of leaked) one.idleMs = limits.namedIdleMs;
  assert.deepEqual([used, leaked, connect(budget, 50, 'rdkafka')].map(openCount), [10, 0, 30]);
});

test('silent connections displace only each other', () => {
  const budget = new ConnectionBudget(tiny());
  const users = connect(budget, 40, 'user');
  const silent = connect(budget, 100);
  for (const one of [...users, ...silent]) one.idleMs = 500_000;
  assert.deepEqual([users, silent, connect(budget, 1, 'node')].map(openCount), [40, 7, 1]);
});

test('memory limits the connections, and idle ones give it back when state grows', () => {
  const budgets = createBudgets(budgetTable({ ...ampleLimits, memoryBytes: 128 << 20 }));
  const budget = new ConnectionBudget(budgets);
  const fitting = (): number => Math.floor(budgets.connections.limit / limits.tlsBytes);
  const leaked = connect(budget, 2_000, 'leak');
  const before = fitting();
  budgets.groups.charge(10 << 20);
  budget.sweep();
  assert.equal(openCount(leaked), before);
  for (const one of leaked) one.idleMs = limits.namedIdleMs;
  budget.sweep();
  assert.ok(fitting() < before);
  assert.equal(openCount(leaked), fitting());
});

test('after a burst, a slice begins one login, or more after a long wait, and addresses take turns', async () => {
  let nowMs = 0;
  let slice = Promise.withResolvers<void>();
  const queue = new LoginQueue(
    { monotonic: () => nowMs as MonotonicMs },
    { isSpent: () => true, nextSlice: () => (slice = Promise.withResolvers()).promise },
    { withTimeout: (work) => work },
  );
  const all = Array.from({ length: 100 }, () => new NotingConnection());
  all[99]!.remoteAddress = '192.0.2.2';
  for (const one of all) queue.add(one);
  queue.remove(all[8]!);
  const begun: number[] = [];
  for (const turnMs of [1, 1, 80]) {
    nowMs += turnMs;
    slice.resolve();
    await slice.promise;
    begun.push(all.filter(({ isQueued }) => !isQueued).length);
  }
  assert.deepEqual([begun, all[8]!.isQueued, all[99]!.isQueued], [[9, 10, 14], true, false]);
});

test('unfinished logins hold the queue, until one ends or has been silent for too long', async () => {
  let timeout = Promise.withResolvers<typeof timedOut>();
  const queue = new LoginQueue(
    { monotonic: () => 0 as MonotonicMs },
    { isSpent: () => true, nextSlice: () => Promise.resolve() },
    { withTimeout: (work) => Promise.race([work, (timeout = Promise.withResolvers()).promise]) },
  );
  const all = Array.from({ length: 100 }, () => new NotingConnection());
  const begun = () => nextTurn().then(() => all.filter(({ isQueued }) => !isQueued).length);
  for (const one of all) queue.add(one);
  assert.equal(await begun(), 40);
  queue.remove(all[20]!);
  for (const one of all.slice(21, 23)) queue.onFinished(one);
  assert.equal(await begun(), 43);
  timeout.resolve(timedOut);
  assert.equal(await begun(), 44);
});

test('a burst of requests and responses closes no connection, and refuses none', () => {
  const budgets = createBudgets(budgetTable({ ...ampleLimits, memoryBytes: 512 << 20 }));
  const budget = new ConnectionBudget(budgets);
  const old = connect(budget, 1_000, 'app');
  for (const one of [budgets.responses, budgets.requests]) one.charge(one.room + (1 << 20));
  const added = connect(budget, 10, 'app');
  for (const one of old) one.idleMs = limits.namedIdleMs;
  budget.sweep();
  assert.deepEqual([old, added].map(openCount), [1_000, 10]);
});

test('the places for distant clients grow with their successes, and shrink when they slow down', async () => {
  let nowMs = 0;
  const queue = new LoginQueue(
    { monotonic: () => nowMs as MonotonicMs },
    { isSpent: () => true, nextSlice: () => Promise.resolve() },
    { withTimeout: (work) => work },
  );
  let waiting = Array.from({ length: 2_000 }, () => Object.assign(new NotingConnection(), { idleMs: 35 }));
  for (const one of waiting) queue.add(one);
  const rounds: number[] = [];
  while (rounds.length < 5) {
    await nextTurn();
    const begun = waiting.filter(({ isQueued }) => !isQueued);
    waiting = waiting.filter(({ isQueued }) => isQueued);
    rounds.push(begun.length);
    nowMs += 280;
    for (const one of begun) queue.onFinished(one);
  }
  assert.deepEqual(rounds, [8 + 32, 64, 128, 256, 256]);
  nowMs += 2_000;
  await nextTurn();
  assert.equal(waiting.filter(({ isQueued }) => !isQueued).length, 32);
});

test('3,000 connections with TLS fit into 512 MiB', () => {
  const budgets = halfGiB();
  budgets.topics.charge(mib);
  assert.equal(openCount(connect(new ConnectionBudget(budgets), 3_000, 'app')), 3_000);
});

test('a leak of connections makes no state expire, and gets the room of state that has gone', () => {
  const budgets = halfGiB();
  const { producers, transactions } = budgets;
  const budget = new ConnectionBudget(budgets);
  producers.charge(40 * mib);
  transactions.charge(30 * mib);
  const served = openCount(connect(budget, 3_000, 'leak'));
  assert.ok(served > 2_000 && served < 3_000, `${served} connections`);
  assert.deepEqual([producers.isTight, transactions.isTight], [false, false]);
  producers.release(40 * mib);
  assert.equal(openCount(connect(budget, 500, 'leak')), 500);
});

test('clients borrow unused descriptors, and lose them also in use when the broker needs them', () => {
  const budgets = createBudgets(budgetTable({ ...ampleLimits, openFiles: 1_024 }));
  const budget = new ConnectionBudget(budgets);
  const { openFiles, descriptors } = budgets;
  assert.equal(descriptors.limit, 544);
  let segments = 12;
  openFiles.segments = () => segments;
  openFiles.onCount(60 + segments);
  const all = connect(budget, 800, 'app');
  assert.equal(openCount(all), 800);
  while (openFiles.hasRoomForSegment()) segments++;
  assert.equal(800 + 60 + segments, 1_024 - openFiles.margin);
  openFiles.onCount(1_020);
  budget.sweep();
  assert.equal(openCount(all) + 220, 1_024 - openFiles.margin / 2);
});
