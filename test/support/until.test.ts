/** Many tests rely on these waits, so a wait that ended too early or hid an error would weaken all of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until, untilPasses } from './until.ts';

test('until returns after the first check that holds, also if the check is asynchronous', async () => {
  let checks = 0;
  await until('the third check', () => Promise.resolve(++checks === 3), { pauseMs: 1 });
  assert.equal(checks, 3);
});

test('until fails after its time limit, with a message that shows the last state', async () => {
  let state = 'not checked';
  const neverHolds = (): boolean => {
    state = 'checked';
    return false;
  };
  await assert.rejects(
    until(() => state, neverHolds, { limitMs: 5 }),
    { message: 'timeout after 5 ms: checked' },
  );
  await assert.rejects(until('a leader', neverHolds, { limitMs: 5 }), {
    message: 'timeout after 5 ms: a leader',
  });
});

test('untilPasses repeats a failed assertion, and throws it after the time limit', async () => {
  let checks = 0;
  await untilPasses(() => assert.equal(++checks, 3), { pauseMs: 1 });
  assert.equal(checks, 3);
  await assert.rejects(
    untilPasses(() => assert.fail('no leader'), { limitMs: 5 }),
    { message: 'no leader' },
  );
});

test('other errors end both waits at once, unless isRetried selects them', async () => {
  let checks = 0;
  const throwsTwice = (): boolean => {
    if (++checks <= 2) throw new RangeError('broken');
    return true;
  };
  await assert.rejects(until('nothing', throwsTwice), RangeError);
  await assert.rejects(untilPasses(throwsTwice), RangeError);
  checks = 0;
  await untilPasses(throwsTwice, { isRetried: (error) => error instanceof RangeError });
  assert.equal(checks, 3);
});
