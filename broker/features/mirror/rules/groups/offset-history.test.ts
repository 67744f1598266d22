// The rules by which the offset of a group in the source cluster counts for the copy.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { topicMirrorRecordPartition } from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import { epochToProve, isProven, offsetAfterCuts } from './offset-history.ts';

const sourceEpochs = [
  { epoch: 3, startOffset: 0 },
  { epoch: 5, startOffset: 500 },
];
const copy = topicMirrorRecordPartition({ checkedLeaderEpoch: 5, sourceEpochs });

test('an offset needs a proof only if the source has had another leader since the last check', () => {
  assert.equal(epochToProve(copy, { leaderId: 1, leaderEpoch: 5 }, 800), 'same');
  assert.equal(epochToProve(copy, { leaderId: -1, leaderEpoch: 6 }, 800), 'same');
  assert.equal(epochToProve(copy, { leaderId: 1, leaderEpoch: 6 }, 800), 5);
  assert.equal(epochToProve(copy, { leaderId: 1, leaderEpoch: 6 }, 500), 3);
});

test('without a stored epoch, only a checked leader or the first leader of the source proves an offset', () => {
  const unchecked = topicMirrorRecordPartition({});
  const checked = topicMirrorRecordPartition({ checkedLeaderEpoch: 5 });
  assert.equal(epochToProve(unchecked, { leaderId: 1, leaderEpoch: 0 }, 800), 'same');
  assert.equal(epochToProve(unchecked, { leaderId: 1, leaderEpoch: 1 }, 800), 'unproven');
  assert.equal(epochToProve(checked, { leaderId: 1, leaderEpoch: 5 }, 800), 'same');
  assert.equal(epochToProve(checked, { leaderId: 1, leaderEpoch: 6 }, 800), 'unproven');
});

test('no epoch proves an offset of a restored source until the copy has checked its leader', () => {
  const restored = { leaderId: 1, leaderEpoch: 100_005 };
  assert.equal(epochToProve(copy, restored, 800), 'unproven');
  assert.equal(epochToProve({ ...copy, checkedLeaderEpoch: 100_005 }, restored, 800), 'same');
  assert.equal(epochToProve({ ...copy, checkedLeaderEpoch: 100_004 }, restored, 800), 5);
});

test('a source that does not answer, or lacks the epoch, proves nothing', () => {
  assert.equal(isProven(800, 5, { epoch: 5, endOffset: 800 }), true);
  assert.equal(isProven(800, 5, { epoch: 5, endOffset: 799 }), false);
  assert.equal(isProven(800, 5, { epoch: 3, endOffset: 900 }), false);
  assert.equal(isProven(800, 5, undefined), false);
});

test('an offset whose epoch has ended goes back only to a cut that a recovery has followed', () => {
  const recovered = { ...copy, cuts: [{ offset: 500, leaderEpoch: 1_048_580 }] };
  assert.equal(offsetAfterCuts(recovered, 800, 3), 500);
  assert.equal(offsetAfterCuts(recovered, 800, 5), 800);
  assert.equal(offsetAfterCuts(recovered, 800, -1), 800);
  assert.equal(offsetAfterCuts(copy, 800, 3), 800);
});
