// The field of the offset gaps, and the counts that leave the gaps out.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  gapsIn,
  gapsTagOf,
  offsetsBetween,
  withChosenGap,
  withDueGap,
  withoutOuterGaps,
} from './offset-gaps.ts';

const gaps = {
  spans: [
    { from: 10, end: 100 },
    { from: 100, end: 200 },
    { from: 205, end: 300 },
  ],
};

test('the tagged field keeps the gaps and a due one, and a field of another size is ignored', () => {
  const due = withDueGap(gaps, { sinceMs: 7, knownEnd: 2 ** 40 });
  for (const one of [gaps, due]) assert.deepEqual(gapsIn([gapsTagOf(one)]), one);
  const { tag, bytes } = gapsTagOf(gaps);
  for (const length of [0, 8, 25])
    assert.equal(gapsIn([{ tag, bytes: bytes.subarray(0, length) }]), undefined);
});

test('a second loss before the choice of a gap keeps the facts of both', () => {
  const twice = withDueGap(withDueGap(undefined, { sinceMs: 5, knownEnd: 9 }), { sinceMs: 8, losses: 2 });
  assert.deepEqual(twice, { spans: [], due: { sinceMs: 5, knownEnd: 9, losses: 3 } });
});

test('a chosen gap replaces those that its log has missed, and only the last 16 stay', () => {
  const chosen = { from: 150, end: 400 };
  assert.deepEqual(withChosenGap(withDueGap(gaps), chosen), { spans: [gaps.spans[0], chosen] });
  assert.deepEqual(withChosenGap(withDueGap(gaps), { from: 300, end: 300 }), gaps);
  const spans = Array.from({ length: 16 }, (_, at) => ({ from: 2 * at, end: 2 * at + 1 }));
  assert.deepEqual(withChosenGap({ spans }, chosen).spans, [...spans.slice(1), chosen]);
});

test('a range counts no offset of a gap, and loses the gaps at its ends', () => {
  const ranges = [
    [0, 310],
    [8, 300],
    [50, 300],
    [50, 150],
    [320, 310],
  ] as const;
  assert.deepEqual(
    ranges.map(([from, end]) => offsetsBetween(gaps, from, end)),
    [25, 7, 5, 0, -10],
  );
  assert.deepEqual(
    ranges.map(([from, end]) => Object.values(withoutOuterGaps(gaps, from, end))),
    [
      [0, 310],
      [8, 205],
      [200, 205],
      [50, 50],
      [320, 310],
    ],
  );
});
