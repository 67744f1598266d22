// A topic can fold to each divisor of its number of partitions.

/** In ascending order, without `count` itself. */
export const divisorsBelow = (count: number): number[] =>
  Array.from({ length: Math.floor(count / 2) }, (_, index) => index + 1).filter((one) => count % one === 0);
