/** Jobs like those of Flink take more transactional ids than a small broker can hold. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { CheckpointedJobs } from './checkpointed-jobs.ts';

const memoryBytes = 128 * 2 ** 20;

test('eight jobs commit each second with 76,800 ids under the budgets of 128 MiB', () =>
  CheckpointedJobs.play(
    budgetTable({ ...ampleLimits, memoryBytes, heapBytes: 0.6 * memoryBytes }),
    async (jobs) => {
      await jobs.runEight(8, 1_200, 1_000);
      assert.equal(jobs.budget.measures.refused, 0);
      assert.ok(jobs.expiries.length > 0);
    },
  ));
