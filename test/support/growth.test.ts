/** assertGrowsLinearly distinguishes quadratic work from linear work. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { assertGrowsLinearly } from './growth.ts';

const repeat = (times: number) => (): number => {
  let sum = 0;
  for (let round = 0; round < times; round++) sum = (sum * 31 + round) | 0;
  return sum;
};

test('work that grows linearly passes, and work that grows quadratically fails', async () => {
  await assertGrowsLinearly(1_000_000, repeat);
  await assert.rejects(
    assertGrowsLinearly(4_000, (count) => repeat(count * count)),
    /4000 elements take .* 16 times 250 take/,
  );
});
