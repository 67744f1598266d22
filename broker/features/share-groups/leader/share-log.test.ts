// Tests a share group that reads a log whose records are replaced during the read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../../../common/port/logger.ts';
import { ShareLog } from './share-log.ts';
import { truncatedDuringRead } from '../../../../test/sim/log/truncated-during-read.ts';

test('a share group gets no records, and no error of the storage', async () => {
  const { leader, readPath } = truncatedDuringRead();
  const shareLog = new ShareLog({ readPath, logger: silentLogger } as never, leader);
  const { first, end, batches, hasFailed } = await shareLog.read(1, 1 << 20);
  assert.deepEqual([first, end, batches, hasFailed], [1, 1, [], false]);
});
