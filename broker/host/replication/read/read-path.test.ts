// Tests the readers of a log whose records are replaced by those of another leader during a read, as after a forced election.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lead } from '../../../../test/sim/log/led-replica.ts';
import { LogFixture, timedBatch } from '../../../../test/sim/log/log-fixture.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { silentLogger } from '../../../../common/port/logger.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { readDataEnd } from '../../../log/read/data-end.ts';
import { ReadInterrupted } from '../../../log/read/read-result.ts';
import { StoredPartition } from '../../../log/stored-partition.ts';
import { truncateLog } from '../../../log/truncation.ts';
import { KeyMerges } from '../../../features/folds/key-merges.ts';
import { lastBatchBefore } from '../../../features/mirror/copy/local-batches.ts';
import { ShareLog } from '../../../features/share-groups/leader/share-log.ts';
import { Replica } from '../replica.ts';
import { ReadPath } from './read-path.ts';

/** A leader with three committed records. Its next read of the file finds `replacing` other records from offset 1 on. */
function truncatedDuringRead(replacing = 2) {
  const fixture = new LogFixture({ flushMode: 'replicated' });
  const { log, pool } = fixture;
  const replica = new Replica(new StoredPartition(log, false));
  const leader = lead(replica, 3);
  for (const time of [1, 1, 1]) fixture.append(timedBatch([time]));
  leader.onProgress();
  log.tail.clear();
  const file = log.context.files.use(log.segments[0]!.logPath);
  const read = file.read.bind(file);
  file.read = async (into, position) => {
    file.read = read;
    await truncateLog(log, 1 as never, () => undefined);
    for (let count = 0; count < replacing; count++) fixture.append(timedBatch([2]));
    log.tail.clear();
    return read(into, position);
  };
  return { log, pool, replica, leader, readPath: new ReadPath({ pool, crc32c, coldReadsMax: 2 }) };
}

test('a read fails and releases its memory, and the next read succeeds', async () => {
  const { log, pool, readPath } = truncatedDuringRead();
  const range = { offset: 1, limitOffset: 3, maxBytes: 1 << 20, minOneBatch: true };
  const before = pool.usedBytes;
  await assert.rejects(async () => readPath.read(log, range), ReadInterrupted);
  assert.equal(pool.usedBytes, before);
  assert.equal((await readPath.read(log, range)).bytes, 2 * timedBatch([2]).length);
});

test('a share group gets no records, and no error of the storage', async () => {
  const { leader, readPath } = truncatedDuringRead();
  const shareLog = new ShareLog({ readPath, logger: silentLogger } as never, leader);
  const { first, end, batches, hasFailed } = await shareLog.read(1, 1 << 20);
  assert.deepEqual([first, end, batches, hasFailed], [1, 1, [], false]);
});

test('the source of a fold refuses the key copy, which then begins again', async () => {
  const { replica, leader, readPath } = truncatedDuringRead();
  const fold = { id: 1, phase: 'drain', from: 2, to: 1, ends: [3] };
  const replicas = { visibleTopicById: () => ({ image: { fold }, replicas: [undefined, replica] }) };
  const copies = new KeyMerges({ replicas, readPath } as never);
  const request = { foldId: 1, source: 1, leaderEpoch: leader.leaderEpoch, offset: 1 };
  const interrupted = await copies.readClosed(request as never);
  assert.deepEqual([interrupted.errorCode, interrupted.batches], [errorCode.NOT_LEADER_OR_FOLLOWER, []]);
  assert.equal((await copies.readClosed(request as never)).batches.length, 2);
});

test('a mirror gets an error that its copies and its searches for a cut handle', async () => {
  const { log, readPath } = truncatedDuringRead();
  await assert.rejects(lastBatchBefore({ reads: readPath } as never, log, 3), DiskError);
});

test('retention counts the range as data, and not as markers that nobody needs', async () => {
  const { log, readPath } = truncatedDuringRead(0);
  assert.equal(await readDataEnd(readPath, log, 1, 3), 3);
});
