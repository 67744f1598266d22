// The times at which a leader lists, deletes, uploads, and ends its wait for the bucket.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bucketLimits } from '../../../limits.ts';
import { DeletionDelay } from './deletion-delay.ts';
import { type ListingFacts, ListingSchedule } from './listing-schedule.ts';
import { electionWait, type WaitingReplica } from './unclean-election.ts';
import { UploadMemory } from './upload-memory.ts';

const quiet: ListingFacts = {
  damagesVersion: 0,
  hasGaps: () => false,
  mayWrite: true,
  deletableBelow: 0,
  hasEndedPeriod: () => false,
  deletesInvalid: () => false,
};
const listed = { damagesVersion: 0, firstEnd: 100, hasInvalid: true };

test('a leader lists again only for a reason, and not within 10 s', () => {
  const schedule = new ListingSchedule();
  schedule.onListed(0, listed, false);
  const rows: [number, Partial<ListingFacts>, boolean][] = [
    [1e9, {}, false],
    [9_999, { deletableBelow: 100 }, false],
    [10_000, { deletableBelow: 99 }, false],
    [10_000, { deletableBelow: 100 }, true],
    [10_000, { deletableBelow: 100, mayWrite: false }, false],
    [10_000, { damagesVersion: 1, mayWrite: false }, true],
    [10_000, { hasEndedPeriod: () => true }, true],
    [10_000, { deletesInvalid: () => true }, true],
    [29_999, { hasGaps: () => true }, false],
    [30_000, { hasGaps: () => true }, true],
  ];
  for (const [now, facts, isDue] of rows)
    assert.equal(schedule.isDue(now, { ...quiet, ...facts }), isDue, JSON.stringify([now, facts]));
});

test('a listing for a late put survives an earlier listing, and happens once', () => {
  const { lateRequestMs } = bucketLimits;
  const schedule = new ListingSchedule();
  schedule.onFailedRequest(0);
  schedule.onListed(1, listed, false);
  assert.equal(schedule.isDue(lateRequestMs - 1, quiet), false);
  assert.equal(schedule.isDue(lateRequestMs, quiet), true);
  schedule.onListed(lateRequestMs, listed, false);
  assert.equal(schedule.isDue(1e9, quiet), false);
  schedule.onSkippedDeletion();
  assert.equal(schedule.isDue(1e9, quiet), true);
});

test('a start allows deletions after the delay, and only while it is confirmed', () => {
  const delay = new DeletionDelay();
  for (const [now, start, below] of [
    [0, 10, 0],
    [59, 20, 0],
    [60, 20, 10],
    [61, 0, 0],
    [120, 20, 20],
  ] as const) {
    delay.tick(now, start, 60);
    assert.equal(delay.deletableBelow(start), below, `at ${now}`);
  }
});

test('a small upload does not overtake a large one that waits for memory', () => {
  const memory = new UploadMemory({ objectBytesMax: 8, uploadBytesMax: 10 });
  const admitted: number[] = [];
  for (const bytes of [6, 8, 1]) memory.reserve(bytes, () => void admitted.push(bytes));
  assert.deepEqual(admitted, [6]);
  memory.release(6);
  assert.deepEqual(admitted, [6, 8, 1]);
});

test('an elected replica waits beyond its limit only for the outcome of a transaction', () => {
  const waiting: WaitingReplica = {
    phase: 'comparing',
    waitedMs: 60_000,
    needsBucket: true,
    hasOpenTransaction: true,
  };
  const config = { caudalRemoteElectionWaitMs: 60_000, caudalRemoteElectionOpenTransactionsEnable: false };
  const rows: [Partial<WaitingReplica & typeof config>, string][] = [
    [{}, 'needs-outcome'],
    [{ waitedMs: 59_999 }, 'within-limit'],
    [{ caudalRemoteElectionWaitMs: -1 }, 'within-limit'],
    [{ phase: 'compared' }, 'over'],
    [{ hasOpenTransaction: false }, 'over'],
    [{ caudalRemoteElectionOpenTransactionsEnable: true }, 'over'],
    [{ needsBucket: false, waitedMs: 5_000 }, 'over'],
  ];
  for (const [change, wait] of rows)
    assert.equal(
      electionWait({ ...waiting, ...change }, { ...config, ...change }),
      wait,
      JSON.stringify(change),
    );
});
