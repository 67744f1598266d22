// The choice of the transactional ids that may expire early.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wallMs } from '../../../common/base/brand.ts';
import { SupersededIds } from './superseded-ids.ts';
import type { Transaction, TransactionState } from './transaction.ts';

const hourMs = 3_600_000;
const now = wallMs(1_000 * hourMs);
const config = { transactionMaxTimeoutMs: 900_000 };

/** The ids were used in this order, ten seconds apart. The last one was used `idleMs` ago. */
const used = (names: readonly string[], idleMs: number, state: TransactionState = 'CompleteCommit') =>
  names.map(
    (transactionalId, at) =>
      ({
        transactionalId,
        state,
        producerEpoch: 0,
        clientVersion: 0,
        lastUpdateMs: now - idleMs - 10_000 * (names.length - 1 - at),
      }) as Transaction,
  );

const numbered = (prefix: string, from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) => `${prefix}${from + at}`);

function superseded(transactions: readonly Transaction[], idBytes = 0, limits = config): SupersededIds {
  const ids = new SupersededIds(limits, now, idBytes);
  for (const transaction of transactions) ids.add(transaction);
  return ids;
}

/** The oldest first. */
const expiring = (...args: Parameters<typeof superseded>): string[] =>
  superseded(...args)
    .all.sort((a, b) => a.lastUpdateMs - b.lastUpdateMs)
    .map(({ transactionalId }) => transactionalId);

test('each subtask keeps its last eight ids, in whatever order they are stored', () => {
  const all = [...used(numbered('a-0-', 0, 20), 5 * hourMs), ...used(numbered('a-1-', 0, 10), 2 * hourMs)];
  const expected = [...numbered('a-0-', 0, 12), ...numbered('a-1-', 0, 2)];
  assert.deepEqual(expiring(all), expected);
  assert.deepEqual(expiring(all.toReversed()), expected);
});

test('two jobs whose prefixes differ only in a number are two series', () => {
  const all = [
    ...used(numbered('job1-0-', 0, 8), 5 * hourMs),
    ...used(numbered('job2-0-', 0, 8), 2 * hourMs),
  ];
  assert.deepEqual(expiring(all), []);
});

test('the empty ids of failed restores do not displace the last commits', () => {
  const all = [...used(['a-0-1'], 5 * hourMs), ...used(numbered('a-0-', 2, 12), 2 * hourMs, 'Empty')];
  assert.deepEqual(expiring(all), ['a-0-2', 'a-0-3']);
});

test('an id stays for as long as its producer may repeat the commit', () => {
  const all = used(numbered('a-0-', 0, 400), 0);
  assert.equal(expiring(all).at(-1), 'a-0-309');
  assert.equal(expiring(all, 0, { transactionMaxTimeoutMs: 1_000 }).at(-1), 'a-0-309');
  assert.equal(expiring(all, 0, { transactionMaxTimeoutMs: hourMs }).at(-1), 'a-0-39');
});

test('an id stays if its epoch may fence an earlier producer', () => {
  const goes = (state: TransactionState, producerEpoch: number, clientVersion: number): boolean => {
    const all = used(numbered('a-0-', 0, 9), 2 * hourMs, state);
    return expiring(all.map((one) => ({ ...one, producerEpoch, clientVersion }))).length > 0;
  };
  assert.deepEqual([goes('CompleteCommit', 0, 0), goes('CompleteCommit', 1, 2)], [true, true]);
  assert.deepEqual(
    [goes('CompleteCommit', 1, 0), goes('CompleteCommit', 2, 2), goes('Empty', 1, 2)],
    [false, false, false],
  );
});

test('a sample finds the time of the oldest ids', () => {
  const all = used(numbered('a-0-', 10_000, 30_008), 2 * hourMs);
  const ids = superseded(all.toReversed());
  const countOf = (wanted: number): number => {
    const usedUntil = ids.timeOfOldest(wanted * 299);
    return ids.all.filter(({ lastUpdateMs }) => lastUpdateMs <= usedUntil).length;
  };
  assert.ok(Math.abs(countOf(1_000) - 1_000) <= 20, `${countOf(1_000)} ids`);
  assert.equal(countOf(50_000), 20_000);
});

test('names that differ only in a UUID or a time are one series', () => {
  for (const nameOf of [
    (at: number) => `app-0a1b2c3d-abcd-4ef0-8123-${String(at).padStart(12, '0')}-1`,
    (at: number) => `run-${1_700_000_000 + at}-0`,
  ]) {
    const names = Array.from({ length: 9 }, (_, at) => nameOf(at));
    assert.deepEqual(expiring(used(names, 2 * hourMs)), [names[0]]);
  }
});

test('open transactions stay, and a name without a number stays until its regular expiry', () => {
  for (const state of ['Ongoing', 'PrepareCommit', 'PrepareAbort'] as const)
    assert.deepEqual(expiring(used(numbered('a-0-', 0, 20), 200 * hourMs, state)), []);
  assert.deepEqual(
    expiring(
      used(
        Array.from('ghijklmnopq', (letter) => `app-${letter}`),
        100 * hourMs,
      ),
    ),
    [],
  );
});

test('a series is found among more single ids than the search remembers', () => {
  const singles = Array.from({ length: 3_000 }, (_, at) => `batch${at}-0-1`);
  const all = used([...singles, ...numbered('a-0-', 0, 9)], 2 * hourMs);
  assert.deepEqual(expiring(all), ['a-0-0']);
});

test('the idle threads of an application keep their ids beside a leak of newer ones', () => {
  const threads = used(numbered('app-0a1b2c3d-abcd-4ef0-8123-0a1b2c3d4e5f-', 1, 33), 20 * hourMs);
  const leak = used(numbered('job-', 0, 2_000), 2 * hourMs);
  assert.deepEqual(expiring([...threads, ...leak], 300 * 20_000).slice(0, 2), ['job-100', 'job-101']);
});
