// Reads the limits of this process, from which its budgets follow.

import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { ampleLimits, type ProcessLimits } from '../budget/budget-table.ts';
import { ConfigError } from '../config.ts';
import { CgroupMemory } from '../os/cgroup-memory.ts';

/** For a limit that no file shows, such as that of a task on Fargate. The files of bin/ size the heap by it, so it is no setting. */
export const memoryLimitVariable = 'CAUDAL_MEMORY_LIMIT_MIB';

/** Node has raised the soft limit to the hard one. Only Linux shows it. */
function openFilesLimit(): number {
  try {
    const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
    return Number(limit ?? ampleLimits.openFiles);
  } catch {
    return ampleLimits.openFiles;
  }
}

/** Throws ConfigError. */
function givenMemoryBytes(): number | undefined {
  const text = process.env[memoryLimitVariable];
  if (!text) return undefined;
  if (/^[1-9]\d{2,6}$/.test(text)) return Number(text) * 2 ** 20;
  throw new ConfigError([
    `${memoryLimitVariable} must be a number of MiB from 100 to 9999999, not ${JSON.stringify(text)}`,
  ]);
}

/** Without a limit, Node gives 0 or a huge number. */
const memoryBytesOfNode = (): number => Math.min(process.constrainedMemory() || Infinity, totalmem());

/** The memory by which a start would size the heap now. */
export const memoryBytesForHeap = (): number => givenMemoryBytes() ?? memoryBytesOfNode();

export const memoryBytesWithin = (cgroupBytes: number): number =>
  Math.min(cgroupBytes, givenMemoryBytes() ?? Infinity, memoryBytesOfNode());

/** After a failed read, the limit that Node sees counts until a later read succeeds. */
function cgroupBytesAtStart(): number {
  try {
    return new CgroupMemory().limit().bytes;
  } catch {
    return Infinity;
  }
}

/** Throws ConfigError. */
export function processLimits(): ProcessLimits {
  return {
    memoryBytes: memoryBytesWithin(cgroupBytesAtStart()),
    heapBytes: getHeapStatistics().heap_size_limit,
    openFiles: openFilesLimit(),
  };
}
