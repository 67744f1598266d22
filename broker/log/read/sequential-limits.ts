// The memory for reads in advance, within the memory limit of the process.

import type { BudgetTable } from '../../budget/budget-table.ts';
import { type SequentialReadLimits, storageLimits } from '../../limits.ts';

export function sequentialReadLimitsWithin({ caches }: BudgetTable): SequentialReadLimits {
  const limits = storageLimits.sequentialReads;
  return {
    ...limits,
    bytesMax: Math.min(limits.bytesMax, caches.readAhead),
    sharedBytesMax: caches.readAhead,
  };
}
