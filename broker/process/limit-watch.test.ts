// The watch of limits, beside files that fail or change for a moment.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Logger } from '../../common/port/logger.ts';
import { ampleLimits, budgetTable } from '../budget/budget-table.ts';
import { type Budgets, createBudgets } from '../budget/budgets.ts';
import { CgroupMemory } from '../os/cgroup-memory.ts';
import { LimitWatch } from './limit-watch.ts';
import { processLimits } from './process-limits.ts';

const mib = 2 ** 20;
const logger = { info: () => {}, warn: () => {} } as unknown as Logger;

function watched(context: TestContext): { budgets: Budgets; watch: LimitWatch } {
  const budgets = createBudgets(budgetTable({ ...ampleLimits, memoryBytes: 400 * mib, openFiles: 1_024 }));
  const watch = new LimitWatch(budgets, logger);
  context.after(() => watch.stop());
  return { budgets, watch };
}

function failReads(context: TestContext, code: string): void {
  context.mock.method(CgroupMemory.prototype, 'limit', () => {
    throw Object.assign(new Error(code), { code, syscall: 'open' });
  });
}

test('the open files are counted also when no descriptor is free to read the memory limit', {
  skip: process.platform !== 'linux' && 'only Linux tells the number of open files',
}, (context) => {
  const { budgets, watch } = watched(context);
  const onCount = context.mock.method(budgets.openFiles, 'onCount');
  failReads(context, 'EMFILE');
  watch.check();
  assert.equal(onCount.mock.callCount(), 1);
});

test('a cgroup that cannot be read stops no start', (context) => {
  failReads(context, 'EIO');
  assert.ok(processLimits().memoryBytes > 0);
});

test('a lower limit counts only when it lasts, and a higher one at once', (context) => {
  const { budgets, watch } = watched(context);
  let nowMs = 0;
  let bytes = 0;
  context.mock.method(performance, 'now', () => nowMs);
  context.mock.method(CgroupMemory.prototype, 'limit', () => ({ bytes }));
  const followedMiB = [1, 1, 400, 300, 300, 300, 1, 400].map((limitMiB) => {
    nowMs += 3_000;
    bytes = limitMiB * mib;
    watch.check();
    return budgets.table.limits.memoryBytes / mib;
  });
  assert.deepEqual(followedMiB, [400, 400, 400, 400, 400, 300, 300, 400]);
});
