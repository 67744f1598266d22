// The meaning of `caudal.performance`, from 0 for the lowest latency to 100 for the highest throughput. Times and sizes grow with the square
// of the level, which gives finer steps for short waits.

export const performanceNames = { latency: 0, balanced: 50, throughput: 100 } as const;

/** Returns the value for a level, given the one for level 100. */
export const atLevel = (level: number, highest: number): number =>
  Math.round((highest * level * level) / 10_000);

/** A consumer that asks for a single byte waits this long for more, or until there are this many bytes. */
export const fetchHold = { ms: 50, bytes: 1_048_576 } as const;
/**
 * Small writes wait this long for others to share their sync, or until there are this many bytes. The Java client and librdkafka send a
 * request every 5 ms, and have at most 5 in flight. After 25 ms of a window they must wait, and so they make larger batches. The byte limit
 * is below three full batches of the Java client, so a fast producer never has to wait.
 */
export const syncWindow = { ms: 40, bytes: 40_960 } as const;
