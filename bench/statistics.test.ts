// Tests the median and the spread of the figures of an experiment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasStoppedImproving, spreadOf } from './statistics.ts';

test('the median of an odd count is the middle value, and of an even count the mean of the two middle values', () => {
  assert.deepEqual(spreadOf([10, 2, 30]), { median: 10, min: 2, max: 30 });
  assert.deepEqual(spreadOf([4, 1, 3, 2]), { median: 2.5, min: 1, max: 4 });
  assert.deepEqual(spreadOf([7]), { median: 7, min: 7, max: 7 });
});

test('spreadOf throws without figures and for NaN', () => {
  assert.throws(() => spreadOf([]), /cannot compute a median of \[\]/);
  assert.throws(() => spreadOf([1, Number.NaN]), /cannot compute a median of \[1,NaN\]/);
});

test('a series has stopped improving only after six runs, of which the last three are no better', () => {
  assert.equal(hasStoppedImproving([9, 9, 9, 9, 9], 'higher'), false);
  assert.equal(hasStoppedImproving([1, 5, 8, 9, 9, 9], 'higher'), false);
  assert.equal(hasStoppedImproving([1, 5, 9, 10, 9, 10, 9, 9], 'higher'), true);
  assert.equal(hasStoppedImproving([9, 8, 7, 6, 5, 4], 'lower'), false);
  assert.equal(hasStoppedImproving([9, 4, 4, 4, 5, 4, 4], 'lower'), true);
});

test('three slow runs do not end a long series that still rises', () => {
  const rising = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 11, 11, 11];
  assert.equal(hasStoppedImproving(rising, 'higher'), false);
  assert.equal(hasStoppedImproving([...rising, ...Array(10).fill(11)], 'higher'), true);
});
