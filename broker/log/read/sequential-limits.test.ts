// Limits that follow the memory limit of the process.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sequentialReadLimitsWithin } from './sequential-limits.ts';

test('readers share 32 to 128 MiB of blocks, by the memory limit', () => {
  const sharedMiB = (limitMiB: number): number =>
    sequentialReadLimitsWithin(limitMiB * 2 ** 20).sharedBytesMax / 2 ** 20;
  assert.deepEqual([256, 512, 1024, Infinity].map(sharedMiB), [32, 32, 64, 128]);
});
