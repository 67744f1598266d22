// Tests the median and the spread of the figures of an experiment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { spreadOf } from './statistics.ts';

test('the median of an odd count is the middle value, and of an even count the mean of the two middle values', () => {
  assert.deepEqual(spreadOf([10, 2, 30]), { median: 10, min: 2, max: 30 });
  assert.deepEqual(spreadOf([4, 1, 3, 2]), { median: 2.5, min: 1, max: 4 });
  assert.deepEqual(spreadOf([7]), { median: 7, min: 7, max: 7 });
});

test('spreadOf throws without figures and for NaN', () => {
  assert.throws(() => spreadOf([]), /cannot compute a median of \[\]/);
  assert.throws(() => spreadOf([1, Number.NaN]), /cannot compute a median of \[1,NaN\]/);
});
