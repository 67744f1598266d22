// The times at which a leader lists, deletes, uploads, and ends its wait for the bucket.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bucketLimits } from '../../../limits.ts';
import { DeletionDelay } from './deletion-delay.ts';
import { JobSlots } from './job-slots.ts';
import { type ListingFacts, type ListingKind, ListingSchedule } from './listing-schedule.ts';
import { electionWait, type WaitingReplica } from './unclean-election.ts';

const quiet: ListingFacts = {
  damagesVersion: 0,
  hasGaps: () => false,
  mayWrite: true,
  deletableBelow: 0,
  hasEndedPeriod: () => false,
  deletesInvalid: () => false,
};
const listed = {
  damagesVersion: 0,
  firstEnd: 100,
  hasInvalid: true,
  keptSinceMs: 1,
  innerKeptSinceMs: 2,
  hasLosses: false,
  pages: 0,
};

test('a leader lists again only for a reason, and not within 10 s', () => {
  const schedule = new ListingSchedule();
  schedule.onListed(0, listed, false);
  const rows: [number, Partial<ListingFacts>, ListingKind | undefined][] = [
    [1e9, {}, undefined],
    [9_999, { deletableBelow: 100 }, undefined],
    [10_000, { deletableBelow: 99 }, undefined],
    [10_000, { deletableBelow: 100 }, 'ends'],
    [10_000, { hasEndedPeriod: (sinceMs) => sinceMs === 1 }, 'ends'],
    [10_000, { deletableBelow: 100, mayWrite: false }, undefined],
    [10_000, { damagesVersion: 1, mayWrite: false }, 'whole'],
    [10_000, { hasEndedPeriod: () => true }, 'whole'],
    [10_000, { deletesInvalid: () => true }, 'whole'],
    [29_999, { hasGaps: () => true }, undefined],
    [30_000, { hasGaps: () => true }, 'whole'],
  ];
  for (const [now, facts, kind] of rows)
    assert.equal(schedule.due(now, { ...quiet, ...facts }), kind, JSON.stringify([now, facts]));
});

test('a listing for a late put survives an earlier listing, and happens once', () => {
  const { lateRequestMs } = bucketLimits;
  const schedule = new ListingSchedule();
  schedule.onFailedRequest(0);
  schedule.onListed(1, listed, false);
  assert.equal(schedule.due(lateRequestMs - 1, quiet), undefined);
  assert.equal(schedule.due(lateRequestMs, quiet), 'ends');
  schedule.onListed(lateRequestMs, listed, false);
  assert.equal(schedule.due(1e9, quiet), undefined);
  schedule.onSkippedDeletion();
  assert.equal(schedule.due(1e9, quiet), 'ends');
});

test('after a loss, each listing is whole until no late put can arrive', () => {
  const schedule = new ListingSchedule();
  const expired = { ...quiet, deletableBelow: 100 };
  schedule.onListed(0, { ...listed, hasLosses: true }, true);
  assert.equal(schedule.due(10_000, expired), 'whole');
  assert.equal(schedule.due(bucketLimits.lateRequestMs, quiet), 'whole');
  schedule.onListed(bucketLimits.lateRequestMs, { ...listed, hasLosses: true }, false);
  assert.equal(schedule.due(1e9, expired), 'ends');
});

test('the search for a missing object lists at most one page a second', () => {
  const schedule = new ListingSchedule();
  schedule.onListed(0, { ...listed, pages: 470 }, false);
  assert.equal(schedule.due(499_999, { ...quiet, hasGaps: () => true }), undefined);
  assert.equal(schedule.due(500_000, { ...quiet, hasGaps: () => true }), 'whole');
});

test('a free slot goes to the first waiting partition that still wants it', () => {
  const slots = new JobSlots(1);
  const woken: string[] = [];
  const ask = (name: string): boolean =>
    slots.take(() => {
      woken.push(name);
      if (name !== 'busy') ask(name);
    });
  assert.deepEqual(['first', 'busy', 'second', 'third'].map(ask), [true, false, false, false]);
  slots.release();
  assert.deepEqual(woken, ['busy', 'second']);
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
