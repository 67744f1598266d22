// The lanes of two clusters, also of those whose ids have the same hash.

import assert from 'node:assert/strict';
import test from 'node:test';
import { firstLaneId, laneOf, nextIdAfter } from './id-lanes.ts';

const clusterIds = Array.from({ length: 120 }, (_, index) => `cluster-${index}`);

test('a standby has another lane than its source, before and after a failback and after restores of either', () => {
  const lanesOf = (clusterId: string, sourceClusterId: string | undefined): number[] =>
    [0, 1, 19, 20].map((restores) => laneOf({ clusterId, sourceClusterId, restores }).number);
  for (const primary of clusterIds)
    for (const standby of clusterIds.filter((id) => id !== primary)) {
      const ofPrimary = new Set([...lanesOf(primary, undefined), ...lanesOf(primary, standby)]);
      assert.ok(ofPrimary.isDisjointFrom(new Set(lanesOf(standby, primary))), `${primary} and ${standby}`);
    }
});

test('two standbys of one primary have the same lane in about 1 of 10,000 cases', () => {
  const standbys = 2_000;
  const lanes = Map.groupBy(
    Array.from({ length: standbys }, (_, index) => `standby-${index}`),
    (clusterId) => laneOf({ clusterId, sourceClusterId: 'primary', restores: 0 }).number,
  );
  const pairs = lanes.values().reduce((sum, { length }) => sum + length * (length - 1), 0);
  const chance = pairs / (standbys * (standbys - 1));
  assert.ok(chance < 1 / 8_000, `1 in ${1 / chance}`);
});

test('20 restores in a row have different lanes', () => {
  const lanes = Array.from(
    { length: 20 },
    (_, restores) => laneOf({ clusterId: 'one', sourceClusterId: undefined, restores }).number,
  );
  assert.equal(new Set(lanes).size, 20);
});

test('the first history counts by one until it reaches the lanes, and all others begin there', () => {
  const after = (isFirst: boolean): number[] =>
    [0, 41, firstLaneId - 1, firstLaneId + 6, firstLaneId + 7].map((id) =>
      nextIdAfter(id, { number: 7, isFirst }),
    );
  assert.deepEqual(after(true), [1, 42, 100_000_007, 100_000_007, 100_010_007]);
  assert.deepEqual(after(false), [100_000_007, 100_000_007, 100_000_007, 100_000_007, 100_010_007]);
});
