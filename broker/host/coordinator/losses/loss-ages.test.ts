// Tests that a broker measures the age of each loss with its own clock.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { MonotonicMs, TopicId } from '../../../../common/base/brand.ts';
import { LossAges } from './loss-ages.ts';

const id = 't'.padEnd(22, 'A') as TopicId;

test('each loss ages from the moment at which the broker first sees it', () => {
  let now = 1_000;
  const ages = new LossAges({ monotonic: () => now as MonotonicMs });
  assert.equal(ages.observe(id, 0, 2), 0);
  now += 500;
  assert.deepEqual([ages.observe(id, 0, 4), ages.observe(id, 1, 2), ages.observe(id, 0, 2)], [0, 0, 500]);
  ages.forget(id);
  assert.equal(ages.observe(id, 0, 2), 0);
});
