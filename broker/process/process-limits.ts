// Reads the limits of this process, from which its budgets follow.

import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { ampleLimits, type ProcessLimits } from '../budget/budget-table.ts';

/** Node has raised the soft limit to the hard one. Only Linux shows it. */
function openFilesLimit(): number {
  try {
    const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
    return Number(limit ?? ampleLimits.openFiles);
  } catch {
    return ampleLimits.openFiles;
  }
}

export function processLimits(): ProcessLimits {
  return {
    // Without a limit, Node gives 0 or a huge number.
    memoryBytes: Math.min(process.constrainedMemory() || Infinity, totalmem()),
    heapBytes: getHeapStatistics().heap_size_limit,
    openFiles: openFilesLimit(),
  };
}
