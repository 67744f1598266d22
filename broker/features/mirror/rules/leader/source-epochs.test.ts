// The ends of leader epochs in logs that have had several mirrors. test/sim/mirror/log/epochs.test.ts has the usual case.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LeaderEpoch, Offset } from '../../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { type MirroredLogFacts, sourceEpochEnd } from './source-epochs.ts';

const start = (epoch: number, startOffset: number): EpochStart => ({
  epoch: epoch as LeaderEpoch,
  startOffset: startOffset as Offset,
});

/** This cluster led in epoch 3, the standby in epoch 1000, and the failback began with epoch 2000. */
const failedBack: MirroredLogFacts = {
  epochs: [start(3, 0), start(2000, 40)],
  logEndOffset: 90,
  reset: { offset: 70 as Offset, markerOffset: 70 as Offset, writerEpoch: 2000 },
  mirrored: { firstLeaderEpoch: 2000, resetOffset: 70 },
};

test('after a failback, only the epochs of the other cluster end with the copied records', () => {
  assert.deepEqual(
    [-1, 3, 1000, 2000, 2001].map((epoch) => sourceEpochEnd(failedBack, epoch)),
    [undefined, undefined, 70, undefined, undefined],
  );
});

test('a log that never had a mirror has no epochs of a source cluster', () => {
  assert.equal(sourceEpochEnd({ ...failedBack, reset: undefined, mirrored: undefined }, 1), undefined);
});

test('without its mirror, an epoch of the source does not end below the log start', () => {
  assert.equal(sourceEpochEnd({ ...failedBack, epochs: [start(2000, 80)], mirrored: undefined }, 1000), 80);
});
