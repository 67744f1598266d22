/** The step after the report of a leader, for a partition with the offsets 100 to 199, of which 20 were restored before. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerId, leaderEpoch } from '../../../../../common/base/brand.ts';
import { stepAfterReports } from './fill-progress.ts';

const report = {
  index: 0,
  leaderEpoch: 2,
  highWatermark: 120,
  isFilled: false,
  hasFailed: false,
  problem: '',
};
const full = { highWatermark: 201, isFilled: true };

for (const [title, changes, step] of [
  ['an unchanged report needs no step', {}, undefined],
  [
    'progress counts from the start offset',
    { highWatermark: 150 },
    { kind: 'progress', restoredOffsets: 50, problem: '' },
  ],
  ['a full log publishes the topic', full, { kind: 'publish', restoredOffsets: 100, leaderEpochs: [2] }],
  [
    'the report of a former leader does not count',
    { ...full, leaderEpoch: 1 },
    { kind: 'progress', restoredOffsets: 20, problem: 'partition 0: broker 1 does not serve it yet' },
  ],
  [
    'a failed partition fails the restore',
    { hasFailed: true, problem: 'damaged' },
    { kind: 'fail', problem: 'partition 0: damaged' },
  ],
] as const)
  test(title, () => {
    const planned = [{ startOffset: 100, endOffset: 200 }];
    const partitions = [{ leader: brokerId(1), leaderEpoch: leaderEpoch(2) }];
    const before = { restoredOffsets: 20, problem: '' };
    assert.deepEqual(stepAfterReports(before, planned, partitions, [{ ...report, ...changes }]), step);
  });
