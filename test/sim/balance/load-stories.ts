// A busy broker loses leaderships, and later replicas. The balancer names a partition that no move helps, and obeys people.

import assert from 'node:assert/strict';

import { day, gb, hour, LoadedCluster, mb, minute, type TopicUse } from './loaded-cluster.ts';
import { assertStill, copiesIn } from './shop.ts';

export const loadStories: Map<string, () => void> = new Map();

const times = <Item>(count: number, itemOf: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => itemOf(at));
const busy: TopicUse = { bytesPerSecond: () => 2 * mb, sizeBytes: () => gb };

/** Broker 1 leads all busy partitions. The others lead as many idle ones. */
function withBusyLeader(by: 'load' | 'count' = 'load'): LoadedCluster {
  const cluster = LoadedCluster.of('abc', by);
  cluster.addOn(
    'busy',
    times(12, () => [1, 2, 3]),
    busy,
  );
  cluster.addOn(
    'idle',
    times(24, (at) => (at % 2 === 0 ? [2, 3, 1] : [3, 1, 2])),
  );
  return cluster;
}

/** Brokers 1 and 2 have all replicas of the busy partitions, so new leaders do not help. */
function withBusyPair(use = busy): LoadedCluster {
  const cluster = LoadedCluster.of('----');
  cluster.addOn(
    'busy',
    times(16, (at) => (at % 2 === 0 ? [1, 2] : [2, 1])),
    use,
  );
  cluster.addOn(
    'idle',
    times(16, (at) => (at % 2 === 0 ? [3, 4] : [4, 3])),
  );
  return cluster;
}

function assertRelieved(cluster: LoadedCluster): void {
  const shares = cluster.busyShares();
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  assert.ok(Math.max(...shares) <= 1.25 * mean, `a broker stays overloaded: ${shares.join()}`);
}

loadStories.set(
  'busy leaders on one broker spread after three minutes and within five, without a copy',
  () => {
    const cluster = withBusyLeader();
    assertStill(cluster, 3 * minute, 'the excess is new');
    cluster.run(2 * minute);
    assertRelieved(cluster);
    assert.ok(cluster.moves.every(({ reason, added }) => reason === 'load' && added.length === 0));
    assert.match(cluster.moves[0]!.message, /^Broker 1 is \d+% busy, and has 1\.\d times the mean load\.$/);
    assertStill(cluster, hour, 'the load is even');
  },
);

loadStories.set('replicas move only after 15 minutes, and not if new leaders suffice', () => {
  const pair = withBusyPair({ ...busy, bytesPerSecond: () => 3 * mb });
  assertStill(pair, 15 * minute, 'the excess is too new for a copy');
  pair.run(20 * minute);
  assertRelieved(pair);
  assertStill(pair, hour, 'the load is even');

  const cluster = LoadedCluster.of('----');
  cluster.addOn(
    'busy',
    times(12, (at) => [1, 2 + (at % 3)]),
    busy,
  );
  cluster.addOn(
    'other',
    times(6, (at) => [2 + (at % 3), 2 + ((at + 1) % 3)]),
    busy,
  );
  cluster.run(hour);
  assertRelieved(cluster);
  assert.deepEqual(copiesIn(cluster.moves), []);
});

loadStories.set('a copy begins only when the excess has lasted as long as the copy will take', () => {
  const cluster = withBusyPair({ ...busy, sizeBytes: () => 80 * gb });
  for (const id of [1, 2, 3, 4]) cluster.diskBytes.set(id, 10_000 * gb);
  assertStill(cluster, 40 * minute, 'the copy takes longer than the excess has lasted');
  cluster.run(10 * minute);
  assert.ok(cluster.copies().length > 0);
});

loadStories.set(
  'an uneven load stays while the busiest broker has capacity left, or while a broker reports no load',
  () => {
    const quiet = withBusyLeader();
    quiet.uses.set('busy', { bytesPerSecond: () => mb });
    assertStill(quiet, hour, 'no broker is busy');
    const mixed = withBusyLeader();
    mixed.unmeasured.add(3);
    assertStill(mixed, hour, 'a broker reports no load');
  },
);

loadStories.set('a short burst moves nothing, and a new controller measures anew', () => {
  const cluster = withBusyLeader();
  cluster.uses.set('busy', {
    bytesPerSecond: (_, nowMs) => (nowMs % (10 * minute) < 2 * minute ? 2 * mb : 0),
  });
  assertStill(cluster, hour, 'each burst is short');
  cluster.uses.set('busy', busy);
  cluster.run(2 * minute);
  cluster.changeController();
  assertStill(cluster, 3 * minute, 'the controller is new');
  cluster.run(2 * minute);
  assertRelieved(cluster);
});

