/** assertGrowsLinearly distinguishes quadratic work from linear work. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { assertGrowsLinearly } from './growth.ts';

/** Checks the work that calls `step` for each number below the size of the input. */
const check = (step: (numbers: readonly number[], number: number) => unknown): Promise<void> =>
  assertGrowsLinearly(1_024, (count) => {
    const numbers = Array.from({ length: count }, (_, number) => number);
    return () => numbers.map((number) => step(numbers, number));
  });

function sumOf(numbers: readonly number[]): number {
  let sum = 0;
  for (const number of numbers) sum += number;
  return sum;
}

test('linear work passes', () => assert.doesNotReject(check((numbers, at) => ({ found: numbers[at] }))));

test('a loop, a search or a copy for each element fails', async () => {
  const tooManySteps = /1024 elements take \d+ steps, 16 times 64 take/;
  await assert.rejects(check(sumOf), tooManySteps);
  await assert.rejects(
    check((numbers, number) => numbers.includes(number)),
    tooManySteps,
  );
  await assert.rejects(
    check((numbers) => [...numbers]),
    /1024 elements take \d+ bytes/,
  );
});
