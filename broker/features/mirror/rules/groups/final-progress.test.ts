// Tests when a partition of `__consumer_offsets` has its final offsets.

import assert from 'node:assert/strict';
import test from 'node:test';
import { FinalProgress } from './final-progress.ts';

test('a shard is complete after a whole pass in which none of its groups has failed', () => {
  const progress = new FinalProgress<object>();
  const good = {};
  const bad = {};
  progress.beginPass([good, bad]);
  progress.endPass();
  assert.equal(progress.isComplete(good), false);
  progress.beginPass([good, bad]);
  progress.onGroupFailed(bad);
  progress.onAllGroupsAsked();
  assert.deepEqual([progress.isComplete(good), progress.isComplete(bad)], [true, false]);
});

test('a group is copied again only if its partition was loaded again', () => {
  const progress = new FinalProgress<object>();
  const shard = {};
  progress.onCopied('g', shard);
  assert.deepEqual([progress.needsCopy('g', shard), progress.needsCopy('g', {})], [false, true]);
});
