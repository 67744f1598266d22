// Keeps the memory of a broker process small. The flags of V8 are set here, after the start. On the command line, they would invalidate
// the compiled code of Node's own modules, and each start would compile them again.

import type * as Ffi from 'node:ffi';

const firstCheckMs = 2_000;
const checkMs = 5_000;
/** The process counts as idle while its event loop works less than this share of the time. */
const idleUtilization = 0.02;
/** The pools of a broker have given up their memory after this time without load. */
const afterLoadMs = 40_000;
/** A full collection stops the event loop for about 3 ms per MB of live objects. A larger heap is left to V8. */
const collectedBytesMax = 48 << 20;
/** Less growth of the resident memory is not worth a collection. */
const grownBytesMin = 16 << 20;

const setFlag = (flag: string): void => process.getBuiltinModule('node:v8').setFlagsFromString(flag);

export function keepHeapSmall(): void {
  setTimeout(() => {
    // Code that is stored after a change of flags would not fit the next start.
    process.getBuiltinModule('node:module').flushCompileCache();
    // By default, the heap grows to four times its live objects. With very many connections, this flag saves a third of the memory.
    setFlag('--heap-growing-percent=100');
    // A start leaves about 6 MB of garbage.
    collectWhenIdle({ waitMs: firstCheckMs, idleMs: 0, collectedAtBytes: 0 });
  }, firstCheckMs / 2).unref();
}

interface HeapWatch {
  readonly waitMs: number;
  readonly idleMs: number;
  /** Resident memory after the last collection; 0 before the first one. */
  readonly collectedAtBytes: number;
}

/** V8 would keep garbage, and the buffers that it refers to, for as long as the process allocates little. */
function collectWhenIdle({ waitMs, idleMs, collectedAtBytes }: HeapWatch): void {
  const since = performance.eventLoopUtilization();
  setTimeout(() => {
    const isIdle = performance.eventLoopUtilization(since).utilization <= idleUtilization;
    const hasGrown = isIdle && process.memoryUsage.rss() >= collectedAtBytes + grownBytesMin;
    const next = { waitMs: checkMs, idleMs: hasGrown ? idleMs + waitMs : 0, collectedAtBytes };
    if (!hasGrown || (next.idleMs < afterLoadMs && collectedAtBytes > 0)) return collectWhenIdle(next);
    if (process.memoryUsage().heapUsed <= collectedBytesMax) collectGarbage();
    if (collectedAtBytes > 0) returnFreePages();
    collectWhenIdle({ waitMs: checkMs, idleMs: 0, collectedAtBytes: process.memoryUsage.rss() });
  }, waitMs).unref();
}

function collectGarbage(): void {
  setFlag('--expose-gc');
  const collect = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction;
  collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

/** glibc keeps the pages of freed buffers that lie between used ones. Other C libraries do not have this function. */
function returnFreePages(): void {
  try {
    const ffi = process.getBuiltinModule('node:ffi') as typeof Ffi;
    ffi.dlopen(null, { malloc_trim: { arguments: ['uint64'], return: 'int32' } }).functions.malloc_trim(0n);
  } catch {
    // The pages stay with the process.
  }
}
