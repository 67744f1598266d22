// The reserve for a failover, and the limit of the overdraft.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from './budget-table.ts';
import { createBudgets } from './budgets.ts';
import { type ClientKey, clientKey } from './client-key.ts';
import { LogMemory, StoredMemory } from './stored-memory.ts';

const groupsMemory = (groups = 32_000): StoredMemory =>
  new StoredMemory(createBudgets(budgetTable(ampleLimits, { groups })), 'groups');

test('a coordinator that inherits the partitions of one of three brokers is charged no more than before', () => {
  const all = groupsMemory();
  all.reserveForFailover(1, 3);
  new LogMemory(all).resize('own', 1_000);
  assert.equal(all.budget.used, 2_000);
  all.reserveForFailover(2, 3);
  new LogMemory(all).resize('inherited', 1_000);
  assert.equal(all.budget.used, 2_000);
});

test('many small clients together overdraw a full budget by 1/32', () => {
  const all = groupsMemory();
  const log = new LogMemory(all);
  log.resize('loaded', 40_000);
  log.isServing = true;
  for (let host = 0; host < 100; host++) {
    log.payer = () => clientKey(`10.0.0.${host}`);
    if (all.admit(100, log.payer()) !== 'refuse') log.resize('one', 100);
  }
  assert.equal(all.budget.used, 41_000);
  log.close();
  assert.deepEqual([all.budget.used, all.budget.largest(1)], [0, []]);
});

test('beside 100 leaking clients, a group gets members and a new client gets a group, after each of ten starts', () => {
  const leakers = Array.from({ length: 100 }, (_, host) => clientKey(`10.0.0.${host}`));
  let stored = 0;
  for (let start = 1; start <= 10; start++) {
    const all = groupsMemory(10_000_000);
    const log = new LogMemory(all);
    log.resize('loaded', stored);
    log.isServing = true;
    const grow = (client: ClientKey, key: string, keyBytes?: number): boolean => {
      if (all.admit(1_000, client, keyBytes) === 'refuse') return false;
      log.payer = () => client;
      log.resize(key, 1_000);
      return true;
    };
    let leaking = leakers;
    while (leaking.length > 0) leaking = leaking.filter((client) => grow(client, client));
    for (let member = 0; member < 5; member++)
      assert.ok(grow(clientKey('old'), 'loaded', log.heldIn('loaded')), `a member in start ${start}`);
    assert.ok(grow(clientKey('new'), 'new'), `a group in start ${start}`);
    stored = log.bytes;
  }
});
