// Follows the memory limit of a running broker, which Kubernetes and systemd can change, and counts its open files.
// The budgets follow the limit. Only a restart changes the size of the heap.

import { readdirSync, statSync } from 'node:fs';
import { totalmem } from 'node:os';
import type { Logger } from '../../common/port/logger.ts';
import { budgetTable } from '../budget/budget-table.ts';
import type { Budgets } from '../budget/budgets.ts';
import { CgroupMemory, unreclaimableBytes } from '../os/cgroup-memory.ts';
import { heapRemedies } from '../os/heap.ts';
import { MemoryPressure, relaxedCheckMs } from '../os/memory-pressure.ts';
import { memoryBytesForHeap, memoryBytesWithin, memoryLimitVariable } from './process-limits.ts';

/** A list of more descriptors would stop the event loop for too long. */
const listedFilesMax = 8_192;
/** Tools lower `memory.high` for a moment to drop the page cache. That must not evict producers. */
const lowerLimitWaitMs = 5_000;

const mibOf = (bytes: number): number => Math.floor(bytes / 2 ** 20);

export class LimitWatch {
  readonly #budgets: Budgets;
  readonly #logger: Logger;
  #cgroup: CgroupMemory | undefined;
  readonly #pressure = new MemoryPressure({
    ...heapRemedies,
    limitBytes: () => this.#budgets.table.limits.memoryBytes,
    usedBytes: () => (this.#folder && unreclaimableBytes(this.#folder)) || process.memoryUsage.rss(),
    nowMs: () => performance.now(),
  });
  readonly #startMemoryBytes: number;
  /** The group of version 2 that has the limit. It also counts sockets, and the other processes that share the limit. */
  #folder: string | undefined;
  #timer: NodeJS.Timeout;
  #lowerSinceMs: number | undefined;

  constructor(budgets: Budgets, logger: Logger) {
    this.#budgets = budgets;
    this.#logger = logger;
    this.#startMemoryBytes = budgets.table.limits.memoryBytes;
    this.#checkHeap();
    this.#timer = setTimeout(() => this.check(), relaxedCheckMs).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** Call it when the listeners open, because clients may come at once. It then repeats itself. */
  check(): void {
    clearTimeout(this.#timer);
    let waitMs = relaxedCheckMs;
    // The count comes first: it takes lent descriptors back when none is left to read a file.
    try {
      this.#countOpenFiles();
      this.#followMemory();
      if (this.#budgets.table.limits.memoryBytes < totalmem()) waitMs = this.#pressure.check();
    } catch (error) {
      // The process may have no free descriptor. The last values stay.
      if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    }
    this.#timer = setTimeout(() => this.check(), waitMs).unref();
  }

  #followMemory(): void {
    this.#cgroup ??= new CgroupMemory();
    const { bytes, folder } = this.#cgroup.limit();
    const memoryBytes = memoryBytesWithin(bytes);
    const { limits } = this.#budgets.table;
    if (memoryBytes < limits.memoryBytes) {
      this.#lowerSinceMs ??= performance.now();
      if (performance.now() - this.#lowerSinceMs < lowerLimitWaitMs) return;
    }
    this.#lowerSinceMs = undefined;
    this.#folder = bytes === memoryBytes ? folder : undefined;
    if (memoryBytes === limits.memoryBytes) return;
    this.#budgets.resize(budgetTable({ ...limits, memoryBytes }));
    this.#logger.info('the memory limit has changed, and the budgets follow it', {
      fromMiB: mibOf(limits.memoryBytes),
      toMiB: mibOf(memoryBytes),
    });
    this.#checkHeap();
  }

  #checkHeap(): void {
    const { memoryBytes, heapBytes } = this.#budgets.table.limits;
    const isTooSmall = memoryBytes > this.#startMemoryBytes && heapBytes < memoryBytes / 2;
    if (heapBytes <= memoryBytes && !isTooSmall) return;
    const limitMiB = mibOf(memoryBytes);
    const remedy =
      memoryBytesForHeap() === memoryBytes
        ? 'Restart the broker'
        : `Set ${memoryLimitVariable}=${limitMiB}, and restart the broker`;
    const reason = `the heap of ${mibOf(heapBytes)} MiB does not suit the memory limit of ${limitMiB} MiB. ${remedy}`;
    this.#logger.warn('the heap needs a restart', { reason });
  }

  /** Linux 6.2 and later tell the number as the size of the folder. Without a number, no reserve is lent. */
  #countOpenFiles(): void {
    const folder = '/proc/self/fd';
    const size = statSync(folder, { throwIfNoEntry: false })?.size;
    const mayList = this.#budgets.table.limits.openFiles <= listedFilesMax;
    if (size === undefined || (size === 0 && !mayList)) return;
    this.#budgets.openFiles.onCount(size || (listedCount(folder) ?? this.#budgets.table.limits.openFiles));
  }
}

/** Returns undefined if the process has no free descriptor for the list. */
function listedCount(folder: string): number | undefined {
  try {
    return readdirSync(folder).length;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EMFILE') return undefined;
    throw error;
  }
}
