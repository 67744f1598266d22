// Where the plans lead when a disk is nearly full.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { BalancedCluster, idOf } from '../../../test/sim/metadata/balanced-cluster.ts';
import {
  describeLogDirsResponse,
  describeLogDirsResponseResult,
} from '../../../common/protocol/generated/describe-log-dirs.ts';
import { DiskUses } from './disk-uses.ts';

/** Runs a cluster for half an hour. It has four brokers, in two zones unless one is drained. Each begins with 12 replicas of one byte. */
function outcomeOf(capacities: readonly number[], drained?: number): { counts: number[]; moves: number } {
  let moves = 0;
  const cluster = new BalancedCluster(1, (plan) => {
    moves += plan.moves.length;
  });
  for (const [at, rack] of ['a', 'a', 'b', 'b'].entries())
    cluster.start(at + 1, drained === undefined ? rack : null);
  cluster.create('orders', 24, 2);
  if (drained !== undefined) cluster.configure(drained, 'broker.drain', 'true');
  const partitions = cluster
    .partitions()
    .map((_, partitionIndex) => ({ partitionIndex, partitionSize: 1, offsetLag: 0, isFutureKey: false }));
  for (let minute = 0; minute < 30; minute++) {
    cluster.disks = new DiskUses();
    for (const [at, totalBytes] of capacities.entries()) {
      const usableBytes = totalBytes - cluster.replicaCounts()[at + 1]!;
      const topics = [{ name: 'orders', partitions }];
      const results = [describeLogDirsResponseResult({ totalBytes, usableBytes, topics })];
      cluster.disks.onReport(idOf(at + 1), describeLogDirsResponse({ results }));
    }
    cluster.pass(60_000);
  }
  return { counts: Object.values(cluster.replicaCounts()), moves };
}

test('a nearly full disk loses replicas until a quarter is free, and does not get them back as its fair share', () => {
  assert.deepEqual(outcomeOf([13, 100, 100, 100]), { counts: [9, 15, 12, 12], moves: 3 });
});

test('relief fills no other disk, and gives up no zone', () => {
  assert.deepEqual(outcomeOf([13, 18, 100, 100]), { counts: [11, 13, 12, 12], moves: 1 });
  assert.equal(outcomeOf([13, 13, 100, 100]).moves, 0);
});

test('the replicas of a drained broker avoid a disk with little room', () => {
  const { counts, moves } = outcomeOf([15, 100, 100, 100], 4);
  assert.deepEqual([counts[0], counts[3], moves], [12, 0, 12]);
});
