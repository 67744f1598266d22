/** The causes that real brokers cannot show cheaply. test/clients/console/outage.test.ts has the others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { DiskUsage } from '../../api/overview.ts';
import { explainReplica, type ReplicaEvidence } from './causes.ts';

const broker = (...states: DiskUsage['state'][]) => ({
  state: 'active' as const,
  disks: states.map((state) => ({ brokerId: 2, path: state, state, logBytes: '0' })),
});
const withDisks = (...states: DiskUsage['state'][]) => ({
  brokers: new Map([
    [1, broker()],
    [2, broker(...states)],
  ]),
});

function explain(changes: Partial<ReplicaEvidence>, leader = 1): unknown[] {
  const { cause, behindBytes, throttleBytesPerSecond } = explainReplica(
    { topic: 't', partition: { partition: 0, leader, sizeBytes: 100 }, brokerId: 2 },
    {
      ...withDisks('online'),
      sizes: new Map([[2, new Map([['t-0', 30]])]]),
      brokerSettings: new Map([
        [1, new Map([['leader.replication.throttled.rate', '5']])],
        [2, new Map([['follower.replication.throttled.rate', '9223372036854775807']])],
      ]),
      topicSettings: new Map(),
      adding: new Map(),
      throttlesMoves: false,
      ...changes,
    },
  );
  return [cause, behindBytes, throttleBytesPerSecond].filter((value) => value !== undefined);
}

test('a replica is behind by the difference in size, if both sizes are known', () => {
  assert.deepEqual(explain({}), ['behind', '70']);
  assert.deepEqual(explain({ sizes: new Map() }), ['behind']);
  assert.deepEqual(explain({}, -1), ['no-leader']);
});

test('a failed disk is the cause, unless the replica is on another disk', () => {
  assert.deepEqual(explain(withDisks('failed')), ['disk-offline']);
  assert.deepEqual(explain(withDisks('failed', 'online')), ['behind', '70']);
  assert.deepEqual(explain({ ...withDisks('failed', 'online'), sizes: new Map([[2, new Map()]]) }), [
    'disk-offline',
  ]);
});

test('a throttle applies to listed replicas, and on Caudal to each move', () => {
  const listing = (side: string, list: string) => ({
    topicSettings: new Map([['t', new Map([[`${side}.replication.throttled.replicas`, list]])]]),
  });
  assert.deepEqual(explain(listing('leader', '1:1, 0:1')), ['behind', '70', '5']);
  assert.deepEqual(explain(listing('leader', '0:2')), ['behind', '70']);
  assert.deepEqual(explain(listing('follower', '*')), ['behind', '70']);
  const adding = new Map([['t-0', [2]]]);
  assert.deepEqual(explain({ adding }), ['moving', '70']);
  assert.deepEqual(explain({ adding, throttlesMoves: true }), ['moving', '70', '5']);
});
