// The reserve for a failover, and the limit of the overdraft.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from './budget-table.ts';
import { createBudgets } from './budgets.ts';
import { clientKey } from './client-key.ts';
import { LogMemory, StoredMemory } from './stored-memory.ts';

const groupsMemory = (): StoredMemory =>
  new StoredMemory(createBudgets(budgetTable(ampleLimits, { groups: 32_000 })), 'groups');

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
