// Tests what a failure of one worker means for the others.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../port/disk.ts';
import { processInParallel } from './parallel-work.ts';

const full = new DiskError('no-space', '/data/a-0', 'ENOSPC');
const failedSync = new DiskError('io', '/data/b-0', 'EIO');

test('after a failure, no item is started, and the promise rejects once the running calls have ended', async () => {
  const started: string[] = [];
  const slow = Promise.withResolvers<void>();
  let hasSettled = false;
  const done = processInParallel(
    ['fails', 'slow', 'never started'],
    () => 2,
    (item) => {
      started.push(item);
      return item === 'slow' ? slow.promise : Promise.reject(full);
    },
  ).finally(() => {
    hasSettled = true;
  });
  done.catch(() => undefined);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(hasSettled, false);
  slow.resolve();
  await assert.rejects(done, full);
  assert.deepEqual(started, ['fails', 'slow']);
});

test('a failed sync is reported even if the disk was full before', async () => {
  const errors = [full, failedSync];
  await assert.rejects(
    processInParallel(
      errors,
      () => 2,
      (error) => Promise.reject(error),
    ),
    failedSync,
  );
});

test('more workers are added when the limit rises', async () => {
  let workersMax = 1;
  let running = 0;
  let most = 0;
  await processInParallel(
    Array.from({ length: 20 }, (_, item) => item),
    () => workersMax,
    async (item) => {
      most = Math.max(most, ++running);
      await new Promise((resolve) => setImmediate(resolve));
      running--;
      if (item === 3) workersMax = 4;
    },
  );
  assert.equal(most, 4);
});
