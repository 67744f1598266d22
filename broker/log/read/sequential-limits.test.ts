// Limits that follow the memory limit of the process.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from '../../budget/budget-table.ts';
import { sequentialReadLimitsWithin } from './sequential-limits.ts';

test('readers share up to 128 MiB of blocks, by the memory limit', () => {
  const sharedMiB = (limitMiB: number): number =>
    sequentialReadLimitsWithin(budgetTable({ ...ampleLimits, memoryBytes: limitMiB * 2 ** 20 }))
      .sharedBytesMax /
    2 ** 20;
  assert.deepEqual([256, 512, 1024, 8192].map(sharedMiB), [16, 32, 64, 128]);
});
