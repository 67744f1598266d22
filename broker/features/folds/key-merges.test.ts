// Tests a key merge that reads a log whose records are replaced during the read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { KeyMerges } from './key-merges.ts';
import { truncatedDuringRead } from '../../../test/sim/log/truncated-during-read.ts';

test('a closed partition refuses the key merge, which then begins again', async () => {
  const { replica, leader, readPath } = truncatedDuringRead();
  const fold = { id: 1, phase: 'drain', from: 2, to: 1, ends: [3] };
  const replicas = { visibleTopicById: () => ({ image: { fold }, replicas: [undefined, replica] }) };
  const copies = new KeyMerges({ replicas, readPath } as never);
  const request = { foldId: 1, source: 1, leaderEpoch: leader.leaderEpoch, offset: 1 };
  const interrupted = await copies.readClosed(request as never);
  assert.deepEqual([interrupted.errorCode, interrupted.batches], [errorCode.NOT_LEADER_OR_FOLLOWER, []]);
  assert.equal((await copies.readClosed(request as never)).batches.length, 2);
});
