/** The limits on requests and on failed sign-ins, with a given time. */
import assert from 'node:assert/strict';
import test from 'node:test';

import { requestBurst } from '../limits.ts';
import { RequestRates, SignInAttempts } from './throttles.ts';

test('a caller beyond its burst is refused until time has passed, and others are not', () => {
  const rates = new RequestRates();
  for (let sent = 0; sent < requestBurst; sent++) rates.count('a', 0);
  assert.throws(() => rates.count('a', 0), { status: 429 });
  rates.count('b', 0);
  rates.count('a', 5);
  assert.throws(() => rates.count('a', 5), { status: 429 });
});

test('the delay after failed sign-ins doubles, and successful ones do not count', () => {
  const attempts = new SignInAttempts();
  for (let count = 0; count < 50; count++) attempts.begin('here', 'ann', 0)();
  for (let count = 0; count < 3; count++) attempts.begin('here', 'ann', 0);
  assert.throws(() => attempts.begin('here', 'ann', 0), { retryAfterMs: 2000 });
  attempts.begin('there', 'ann', 0);
  attempts.begin('here', 'ann', 2000)();
  attempts.begin('here', 'ann', 2000);
  assert.throws(() => attempts.begin('here', 'ann', 2000), { retryAfterMs: 4000 });
});

test('an address that tries many names is slowed too', () => {
  const attempts = new SignInAttempts();
  for (let count = 0; count < 30; count++) attempts.begin('here', `user-${count}`, 0);
  assert.throws(() => attempts.begin('here', 'next', 0), { status: 429 });
});
