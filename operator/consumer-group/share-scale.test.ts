// Scaling of a share group by its backlog.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ShareBacklog } from '../../common/admin-api/group-status.ts';
import { wallMs } from '../../common/base/brand.ts';
import type { ScaleSpec } from '../api/v1alpha1/group-scale.ts';
import type { GroupPartition } from './admin.ts';
import { decideScale, type ScaleInput } from './scale.ts';

const spec: ScaleSpec = {
  targetRef: { kind: 'Deployment', name: 'workers' },
  minReplicas: 0,
  maxReplicas: 50,
  lagPerReplica: 100,
  scaleUpAfterSeconds: 0,
  scaleDownAfterSeconds: 0,
};

const waiting = { waitingForBackoff: 0, waitingForKey: 0, waitingForDeadLetter: 0 };
const unknown: GroupPartition = { topic: 't', partition: 1, lag: {} };

const queue = (counts: Partial<ShareBacklog>): GroupPartition => ({
  ...unknown,
  partition: 0,
  committedOffset: 0,
  backlog: { ...waiting, ready: 0, locked: 0, busyWorkers: 0, usefulWorkers: 2000, ...counts },
});

/** Returns the size after the decision, and the reason. */
function decide(
  replicas: number,
  partitions: readonly GroupPartition[],
  more: Partial<ScaleInput> = {},
): string {
  const facts = { found: true, protocol: 'share', state: 'Stable', members: [], partitions } as const;
  const decision = decideScale({
    spec,
    facts,
    workload: { replicas },
    before: undefined,
    now: wallMs(0),
    ...more,
  });
  return `${decision.replicas ?? replicas} ${decision.condition.reason}`;
}

test('one partition needs a worker per lagPerReplica ready or locked records, within the limits', () => {
  assert.equal(decide(1, [queue({ ready: 1650, locked: 51 })]), '18 Scaling');
  assert.equal(decide(0, [queue({ ready: 1 })]), '1 Scaling');
  assert.equal(decide(1, [queue({ ready: 100_000 })]), '50 Scaling');
  assert.equal(decide(7, [queue({})]), '0 Scaling');
  assert.equal(decide(7, [queue({})], { spec: { ...spec, minReplicas: 3 } }), '3 Scaling');
  assert.equal(decide(0, [queue({ ready: 30 }), queue({ ready: 30 })]), '1 Scaling');
});

test('records that wait for a back-off, a key or a dead letter add no workers', () => {
  for (const state of Object.keys(waiting))
    assert.equal(decide(1, [queue({ ready: 5, [state]: 1900 })]), '1 AtSize', state);
  assert.equal(decide(4, [queue({ ready: 90_000, waitingForBackoff: 2000, usefulWorkers: 0 })]), '0 Scaling');
});

test('a partition counts for no more workers than it has keys that can be delivered', () => {
  const oneKey = queue({ ready: 98_000, locked: 1, waitingForKey: 1999, usefulWorkers: 1, busyWorkers: 1 });
  assert.equal(decide(1, [oneKey]), '1 AtSize');
  assert.equal(decide(1, [oneKey, queue({ ready: 300 })]), '4 Scaling');
});

test('the last worker stays between the acknowledgement of a record and the release of the next one of its key', () => {
  const between = { ready: 18_000, waitingForKey: 1999, usefulWorkers: 0 };
  assert.equal(decide(1, [queue(between)]), '1 AtSize');
  assert.equal(decide(1, [queue({ ...between, waitingForBackoff: 1 })]), '0 Scaling');
  assert.equal(decide(1, [queue({ ...between, waitingForDeadLetter: 1 })]), '0 Scaling');
});

test('locked records add no worker while none is ready', () => {
  assert.equal(decide(2, [queue({ locked: 1000, busyWorkers: 2 })]), '2 AtSize');
});

test('the size stays at the number of workers that hold locks, but does not grow for them', () => {
  assert.equal(decide(20, [queue({ locked: 12, busyWorkers: 12 })]), '12 Scaling');
  assert.equal(decide(5, [queue({ ready: 1, locked: 12, busyWorkers: 12 })]), '5 AtSize');
  assert.equal(decide(60, [queue({ locked: 60, busyWorkers: 60 })]), '50 Scaling');
});

test('one worker runs until the group has stored its start offsets', () => {
  const { committedOffset: _none, ...notStarted } = queue({});
  assert.equal(decide(0, []), '1 Scaling');
  assert.equal(decide(0, [notStarted]), '1 Scaling');
  assert.equal(decide(0, [notStarted], { lacksSettings: true }), '0 NoGroupYet');
  assert.equal(decide(0, [queue({ ready: 150 })], { lacksSettings: true }), '2 Scaling');
});

test('with an unknown backlog, the size grows by the known ones and does not shrink', () => {
  assert.equal(decide(9, [queue({ ready: 300 }), unknown]), '9 LagUnknown');
  assert.equal(decide(1, [queue({ ready: 300 }), unknown]), '3 Scaling');
});

test('the backlog of a topic that no member reads does not count', () => {
  const left = { ...queue({ ready: 9000 }), topic: 'old', memberCount: 0 };
  assert.equal(decide(1, [{ ...queue({ ready: 10 }), memberCount: 1 }, left]), '1 AtSize');
});
