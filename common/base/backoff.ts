// The wait before a retry. It is pure, so the rules of a feature can use it too.

/** With 100 and 1,000 ms, the waits are 100, 200, 400, 800, 1,000, 1,000 and so on. */
export const backoffMs = (earlierFailures: number, firstMs: number, maxMs: number): number =>
  Math.min(firstMs * 2 ** Math.min(earlierFailures, 64), maxMs);
