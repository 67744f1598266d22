// A broker whose disk limits it, or that is slower than the others, gets relief. It gets its share again when it has recovered.

import assert from 'node:assert/strict';

import { balanceMarksIn } from '../../../broker/core/metadata/balance-marks.ts';
import { day, gb, hour, LoadedCluster, mb, minute } from './loaded-cluster.ts';
import { assertEven, assertShares, assertStill } from './shop.ts';

export const slowStories: Map<string, () => void> = new Map();

/** Each broker is `busyShare` busy. A noisy neighbour then makes broker 1 so many times slower. */
function withNeighbour(slowness: number, busyShare = 0.4, by: 'load' | 'count' = 'load'): LoadedCluster {
  const cluster = LoadedCluster.of('abc', by);
  cluster.reportMs = 30_000;
  cluster.add('orders', 48, 3, { bytesPerSecond: () => 1.19 * busyShare * mb, sizeBytes: () => gb });
  cluster.run(5 * minute);
  cluster.slowness.set(1, slowness);
  return cluster;
}

function assertHasRoom(shares: readonly number[]): void {
  assert.ok(Math.max(...shares) < 0.85, `a broker stays overloaded: ${shares.join()}`);
}

slowStories.set('a slow broker sheds leaders, and gets them back after its recovery', () => {
  const cluster = withNeighbour(2.6);
  assertStill(cluster, 6 * minute, 'the broker has been slow only for a short time');
  cluster.run(4 * minute);
  assertHasRoom(cluster.busyShares());
  assert.match(cluster.moves[0]!.message, /^Broker 1 is \d+% busy, and is slower than the others\.$/);
  assert.equal(cluster.status!.brokers[0]!.capacity, 1);
  cluster.run(hour);
  assertStill(cluster, 3 * hour, 'the broker is still slow');
  cluster.changeController();
  assertStill(cluster, hour, 'the broker is still slow');
  cluster.slowness.delete(1);
  assertStill(cluster, 14 * minute, 'the recovery is new');
  cluster.run(2 * hour);
  assertEven(cluster.leaderCounts(), 0, 'leaders');
  assertStill(cluster, hour, 'the broker has its share');
});

const slowIds = (cluster: LoadedCluster): string[] => Object.keys(balanceMarksIn(cluster.image.configs).slow);

slowStories.set('no broker is taken for slow until the last one of release 0.5.0 is upgraded', () => {
  const cluster = withNeighbour(2.6);
  cluster.withoutWaitShare.add(3);
  cluster.run(hour);
  assert.deepEqual(slowIds(cluster), []);
  cluster.withoutWaitShare.clear();
  cluster.run(15 * minute);
  assert.deepEqual(slowIds(cluster), ['1']);
});

slowStories.set('a slow broker recovers although small writes keep each CPU busy', () => {
  const cluster = withNeighbour(2.6);
  cluster.run(10 * minute);
  assert.deepEqual(slowIds(cluster), ['1']);
  cluster.slowness.delete(1);
  cluster.ownFigures = () => ({ busyShare: 0.9 });
  cluster.run(3 * hour);
  assert.deepEqual(slowIds(cluster), []);
});

slowStories.set('a drain gives no leaders to a slow broker', () => {
  const cluster = withNeighbour(2.6);
  cluster.run(10 * minute);
  cluster.grow('c');
  const preferred = (): number => cluster.partitions().filter(({ replicas }) => replicas[0] === 1).length;
  const before = preferred();
  cluster.configure(3, 'broker.drain', 'true');
  cluster.onPlanned = () => assert.ok(preferred() <= before, 'the slow broker gets leaders');
  cluster.run(30 * minute);
  assert.ok(cluster.partitions().every(({ replicas }) => replicas.every((id) => id !== 3)));
});

slowStories.set('a slow broker may lead nothing after a scale-down, and the status tells why', () => {
  const cluster = withNeighbour(4);
  const byDay = cluster.uses.get('orders')!;
  const speeds = (): number[] => cluster.status!.brokers.slice(0, 3).map(({ speed }) => speed);
  cluster.grow('abc');
  cluster.run(hour);
  cluster.slowness.delete(1);
  cluster.uses.set('orders', { ...byDay, bytesPerSecond: () => 0 });
  for (const id of [4, 5, 6]) cluster.configure(id, 'broker.drain', 'true');
  cluster.run(2 * hour);
  assert.deepEqual(cluster.leaderCounts(), { 1: 0, 2: 24, 3: 24, 4: 0, 5: 0, 6: 0 });
  assert.deepEqual(
    speeds().map((speed) => speed < 1),
    [true, false, false],
    'the status does not name the slow broker',
  );
  cluster.uses.set('orders', byDay);
  cluster.run(4 * hour);
  assert.deepEqual(speeds(), [1, 1, 1]);
  assert.deepEqual(cluster.leaderCounts(), { 1: 16, 2: 16, 3: 16, 4: 0, 5: 0, 6: 0 });
});

