/** The partitions that the lag of a group leaves out. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SampledGroup, SampledTopic } from '../sampler/snapshot.ts';
import { uncommittedOf } from './uncommitted.ts';

test('the offsets of a partition without a commit leave out its offset gap', () => {
  const gaps = { spans: [{ from: 3, end: 10_003 }] };
  const topic = { partitions: [{ partition: 0, start: 0, end: 10_005, gaps }] } as unknown as SampledTopic;
  const group = { type: 'classic', positions: [] } as unknown as SampledGroup;
  assert.deepEqual(uncommittedOf(group, { topics: new Map([['orders', topic]]) }, ['orders']), {
    partitionCount: 1,
    offsets: '5',
  });
});
