// Tests the readers of a log whose records are replaced by those of another leader during a read, as after a forced election.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timedBatch } from '../../../../test/sim/log/log-fixture.ts';
import { readDataEnd } from '../../../log/read/data-end.ts';
import { ReadInterrupted } from '../../../log/read/read-result.ts';
import { truncatedDuringRead } from '../../../../test/sim/log/truncated-during-read.ts';

test('a read fails and releases its memory, and the next read succeeds', async () => {
  const { log, pool, readPath } = truncatedDuringRead();
  const range = { offset: 1, limitOffset: 3, maxBytes: 1 << 20, minOneBatch: true };
  const before = pool.usedBytes;
  await assert.rejects(async () => readPath.read(log, range), ReadInterrupted);
  assert.equal(pool.usedBytes, before);
  assert.equal((await readPath.read(log, range)).bytes, 2 * timedBatch([2]).length);
});

test('retention counts the range as data, and not as markers that nobody needs', async () => {
  const { log, readPath } = truncatedDuringRead(0);
  assert.equal(await readDataEnd(readPath, log, 1, 3), 3);
});