slowStories.set('a neighbour that comes and goes moves the leaders once', () => {
  const cluster = withNeighbour(2.6);
  cluster.run(10 * minute);
  for (let round = 0; round < 10; round++) {
    cluster.slowness.set(1, round % 2 === 0 ? 1 : 2.6);
    assertStill(cluster, 10 * minute, 'each recovery is short');
  }
  assertHasRoom(cluster.busyShares());
});

slowStories.set('a slow broker stays relieved in a busy cluster, and through quiet nights', () => {
  const cluster = withNeighbour(1.5, 0.72);
  const { bytesPerSecond } = cluster.uses.get('orders')!;
  const isNight = (nowMs: number): boolean => nowMs % day > 12 * hour;
  cluster.uses.set('orders', {
    bytesPerSecond: (at, nowMs) => (isNight(nowMs) ? 0 : bytesPerSecond!(at, nowMs)),
  });
  cluster.run(2 * hour);
  assert.ok(cluster.busyShares()[0]! < 0.95, 'a broker stays overloaded');
  cluster.reportMs = 2 * minute;
  assertStill(cluster, day, 'the broker is still slow');
});

slowStories.set(
  'a slower broker keeps its leaders while no request waits, or if the others have no room',
  () => {
    assertStill(withNeighbour(1.8), hour, 'no request waits');
    assertStill(withNeighbour(2.6, 0.9), hour, 'the others have no room');
    assertStill(withNeighbour(2.6, 0.4, 'count'), hour, 'the cluster balances by count');
  },
);

slowStories.set('brokers that still serve the partitions of running copies are not taken for slow', () => {
  const cluster = LoadedCluster.of('---');
  cluster.addOn('orders', [[1], [1], [1], [2], [3]], {
    bytesPerSecond: () => 13 * mb,
    sizeBytes: () => 40 * gb,
  });
  cluster.assign('orders', 0, [2]);
  cluster.assign('orders', 1, [3]);
  cluster.run(10 * minute);
  assert.equal(cluster.copies().length, 2);
  assert.deepEqual(balanceMarksIn(cluster.image.configs).slow, {}, 'a broker is taken for slow');
});

const diskBusyShares = (cluster: LoadedCluster): number[] =>
  Array.from(cluster.image.brokers.keys(), (id) => cluster.diskBusyShare(id));

/** Four brokers whose CPU has room, and whose disks take 10 MB/s. */
function withLimitedDisks(): LoadedCluster {
  const cluster = LoadedCluster.of('----');
  cluster.reportMs = 30_000;
  for (const id of [1, 2, 3, 4]) cluster.diskBytesPerSecond.set(id, 10 * mb);
  return cluster;
}

slowStories.set('a broker whose disk is busy loses replicas, although its CPU has room', () => {
  const cluster = withLimitedDisks();
  const pairs = (one: number, other: number): number[][] =>
    Array.from({ length: 16 }, (_, at) => (at % 2 === 0 ? [one, other] : [other, one]));
  // These disks are 62 % busy. From 65 % on, the wait share alone would cause the moves.
  cluster.addOn('busy', pairs(1, 2), { bytesPerSecond: () => 0.39 * mb, sizeBytes: () => gb });
  cluster.addOn('idle', pairs(3, 4));
  assert.ok(Math.max(...cluster.busyShares()) < 0.25);
  cluster.run(hour);
  assert.ok(
    Math.max(...diskBusyShares(cluster)) < 0.55,
    `a disk stays busy: ${diskBusyShares(cluster).join()}`,
  );
  assertStill(cluster, hour, 'the load is even');
});

slowStories.set(
  'a broker with a slow disk loses replicas, and gets them back only after its recovery',
  () => {
    const cluster = withLimitedDisks();
    cluster.add('orders', 48, 2, { bytesPerSecond: () => 0.17 * mb, sizeBytes: () => gb });
    cluster.diskBytesPerSecond.set(1, 4 * mb);
    cluster.run(hour);
    assertHasRoom(diskBusyShares(cluster));
    // Smaller batches at night keep the CPUs of the others busier than the slow disk.
    const byDay = cluster.uses.get('orders')!;
    cluster.uses.set('orders', { ...byDay, bytesPerSecond: () => 0.04 * mb, batchBytes: 300 });
    cluster.run(4 * hour);
    cluster.uses.set('orders', byDay);
    assertHasRoom(diskBusyShares(cluster));
    assertStill(cluster, hour, 'the disk is still slow');
    cluster.diskBytesPerSecond.set(1, 10 * mb);
    cluster.run(4 * hour);
    assertShares(cluster);
  },
);

slowStories.set('a partition is hot if it keeps the disk of its leader busy', () => {
  const cluster = withLimitedDisks();
  cluster.add('hot', 1, 1, { bytesPerSecond: () => 10 * mb });
  assertStill(cluster, hour, 'no move helps');
  assert.partialDeepStrictEqual(cluster.status!.hotPartitions, [{ topic: 'hot', cause: 'partitions' }]);
});
