// The ranges of two clusters, also of those whose ids have the same hash.

import assert from 'node:assert/strict';
import test from 'node:test';
import { firstRangeId, rangeOf, nextIdAfter } from './id-ranges.ts';

const clusterIds = Array.from({ length: 120 }, (_, index) => `cluster-${index}`);

test('a standby has another range than its source, before and after a failback and after restores of either', () => {
  const rangesOf = (clusterId: string, sourceClusterId: string | undefined): number[] =>
    [0, 1, 19, 20].map((restores) => rangeOf({ clusterId, sourceClusterId, restores }).number);
  for (const primary of clusterIds)
    for (const standby of clusterIds.filter((id) => id !== primary)) {
      const ofPrimary = new Set([...rangesOf(primary, undefined), ...rangesOf(primary, standby)]);
      assert.ok(ofPrimary.isDisjointFrom(new Set(rangesOf(standby, primary))), `${primary} and ${standby}`);
    }
});

test('two standbys of one primary have the same range in about 1 of 10,000 cases', () => {
  const standbys = 2_000;
  const ranges = Map.groupBy(
    Array.from({ length: standbys }, (_, index) => `standby-${index}`),
    (clusterId) => rangeOf({ clusterId, sourceClusterId: 'primary', restores: 0 }).number,
  );
  const pairs = ranges.values().reduce((sum, { length }) => sum + length * (length - 1), 0);
  const chance = pairs / (standbys * (standbys - 1));
  assert.ok(chance < 1 / 8_000, `1 in ${1 / chance}`);
});

test('20 restores in a row have different ranges', () => {
  const ranges = Array.from(
    { length: 20 },
    (_, restores) => rangeOf({ clusterId: 'one', sourceClusterId: undefined, restores }).number,
  );
  assert.equal(new Set(ranges).size, 20);
});

test('the first history counts by one until it reaches the ranges, and all others begin there', () => {
  const after = (isFirst: boolean): number[] =>
    [0, 41, firstRangeId - 1, firstRangeId + 6, firstRangeId + 7].map((id) =>
      nextIdAfter(id, { number: 7, isFirst }),
    );
  assert.deepEqual(after(true), [1, 42, 100_000_007, 100_000_007, 100_010_007]);
  assert.deepEqual(after(false), [100_000_007, 100_000_007, 100_000_007, 100_000_007, 100_010_007]);
});
