// Shared memory in which a thread notes what it has used when it begins a job. So the start of the thread and its earlier jobs do not
// count against the limits of that job (`limited-thread.ts`).

import { getHeapStatistics, type HeapInfo } from 'node:v8';

export interface ThreadUsage {
  readonly cpuMs: number;
  readonly bytes: number;
}

export const cpuMsOf = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1000;

export const bytesOf = (heap: HeapInfo): number => heap.used_heap_size + heap.external_memory;

const cpuSlot = 0;
const bytesSlot = 1;
const noJob = -1n;

export class JobStart {
  readonly memory: SharedArrayBuffer;
  readonly #slots: BigInt64Array;

  /** The thread passes the `memory` of its owner's object. */
  constructor(memory?: SharedArrayBuffer) {
    this.memory = memory ?? new SharedArrayBuffer(16);
    this.#slots = new BigInt64Array(this.memory);
    if (memory === undefined) this.clear();
  }

  /** The thread calls it before each job. */
  note(): void {
    Atomics.store(this.#slots, bytesSlot, BigInt(bytesOf(getHeapStatistics())));
    Atomics.store(this.#slots, cpuSlot, BigInt(Math.ceil(cpuMsOf(process.threadCpuUsage()))));
  }

  clear(): void {
    Atomics.store(this.#slots, cpuSlot, noJob);
  }

  /** Returns undefined if the thread has not begun the job. */
  read(): ThreadUsage | undefined {
    const cpuMs = Atomics.load(this.#slots, cpuSlot);
    if (cpuMs === noJob) return undefined;
    return { cpuMs: Number(cpuMs), bytes: Number(Atomics.load(this.#slots, bytesSlot)) };
  }
}
