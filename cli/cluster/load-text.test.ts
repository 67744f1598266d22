/** The texts of load, of the balancer's work, and of the plan of a rebalance. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  describeBalanceResponse,
  type DescribeBalanceResponseBroker,
  describeBalanceResponseBroker,
  describeBalanceResponseMove,
} from '../../common/protocol/generated/describe-balance.ts';
import { rebalanceResponse, rebalanceResponseBroker } from '../../common/protocol/generated/rebalance.ts';
import { balancerBlocks, loadBlocks } from './load-text.ts';
import { planText } from './rebalance-text.ts';

const mib = 1024 ** 2;

function loadRows(
  ...brokers: (readonly [busyShare: number, loadMib: number, capacity?: number])[]
): string[] {
  const described = brokers.map(([busyShare, loadMib, capacity = 1], at) =>
    describeBalanceResponseBroker({
      brokerId: at + 1,
      isMeasured: true,
      busyShare,
      capacity,
      load: loadMib * mib,
      usedBytes: 30,
      totalBytes: 100,
      busiest:
        loadMib > 0 ? [{ topic: 'orders', partition: at, isLeader: true, load: (loadMib * mib) / 2 }] : [],
    }),
  );
  return loadBlocks(describeBalanceResponse({ brokers: described }))[0]!
    .trimEnd()
    .split('\n');
}

test('a hot broker has a long bar, a mark and its busiest partition', () => {
  assert.deepEqual(loadRows([0.91, 60], [0.3, 30], [0, 0]), [
    'BROKER  BUSY             IO  WAIT  LOAD        SHARE  DISK  BUSIEST         NOTE',
    '     1  #########.  91%  -   -     60.0 MiB/s  67%    30%   orders-0 (50%)  HOT: 2.0 times the mean load',
    '     2  ###.......  30%  -   -     30.0 MiB/s  33%    30%   orders-1 (50%)',
    '     3  ..........   0%  -   -     0 B/s       0%     30%   -',
  ]);
});

test('a broker is not hot if it has capacity left, if all are busy, or if it has more cores', () => {
  assert.doesNotMatch(loadRows([0.4, 60], [0.1, 1]).join(), /HOT|\) +BUSY/);
  assert.doesNotMatch(loadRows([0.6, 50], [0.6, 10, 0.2]).join(), /HOT/);
  for (const row of loadRows([0.9, 50], [0.9, 50]).slice(1)) assert.match(row, /\) +BUSY$/);
  assert.doesNotMatch(loadRows([0, 0], [0, 0]).join(), /NaN/);
});

test('a broker is overloaded if requests wait for it, however busy its CPU is', () => {
  const rowOf = (shares: Partial<DescribeBalanceResponseBroker>): string => {
    const brokers = [describeBalanceResponseBroker({ isMeasured: true, ...shares })];
    return loadBlocks(describeBalanceResponse({ brokers }))[0]!.split('\n')[1]!;
  };
  assert.match(
    rowOf({ busyShare: 0.1, diskBusyShare: 0.98, waitShare: 0.9 }),
    /10% +98% +90% .* OVERLOADED$/,
  );
  assert.match(rowOf({ busyShare: 0.1, diskBusyShare: 0.8, waitShare: 0.1 }), /- +BUSY$/);
  assert.match(rowOf({ busyShare: 0.8, lagMs: 80, waitShare: 0 }), /- +BUSY$/);
  assert.match(rowOf({ busyShare: 0.8, lagMs: 80 }), /- +OVERLOADED$/, 'a broker of release 0.5.0');
});

test('a slow broker has a note, also while it is idle', () => {
  const brokers = [describeBalanceResponseBroker({ isMeasured: true, speed: 0.25 })];
  assert.match(loadBlocks(describeBalanceResponse({ brokers }))[0]!, / slow: it counts as 25% of its size$/m);
});

test('a calm cluster adds no text, and a cluster without reports has no table of loads', () => {
  const old = describeBalanceResponseMove({ topic: 'orders', state: 'done', ageMs: 3_600_000 });
  const balance = describeBalanceResponse({ brokers: [describeBalanceResponseBroker()], moves: [old] });
  assert.deepEqual([...loadBlocks(balance), ...balancerBlocks(balance, false)], []);
  assert.match(balancerBlocks(balance, true).join(), /have ended:\n.*\norders /);
});

test('the status names planned and suggested moves, waits, hot partitions and unequal racks, without control characters', () => {
  const move = {
    topic: 'orders',
    before: [1, 2],
    after: [4, 2],
    reason: 'load',
    message: 'Broker 1 is busy.',
  };
  const hot = {
    topic: 'clicks',
    partition: 3,
    brokerId: 1,
    share: 0.8,
    cause: 'key',
    cure: 'Split that key.',
  };
  const balance = describeBalanceResponse({
    plannedMoves: 70,
    plannedBytes: 3 * 1024 * mib,
    moves: [...Array.from({ length: 6 }, () => 'planned'), 'suggested'].map((state) =>
      describeBalanceResponseMove({ ...move, state }),
    ),
    waits: [{ reason: 'no-space', brokerId: 2, partitions: 9, topic: '', partition: 0, message: 'No room.' }],
    hotPartitions: [{ ...hot, client: 'shop\n\u001b[2J' }],
    unequalRacks: 'The racks differ.',
  });
  const [planned, waits, hotPartition, racks, suggested] = balancerBlocks(balance, false);
  assert.match(
    planned!,
    /^Moves that wait for their turn: 70, with 3.0 GiB to copy\n.*\n(orders +0 +1,2 -> 4,2 +planned +load: Broker 1 is busy.\n){5}Add -o wide/,
  );
  assert.equal(waits, 'Partitions on broker 2 that cannot move: 9. No room.\n');
  assert.match(
    hotPartition!,
    /^Partition clicks-3 is hot: it causes 80% .* is "shop[ -~]+"\.\nSplit that key\.\n$/,
  );
  assert.equal(racks, 'The racks differ.\n');
  assert.match(suggested!, /caudal.balance.by=load`, it would move:\n.*\norders .* suggested /);
});

test('a plan shows its first moves, each broker before and after, its notes and its sums', () => {
  const gib = 1024 * mib;
  const move = { topic: 'orders', partition: 0, before: [1], after: [2], message: 'Why.', copyBytes: gib };
  const broker = rebalanceResponseBroker({
    brokerId: 2,
    loadAfter: 5 * mib,
    replicasAfter: 25,
    usedBytesBefore: 0,
    usedBytesAfter: 25 * gib,
    totalBytes: 100 * gib,
  });
  const plan = rebalanceResponse({
    isMeasured: true,
    moveCount: 30,
    copyCount: 25,
    copyBytes: 25 * gib,
    moves: Array.from({ length: 30 }, () => move),
    brokers: [broker],
    notes: ['A note.'],
  });
  const text = planText(plan, false);
  assert.match(text, /REASON\n(orders +0 +1 -> 2 +1.0 GiB +Why.\n){20}and 10 more\n/);
  assert.match(text, /\n +2 +- +0 B\/s -> 5.0 MiB\/s +0 -> 25 +0 +0% -> 25%\n\nA note.\n/);
  assert.match(
    text,
    /\nMoves: 30, with 25.0 GiB to copy. Moves that only change the leader: 5.\n.* 14m 55s or more.\n$/,
  );
  assert.match(planText({ ...plan, copyCount: 30 }, false), /\nMoves: 30, with 25.0 GiB to copy.\n/);
  assert.match(planText({ ...plan, copyCount: 0 }, false), /\nMoves: 30. Only leaders change, so nothing/);
  assert.doesNotMatch(planText(plan, true), /and \d+ more/);
  assert.doesNotMatch(planText({ ...plan, isMeasured: false }, false), /5.0 MiB/);
});
