// Keeps the heap of a broker small. The flags of V8 are set here, after the start. On the command line, they would invalidate the compiled
// code of Node's own modules, and each start would compile them again.

const checkMs = 2_000;
/** The process counts as idle while its event loop works less than this share of the time. */
const idleUtilization = 0.02;
/** A full collection stops the event loop for about 3 ms per MB. A larger heap is left to V8. */
const collectedBytesMax = 24 << 20;

const setFlag = (flag: string): void => process.getBuiltinModule('node:v8').setFlagsFromString(flag);

export function keepHeapSmall(): void {
  setTimeout(() => {
    // By default, the heap grows to four times its live objects. With very many connections, this flag saves a third of the memory.
    setFlag('--heap-growing-percent=100');
    collectWhenIdle();
  }, checkMs / 2).unref();
}

/** A start leaves about 6 MB of garbage. V8 would keep it for as long as the process allocates little. */
function collectWhenIdle(): void {
  const since = performance.eventLoopUtilization();
  setTimeout(() => {
    if (process.memoryUsage().heapUsed > collectedBytesMax) return;
    if (performance.eventLoopUtilization(since).utilization > idleUtilization) return collectWhenIdle();
    setFlag('--expose-gc');
    const collect = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction;
    collect({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  }, checkMs).unref();
}
