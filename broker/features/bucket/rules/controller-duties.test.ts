// The decisions about the owner of a bucket, its terms, and the notes that the active controller may remove.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bucketLimits } from '../../../limits.ts';
import { bucketAccess, type BucketAccessFacts } from './bucket-access.ts';
import type { InvalidObject } from './invalid-parts.ts';
import type { ListedInvalidation } from './invalidation.ts';
import { pointId } from './point-key.ts';
import { firstUnknownPointId, lastWrittenPointId, ownerProblemOf } from './point-owner.ts';
import { planReview } from './review-plan.ts';
import { afterCleanup } from './cleanups.ts';
import { type ListedTerm, nextTermNumber, termDuty } from './term.ts';

test('a cluster owns a bucket whose newest point is its last written one, or one that it has begun', () => {
  const state = { owner: '', number: 5, begun: 6 };
  for (const [id, reason] of [
    [undefined, 'wrong-bucket'],
    [pointId('', 4), 'wrong-bucket'],
    [pointId('', 5), undefined],
    [pointId('', 6), undefined],
    [pointId('', 7), 'superseded'],
    [pointId('owner-000001-00000000', 1), 'superseded'],
  ]) {
    const newest = id === undefined ? undefined : { id, key: id };
    assert.equal(
      ownerProblemOf(newest, lastWrittenPointId(state), firstUnknownPointId(state))?.reason,
      reason,
      `${id}`,
    );
  }
});

const termOf = (number: number, step: ListedTerm['step']): ListedTerm => ({
  key: '',
  owner: '',
  number,
  nonce: '',
  periodMs: 1,
  step,
});

test('a controller answers a rival that asks, and yields to one that holds a term', () => {
  const none: ListedTerm[] = [];
  const settled = {
    all: [termOf(3, 'holds')],
    open: none,
    ofRivals: none,
    term: 3,
    termMembers: 'a b',
    rival: '',
    isProven: true,
    members: ['a'],
  };
  const ofRivals = [termOf(4, 'holds')];
  const rows: [Partial<typeof settled>, string][] = [
    [{}, 'none'],
    [{ members: ['c'] }, 'begin'],
    [{ isProven: false }, 'begin'],
    [{ all: [] }, 'begin'],
    [{ rival: 'gone' }, 'begin'],
    [{ ofRivals: [termOf(4, 'asks')] }, 'begin'],
    [{ ofRivals }, 'yield'],
    [{ ofRivals, rival: 'noted' }, 'none'],
    [{ ofRivals, rival: 'noted', open: [termOf(5, 'asks')] }, 'yield'],
  ];
  for (const [change, duty] of rows) {
    const facts = { ...settled, ...change };
    assert.equal(termDuty(facts, facts, facts.isProven, facts.members), duty, JSON.stringify(change));
  }
});

test('a new term follows the open and the listed ones', () => {
  assert.equal(nextTermNumber(3, ['0000000005-0000000a'], [termOf(4, 'asks')]), 6);
  assert.equal(nextTermNumber(3, [], [termOf(4, 'asks')]), 5);
});

test('a removal note ends only when a repeated cleanup finds nothing', () => {
  for (const [stage, deleted, kept, ends] of [
    ['first', 0, 0, false],
    ['repeated', 1, 0, false],
    ['repeated', 0, 1, false],
    ['repeated', 0, 0, true],
  ] as const)
    assert.equal(afterCleanup(stage, { deleted, kept }, 1).endsNote, ends, `${stage} ${deleted} ${kept}`);
});

test('an object expires with its last period, and an invalidation outlasts its objects and late puts', () => {
  const early = { sinceMs: 0, untilMs: 10 } as ListedInvalidation;
  const notes = [early, { ...early, untilMs: 20 }];
  const parts = notes.map(
    (invalidation) =>
      ({
        key: 'one',
        invalidation,
        end: 5,
        stored: { kind: 'object', object: { endOffset: 5 } },
      }) as InvalidObject,
  );
  const { lateRequestMs } = bucketLimits;
  assert.deepEqual(planReview(parts, notes, 19).expired, []);
  assert.deepEqual(planReview(parts, notes, 20).expired, parts);
  assert.deepEqual(planReview(parts, notes, lateRequestMs).unneeded, []);
  assert.deepEqual(planReview([], notes, lateRequestMs - 1).unneeded, []);
  assert.deepEqual(planReview([], notes, lateRequestMs).unneeded, notes);
});

test('a node writes to the bucket only if it is no copy, and no other cluster claims the bucket', () => {
  const accessWith = (facts: Partial<BucketAccessFacts>): string =>
    bucketAccess({ ownsPoints: true, isRivalStored: false, rivalTerms: [], isProven: true, ...facts });
  assert.equal(accessWith({}), 'write');
  assert.equal(accessWith({ isProven: false }), 'read');
  assert.equal(accessWith({ rivalTerms: [{ step: 'asks' } as ListedTerm] }), 'read');
  assert.equal(accessWith({ rivalTerms: [{ step: 'holds' } as ListedTerm] }), 'none');
  assert.equal(accessWith({ isRivalStored: true }), 'none');
  assert.equal(accessWith({ ownsPoints: false }), 'none');
});
