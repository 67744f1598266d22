// The step for each kind of offset that a source cluster can answer.

import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import { planOffset } from './offset-plan.ts';

const source = { topic: 't', partition: 0, offset: 80, error: undefined };
const local = { verdict: 'same', hasPartition: true, endOffset: 50, hasLocalCommits: () => false } as const;
const denied = { error: { code: errorCode.TOPIC_AUTHORIZATION_FAILED } };

for (const [what, answer, facts, step] of [
  ['a proven offset', {}, {}, 'store'],
  ['a missing offset', { offset: -1 }, {}, 'store'],
  ['an offset of another history', {}, { verdict: 'other' }, 'skip'],
  ['an unproven offset', {}, { verdict: 'unproven' }, 'wait'],
  ['an unproven offset after a reset', {}, { verdict: 'unproven', hasLocalCommits: () => true }, 'skip'],
  ['a pending offset', { error: { code: errorCode.UNSTABLE_OFFSET_COMMIT } }, {}, 'wait'],
  ['a refusal', { ...denied, offset: -1 }, { verdict: 'unproven' }, 'fail'],
  ['an offset without a local end', {}, { endOffset: undefined }, 'wait'],
  ['a missing offset without a local end', { offset: -1 }, { endOffset: undefined }, 'skip'],
  ['an offset of a new partition', {}, { endOffset: undefined, hasPartition: false }, 'no-partition'],
] as const)
  test(`${what} gets the step ${step}`, () => {
    assert.equal(planOffset({ ...source, ...answer }, { ...local, ...facts }).kind, step);
  });
