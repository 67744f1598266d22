/**
 * Exponential back-off with jitter. The delay doubles with each failure up to a maximum. Jitter removes up to half of it, so that
 * callers that failed together do not retry together.
 */
import type { Random } from '../../common/port/random.ts';

export interface BackoffBounds {
  readonly minMs: number;
  readonly maxMs: number;
}

const two32 = 2 ** 32;

/** A random number, uniform in [0, 1). */
export const unit = (random: Random): number => random.uint32() / two32;

/** A random number, uniform in [low, high). */
export const between = (random: Random, low: number, high: number): number =>
  low + (high - low) * unit(random);

/** The delay after `failures` consecutive failures (1 or more): between half of the doubled delay and all of it. */
export function backoffMs({ minMs, maxMs }: BackoffBounds, failures: number, random: Random): number {
  const wholeMs = Math.min(maxMs, minMs * 2 ** Math.min(failures - 1, 40));
  return between(random, wholeMs / 2, wholeMs);
}
