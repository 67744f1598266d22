/** The checks and the limits of excuses that no planted bug reaches before another check fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simEpochMs } from '../../world/sim-clock.ts';
import { ClientHistory } from './client-history.ts';
import { keepsAll, type SentBatch, type SentTransaction, type TopicPromise } from './sent-records.ts';

const place = { topic: 'orders', partition: 0 };

function historyWith(promise: Partial<TopicPromise> = {}) {
  const time = { nowMs: 0 };
  const promiseOf = (): TopicPromise => ({ ...keepsAll, ...promise });
  const history = new ClientHistory({
    time,
    promiseOf,
    producerMs: 1_000,
    count: () => undefined,
  });
  const send = (transaction?: SentTransaction): SentBatch =>
    history.send({ place, writer: 'writer', transaction }, [
      { key: 'key', value: 'value', timestamp: simEpochMs },
    ]);
  return { time, history, send };
}

test('a later batch of a writer must not get a lower offset', () => {
  const { history, send } = historyWith();
  history.acknowledged(send(), 5);
  assert.throws(() => history.acknowledged(send(), 2), /are out of order/);
});

test('a batch is stored again only after the expiry of its producer, and once for each attempt', () => {
  const { time, history, send } = historyWith();
  const batch = send();
  batch.attempts = 2;
  history.acknowledged(batch, 0);
  time.nowMs = 999;
  assert.throws(() => history.acknowledged(batch, 1), /twice/);
  time.nowMs = 1_000;
  history.acknowledged(batch, 1);
  assert.throws(() => history.acknowledged(batch, 2), /twice/);
});

test('only another broker may store a batch again, and only after the deletion of all its records', () => {
  for (const retriedAt of ['first', 'second']) {
    const { history } = historyWith();
    const content = { key: 'key', value: 'value', timestamp: simEpochMs };
    const batch = history.send({ place, writer: 'writer', transaction: undefined }, [content, content]);
    batch.attempts = 2;
    batch.brokers.add('first').add(retriedAt);
    history.acknowledged(batch, 0);
    history.sawStart(place, 1);
    assert.throws(() => history.acknowledged(batch, 2), /twice/);
    history.sawStart(place, 2);
    if (retriedAt === 'second') history.acknowledged(batch, 2);
    else assert.throws(() => history.acknowledged(batch, 2), /twice/);
  }
});

test('a deletion excuses no record that was missing before its request', () => {
  const { history, send } = historyWith();
  history.acknowledged(send(), 0);
  history.sawStart(place, 1);
  history.of(place).deletions.push({ offset: 1, sentAtMs: 1 });
  assert.throws(() => history.judge(), /is lost: the start has passed it/);
});

test('a value in a transaction excuses a missing one only from its commit on', () => {
  const { history, send } = historyWith({ isCompacted: true });
  const transaction = { name: 'transaction', commitSentAtMs: 10 };
  history.acknowledged(send(), 0);
  history.acknowledged(send(transaction), 1);
  history.sawOutcome(transaction, true, 'its commit was confirmed');
  history.of(place).sawGap(0, 1, 9);
  assert.throws(() => history.judge(), /is lost: a fetch has skipped it/);
  transaction.commitSentAtMs = 9;
  history.judge();
});

test('a wrong sequence is excused only by a deletion that was sent for an offset above the last batch', () => {
  const { history, send } = historyWith();
  history.acknowledged(send(), 4);
  const partition = history.of(place);
  partition.deletions.push({ offset: 4, sentAtMs: 1 }, { offset: 5, sentAtMs: 10 });
  assert.deepEqual([partition.mayBeDeleted(4, 9), partition.mayBeDeleted(4, 10)], [false, true]);
});

test('a confirmed deletion binds the leaders of its epoch and of later ones, from the next request on', () => {
  const partition = historyWith().history.of(place);
  const earlierRequest = partition.expectStart(3);
  partition.confirmations.push({ start: 5, leaderEpoch: 3 });
  earlierRequest(4);
  partition.expectStart(2)(4);
  partition.expectStart(3)(5);
  for (const epoch of [3, 4])
    assert.throws(() => partition.expectStart(epoch)(4), /after a deletion up to 5/);
});

test('retention by size counts an unseen copy of a retried batch only after the expiry of its producer', () => {
  for (const nowMs of [999, 1_000]) {
    const { time, history, send } = historyWith({ retentionBytes: 200 });
    history.acknowledged(send(), 0);
    const retried = Object.assign(send(), { bytes: 100, attempts: 2 });
    history.acknowledged(retried, 1);
    time.nowMs = nowMs;
    history.sawStart(place, 1);
    const judge = (): void => history.of(place).judge(() => undefined);
    if (nowMs < 1_000) assert.throws(judge, /is lost/);
    else judge();
  }
});
