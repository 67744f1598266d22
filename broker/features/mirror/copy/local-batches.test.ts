// Tests a mirror that reads a log whose records are replaced during the read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../../../common/port/disk.ts';
import { lastBatchBefore } from './local-batches.ts';
import { truncatedDuringRead } from '../../../../test/sim/log/truncated-during-read.ts';

test('a mirror gets an error that its copies and its searches for a cut handle', async () => {
  const { log, readPath } = truncatedDuringRead();
  await assert.rejects(lastBatchBefore({ reads: readPath } as never, log, 3), DiskError);
});
