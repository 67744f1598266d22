// The comparison of a copy with the offsets 0 to 999 and its source.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bisection, nothingCommon } from './common-end-search.ts';
import { judgeCommonEnd } from './divergence.ts';

const range = { start: 0, end: 1000 };
const agree = { offset: 1000, isProven: true };
const cutAt900 = { offset: 900, isProven: true };
const silent = { offset: 1000, isProven: false };
const equalUpTo = (equalEnd: number) => ({ equalEnd, hasCommonRecord: true, difference: undefined });

test('the binary search finds each first difference in at most 11 probes', () => {
  for (let partsAt = 0; partsAt <= 1000; partsAt++) {
    const search = new Bisection(range, nothingCommon);
    for (let probes = 1; !search.isDone; probes++) {
      assert.ok(probes <= 11);
      const offset = search.probe.start;
      search.onProbed({ offset, text: offset < partsAt ? undefined : 'another value' });
    }
    assert.deepEqual(
      [search.found.equalEnd ?? 0, search.found.difference?.offset ?? 1000],
      [partsAt, partsAt],
    );
  }
});

for (const [title, epochs, common] of [
  ['a record differs', agree, { ...equalUpTo(500), difference: { offset: 500, text: 'another value' } }],
  ['no record after a cut is equal', cutAt900, equalUpTo(900)],
  ['neither epochs nor records agree', silent, nothingCommon],
] as const)
  test(`a copy has diverged if ${title}`, () => {
    assert.throws(() => judgeCommonEnd(range, epochs, common, 999), {
      name: 'CopyFailedError',
      certainty: 'certain',
    });
  });

test('equal records up to the end refute a cut that the epochs show', () => {
  assert.deepEqual(judgeCommonEnd(range, cutAt900, equalUpTo(1000), 999), { kind: 'agrees' });
});

for (const [title, epochs, start, lastRecordOffset, unless] of [
  ['the source may have compacted the last records', silent, 950, 999, 'value'],
  ['the copy has no record after a cut', cutAt900, 900, 899, 'record'],
] as const)
  test(`the source must have no further ${unless} if ${title}`, () => {
    const verdict = judgeCommonEnd(range, epochs, equalUpTo(start), lastRecordOffset);
    assert.deepEqual(verdict, { kind: 'look-at-rest', rest: { start, end: 1000 }, unless });
  });
