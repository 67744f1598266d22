// Lists the divisors of a number: the partition counts to which a topic can fold.

/** In ascending order, without `count` itself. */
export const divisorsBelow = (count: number): number[] =>
  Array.from({ length: Math.floor(count / 2) }, (_, index) => index + 1).filter((one) => count % one === 0);