/** Every `turnMs`, the traffic goes to the partitions that one broker leads. Returns the shortest time between two moves of a partition. */
function shortestRest(cluster: LoadedCluster, turnMs: number, ms: number, copies: boolean): number {
  for (let turn = 0; cluster.nowMs < ms; turn++) {
    const id = 1 + (turn % cluster.image.brokers.size);
    const isBusy = cluster.partitions('busy').map(({ replicas }) => replicas[0] === id);
    // The peaks of earlier turns would hold the copies back, so each turn has much more traffic.
    const rate = (30 * mb * (copies ? 4 ** turn : 1)) / Math.max(1, isBusy.filter(Boolean).length);
    cluster.uses.set('busy', { bytesPerSecond: (partition) => (isBusy[partition] === true ? rate : 0) });
    cluster.run(turnMs);
  }
  const moves = cluster.moves.filter(({ added }) => added.length > 0 === copies);
  const rests = [...Map.groupBy(moves, ({ partition }) => partition).values()].flatMap((ofOne) =>
    ofOne.slice(1).map(({ atMs }, at) => atMs - ofOne[at]!.atMs),
  );
  assert.ok(rests.length > 0, 'no partition has moved twice');
  return Math.min(...rests);
}

loadStories.set('a partition rests for 15 minutes after a new leader, and for six hours after a copy', () => {
  const leaders = LoadedCluster.of('abc');
  leaders.add('busy', 24, 3);
  assert.ok(shortestRest(leaders, 5 * minute, hour, false) >= 15 * minute, 'a partition does not rest');
  const replicas = LoadedCluster.of('---');
  replicas.reportMs = minute;
  replicas.add('busy', 24, 1);
  assert.ok(shortestRest(replicas, hour, 12 * hour, true) >= 6 * hour, 'a partition does not rest');
});

loadStories.set(
  'a skewed nightly batch job moves partitions in its first two nights, and then no more',
  () => {
    const cluster = LoadedCluster.of('abcabc');
    cluster.reportMs = 10 * minute;
    const isBetween = (nowMs: number, from: number, to: number): boolean =>
      nowMs % day >= from * hour && nowMs % day < to * hour;
    cluster.add('orders', 48, 3, {
      bytesPerSecond: (_, nowMs) => (isBetween(nowMs, 8, 20) ? 1.3 : 0.1) * mb,
    });
    cluster.add('batch', 24, 3, {
      bytesPerSecond: (partition, nowMs) => (isBetween(nowMs, 2, 4) ? (18 * mb) / (1 + partition) : 0),
      sizeBytes: () => gb,
    });
    cluster.run(2 * day);
    assert.ok(cluster.moves.length > 0, 'the job needs no move');
    assertStill(cluster, 3 * day, 'each night has the same load');
  },
);

loadStories.set('the leaderships of coordinators move last', () => {
  const cluster = withBusyLeader();
  cluster.addOn(
    '__consumer_offsets',
    times(2, () => [1, 2, 3]),
    { bytesPerSecond: () => 3 * mb },
  );
  cluster.run(10 * minute);
  assertRelieved(cluster);
  assert.deepEqual(cluster.leaders('__consumer_offsets'), [1, 1]);
});

loadStories.set('a broker with half a core ends as busy as the others', () => {
  const cluster = LoadedCluster.of('----');
  cluster.cores.set(1, 0.5);
  cluster.add('busy', 48, 2, { bytesPerSecond: () => mb });
  cluster.run(hour);
  assertRelieved(cluster);
  const speeds = cluster.status!.brokers.map(({ speed }) => speed);
  assert.deepEqual(speeds, [1, 1, 1, 1], 'a small broker counts as a slow one');
});

loadStories.set('by count, the status suggests the moves for load, and nothing moves', () => {
  const cluster = withBusyLeader('count');
  assertStill(cluster, hour, 'the cluster balances by count');
  const { moves } = cluster.status!;
  assert.ok(
    moves.length > 0 && moves.every(({ state, reason }) => state === 'suggested' && reason === 'load'),
  );
  cluster.configure('', 'caudal.balance.by', 'load');
  cluster.run(minute);
  assertRelieved(cluster);
});

