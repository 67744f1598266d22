// Tests when a request for changes is answered, and with what:
// - at once without a cursor, or with a cursor of another process
// - after a short delay that collects a burst of changes, each name once
// - with an empty response at the timeout
// - for every waiting request, when the feed closes
//
// Names and waiting requests are limited, and a cancelled request gets no response.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimTimers } from '../../../test/sim/world/sim-timers.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { Changes } from '../../../common/admin-api/change-view.ts';
import { ChangeFeed } from './change-feed.ts';
import { ChangeLog } from './change-log.ts';

const limits = { namesMax: 4, waitersMax: 2, gatherMs: 5 };

function feedOf(processId = 'one'): { readonly feed: ChangeFeed; readonly timers: SimTimers } {
  const timers = new SimTimers();
  return { feed: new ChangeFeed({ timers, processId, limits }), timers };
}

interface Asked {
  answer: Changes | undefined;
  readonly cancel: () => void;
}

/** `answer` is missing while the request is pending. Returns undefined when the request is rejected. */
function ask(feed: ChangeFeed, after: string | undefined, timeoutMs = 1_000): Asked | undefined {
  const pending = feed.next(after, timeoutMs);
  if (pending === undefined) return undefined;
  const asked: Asked = { answer: undefined, cancel: pending.cancel };
  void pending.answer.then((answer) => void (asked.answer = answer));
  return asked;
}

test('without a cursor, answers at once and asks for a full reload', async () => {
  const { feed, timers } = feedOf();
  feed.topicChanged('before');
  const first = ask(feed, undefined)!;
  await timers.run({ untilMs: 0 });
  assert.deepEqual(first.answer, { cursor: 'one.1', reset: true, topics: [], groups: [] });
});

test('a burst of changes gives one answer, with each name once', async () => {
  const { feed, timers } = feedOf();
  const asked = ask(feed, 'one.0')!;
  feed.topicChanged('orders');
  await timers.run({ untilMs: 2 });
  feed.groupChanged('billing');
  feed.topicChanged('orders');
  const late = ask(feed, 'one.1')!;
  await timers.run({ untilMs: 4 });
  assert.equal(asked.answer, undefined, 'no answer before the burst has ended');
  await timers.run({ untilMs: 5 });
  const told = { cursor: 'one.3', reset: false, topics: ['orders'], groups: ['billing'] };
  assert.deepEqual(asked.answer, told);
  assert.deepEqual(late.answer, told, 'a request during the burst is answered at the same time');
  const next = ask(feed, 'one.2')!;
  await timers.run({ untilMs: 5 });
  assert.deepEqual(next.answer, { ...told, groups: [] }, 'earlier changes are answered at once');
});

test('without changes, the answer at the timeout is empty and has the same cursor', async () => {
  const { feed, timers } = feedOf();
  feed.groupChanged('g');
  const asked = ask(feed, 'one.1', 300)!;
  await timers.run({ untilMs: 299 });
  assert.equal(asked.answer, undefined);
  await timers.run({ untilMs: 300 });
  assert.deepEqual(asked.answer, { cursor: 'one.1', reset: false, topics: [], groups: [] });
  assert.equal(feed.waiting, 0);
});

for (const [what, cursor] of [
  ['of another process', 'two.0'],
  ['of the future', 'one.99'],
  ['without a number', 'x'],
  ['that is empty', ''],
  ['with a broken number', 'one.1e3'],
] as const)
  test(`a cursor ${what} asks for a full reload`, async () => {
    const { feed, timers } = feedOf();
    const asked = ask(feed, cursor)!;
    await timers.run({ untilMs: 0 });
    assert.deepEqual(asked.answer, { cursor: 'one.0', reset: true, topics: [], groups: [] });
  });

test('asks for a full reload only when the client has missed more names than are kept', async () => {
  const { feed, timers } = feedOf();
  for (const name of ['a', 'b', 'c', 'd', 'e']) feed.topicChanged(name);
  const missed = ask(feed, 'one.0')!;
  const seen = ask(feed, 'one.1')!;
  await timers.run({ untilMs: 0 });
  assert.equal(missed.answer?.reset, true);
  assert.deepEqual(seen.answer?.topics, ['b', 'c', 'd', 'e']);
});

test('a reset answers waiting requests', async () => {
  const { feed, timers } = feedOf();
  const asked = ask(feed, 'one.0')!;
  feed.reset();
  await timers.run({ untilMs: 5 });
  assert.equal(asked.answer?.reset, true);
  const after = ask(feed, asked.answer.cursor, 0)!;
  await timers.run({ untilMs: 5 });
  assert.equal(after.answer?.reset, false, 'the cursor of a reset is valid');
});

test('limits waiting requests; a cancelled one makes room and gets no answer; close answers the others', async () => {
  const { feed, timers } = feedOf();
  const one = ask(feed, 'one.0')!;
  const two = ask(feed, 'one.0')!;
  assert.equal(ask(feed, 'one.0'), undefined);
  one.cancel();
  const three = ask(feed, 'one.0')!;
  feed.topicChanged('t');
  feed.close();
  await timers.run({ untilMs: 0 });
  assert.equal(one.answer, undefined);
  assert.deepEqual(two.answer?.topics, ['t']);
  assert.deepEqual(three.answer?.topics, ['t']);
  assert.equal(ask(feed, undefined), undefined);
  assert.equal(await timers.run(), 0, 'no timer is left');
});

test('the change log gives the same answers as a plain list, for random changes, and stays small', () => {
  const random = new Prng(7);
  const namesMax = 20;
  const log = new ChangeLog(namesMax);
  const plain: string[] = [];
  const marks: { readonly sequence: number; readonly from: number }[] = [];
  for (let step = 0; step < 5_000; step++) {
    const name = `n${random.below(30)}`;
    log.add(random.below(2) === 0 ? 'topic' : 'group', name);
    plain.push(name);
    if (step % 7 === 0) marks.push({ sequence: log.sequence, from: plain.length });
    const mark = marks[random.below(Math.max(1, marks.length))];
    if (mark === undefined) continue;
    const told = log.since(mark.sequence);
    const wanted = new Set(plain.slice(mark.from));
    if (told === undefined)
      assert.ok(plain.length - mark.from >= namesMax, 'dropped although there was room');
    else assert.deepEqual(new Set(told.map((change) => change.name)), wanted);
  }
  assert.equal(log.since(0), undefined);
  const newest = log.since(log.sequence - namesMax + 1)?.map(({ name }) => name);
  assert.deepEqual(new Set(newest), new Set(plain.slice(1 - namesMax)));
});
