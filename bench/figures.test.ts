/** Tests the figures, the factors and the leads that the pages show. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amountsOf, leadOf, pairFactorsOf } from './figures.ts';
import type { MeasureResult } from './pair-runner.ts';

/** `pairs` are the lowest and the highest ratio of a pair. */
function result(unit: string, theirs: number, ours: number, pairs = [ours / theirs]): MeasureResult {
  const only = (median: number) => ({ min: median, median, max: median });
  const ratio = { min: pairs[0]!, median: pairs[0]!, max: pairs.at(-1)! };
  return { measure: { key: 'key', row: 1, metric: '', unit }, theirs: only(theirs), ours: only(ours), ratio };
}

test('a higher rate leads, and a lower time or size', () => {
  assert.equal(leadOf(result('MB/s', 10, 20)), 'Caudal, by a factor of 2');
  assert.equal(leadOf(result('MB/s', 30, 20)), 'Kafka, by a factor of 1.5');
  assert.equal(leadOf(result('ms', 10, 20)), 'Kafka, by a factor of 2');
  assert.equal(leadOf(result('MB', 30, 10)), 'Caudal, by a factor of 3');
  assert.equal(leadOf(result('MB/s', 100, 101)), 'About level');
});

test('Caudal leads only if it won every pair, and Kafka if its median is better', () => {
  assert.equal(leadOf(result('MB/s', 10, 20, [0.9, 3])), 'Unclear: Caudal did not win every run');
  assert.equal(leadOf(result('ms', 20, 10, [0.4, 1.1])), 'Unclear: Caudal did not win every run');
  assert.equal(leadOf(result('ms', 10, 20, [0.9, 3])), 'Kafka, by a factor of 2');
});

test('a small gain in a single pair is no lead', () => {
  assert.equal(leadOf(result('ms', 12, 10)), 'Unclear: only one run');
  assert.equal(leadOf(result('ms', 12, 10, [0.8, 0.9])), 'Caudal, by a factor of 1.2');
});

test('the factor is the quotient of the figures as they are shown', () => {
  // The exact quotient is 1.2455, and the median of the pairs is 1.1.
  const rounded = result('MB/s', 100.49, 125.16, [1.1, 1.4]);
  assert.deepEqual(amountsOf(rounded), { theirs: '100 MB/s', ours: '125 MB/s' });
  assert.equal(leadOf(rounded), 'Caudal, by a factor of 1.3');
});

test('the factors of single pairs have the direction of the factor', () => {
  assert.equal(pairFactorsOf(result('MB/s', 10, 20, [0.9, 3])), '0.9 to 3');
  assert.equal(pairFactorsOf(result('ms', 20, 10, [0.25, 1.25])), '0.8 to 4');
});

test('both figures have three digits and the same unit', () => {
  assert.deepEqual(amountsOf(result('ms', 8832, 59.14)), { theirs: '8,830 ms', ours: '59.1 ms' });
  assert.deepEqual(amountsOf(result('ms', 8832, 1500)), { theirs: '8.83 s', ours: '1.5 s' });
  assert.deepEqual(amountsOf(result('us', 144, 1954)), { theirs: '0.144 ms', ours: '1.95 ms' });
});