loadStories.set('each of the two switches stops new leaders for load, but no drain', () => {
  for (const name of ['autoLeaderRebalanceEnable', 'autoReplicaRebalanceEnable']) {
    const cluster = withBusyLeader();
    cluster.staticConfig = { [name]: false };
    assertStill(cluster, hour, `${name} is false`);
    cluster.staticConfig = {};
    cluster.run(5 * minute);
    assertRelieved(cluster);

    const pair = withBusyPair();
    pair.staticConfig = { [name]: false };
    pair.configure(4, 'broker.drain', 'true');
    pair.run(10 * minute);
    assert.equal(pair.replicaCounts()[4], 0);
  }
});

loadStories.set(
  'an excluded topic moves neither for load nor for a new broker, but leaves a drained one',
  () => {
    const cluster = withBusyLeader();
    cluster.configureTopic('busy', 'caudal.balance.enable', 'false');
    assertStill(cluster, 20 * minute, 'its topic is excluded');
    assert.deepEqual(cluster.waits(), ['assigned 1']);
    cluster.grow('a');
    cluster.settle();
    assert.deepEqual([cluster.replicaCounts('busy')[4], cluster.replicaCounts('idle')[4]], [0, 12]);
    cluster.configure(1, 'broker.drain', 'true');
    cluster.settle();
    assert.equal(cluster.replicaCounts()[1], 0);
  },
);

for (const by of ['load', 'count'] as const)
  loadStories.set(`by ${by}, an assignment stays for a day, also under a new controller`, () => {
    const cluster = LoadedCluster.of('----', by);
    cluster.reportMs = 5 * minute;
    cluster.createOn(
      'created',
      times(6, () => [1, 2]),
    );
    cluster.add('reassigned', 6, 2, busy);
    cluster.uses.set('created', busy);
    for (let partition = 0; partition < 6; partition++) cluster.assign('reassigned', partition, [1, 2]);
    assertStill(cluster, day / 2, 'a person has assigned it');
    cluster.changeController();
    assertStill(cluster, day / 2 - minute, 'a person has assigned it');
    assert.deepEqual(cluster.replicaCounts(), { 1: 12, 2: 12, 3: 0, 4: 0 });
    cluster.run(hour);
    assertRelieved(cluster);
  });

const hotCases: readonly (readonly [cause: string, partitions: number, use: TopicUse, cure: RegExp])[] = [
  ['key', 12, { bytesPerSecond: (partition) => (partition === 0 ? 24 * mb : 0.2 * mb) }, /will not help/],
  ['partitions', 1, { bytesPerSecond: () => 24 * mb }, /Add partitions/],
  ['reads', 1, { bytesPerSecond: () => 4 * mb, readers: 30 }, /client\.rack/],
  ['small-batches', 1, { bytesPerSecond: () => 0.6 * mb, batchBytes: 200 }, /linger\.ms/],
];

for (const [cause, partitions, use, cure] of hotCases)
  loadStories.set(
    `a hot partition with the cause "${cause}" is named with its cure, and nothing moves`,
    () => {
      const cluster = LoadedCluster.of('abcabc');
      cluster.add('hot', partitions, 3, use);
      cluster.add('quiet', 24, 3, { bytesPerSecond: () => 10_000 });
      assertStill(cluster, hour, 'no move helps');
      const { hotPartitions } = cluster.status!;
      const expected = { topic: 'hot', partition: 0, brokerId: cluster.leaders('hot')[0], cause };
      assert.equal(hotPartitions.length, 1);
      assert.partialDeepStrictEqual(hotPartitions[0], expected);
      assert.match(hotPartitions[0]!.cure, cure);
      assert.match(cluster.rebalance('plan').notes.join(), /keep much more load than the others/);
    },
  );

loadStories.set('a busy broker with many equal partitions has no hot one', () => {
  const cluster = withBusyLeader('count');
  cluster.run(minute);
  assert.ok(cluster.status!.brokers[0]!.busyShare > 0.7);
  assert.deepEqual(cluster.status!.hotPartitions, []);
});

loadStories.set('a partition stays hot while its broker is only a little less busy', () => {
  let bytesPerSecond = 24 * mb;
  const cluster = LoadedCluster.of('abc');
  cluster.add('hot', 1, 3, { bytesPerSecond: () => bytesPerSecond });
  const seen: [busyShare: number, isHot: boolean][] = [];
  for (; bytesPerSecond > mb; bytesPerSecond *= 0.95) {
    cluster.run(2 * minute);
    const { brokers, hotPartitions } = cluster.status!;
    seen.push([Math.max(...brokers.map(({ busyShare }) => busyShare)), hotPartitions.length > 0]);
  }
  assert.ok(seen.some(([busyShare, isHot]) => isHot && busyShare < 0.68));
  assert.ok(seen.every(([busyShare, isHot]) => !isHot || busyShare > 0.5));
});
