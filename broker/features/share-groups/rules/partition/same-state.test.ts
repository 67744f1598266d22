// Tests which stored states a partition leader takes for its own.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { StateSummary } from '../state/share-state.ts';
import { isSameState } from './same-state.ts';

const committed = { startOffset: 10, deliveryCompleteCount: 2 };
const stored = { errorCode: errorCode.NONE, errorMessage: null, stateEpoch: 3, leaderEpoch: 0, ...committed };

const cases: readonly [string, Partial<StateSummary>, boolean][] = [
  ['its last committed write', {}, true],
  ['its write in flight', { startOffset: 15, deliveryCompleteCount: 0 }, true],
  ['another state epoch', { stateEpoch: 4 }, false],
  ['a lower start offset', { startOffset: 9 }, false],
  ['a start offset that it has not reached', { startOffset: 16 }, false],
  ['fewer finished records', { deliveryCompleteCount: 1 }, false],
  ['an error', { errorCode: errorCode.NOT_COORDINATOR }, false],
];

for (const [name, changes, isSame] of cases)
  test(`a leader ${isSame ? 'keeps' : 'reloads'} its state if the summary has ${name}`, () => {
    assert.equal(
      isSameState({ ...stored, ...changes }, { stateEpoch: 3, committed, startOffset: 15 }),
      isSame,
    );
  });
