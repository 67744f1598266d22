// Tests that retention decides only for the leadership in which it has looked at the log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lead } from '../../../test/sim/log/led-replica.ts';
import { LogFixture, timedBatch } from '../../../test/sim/log/log-fixture.ts';
import { StoredPartition } from '../../log/stored-partition.ts';
import { Replica } from '../../host/replication/replica.ts';
import { RetentionDecisions } from './retention-decisions.ts';

/** One pass over a log with an expired segment. At `moment`, the replica loses its leadership and gets it again. */
async function pass(moment: 'never' | 'while it looks' | 'while it announces' | 'before it deletes') {
  const fixture = new LogFixture({ flushMode: 'replicated' });
  fixture.append(timedBatch([1]));
  const replica = new Replica(new StoredPartition(fixture.log, false));
  lead(replica, 3);
  const reach = (now: typeof moment) => {
    if (now !== moment) return;
    replica.resign();
    lead(replica, 5);
  };
  const image = { partitions: [{}] };
  const topic = { name: 'orders', image, config: { caudalRetentionKeepFor: [] }, replicas: [replica] };
  const dependencies = {
    replicas: { visibleTopics: () => [topic] },
    metadata: { image: () => ({}) },
    clock: { wall: () => 1_000 },
  };
  const retentionFacts = () => {
    reach('while it looks');
    const sealed = [{ baseOffset: 0, nextBaseOffset: 1, dataEndOffset: 1, bytes: 70, maxTimestamp: 1 }];
    const config = { cleanupPolicy: ['delete'], retentionMs: 10, retentionBytes: -1 };
    return { sealed, activeBytes: 0, logStartOffset: 0, highWatermark: 1, config };
  };
  let announced = 0;
  const announce = (expiries: readonly unknown[]) => {
    announced += expiries.length;
    reach('while it announces');
    return 'stored';
  };
  const decisions = new RetentionDecisions(dependencies as never, { announce } as never);
  const startOf = await decisions.decide({ retentionFacts } as never);
  reach('before it deletes');
  return { announced, start: startOf(replica.stored) };
}

test('announces and deletes an expired segment', async () => {
  assert.deepEqual(await pass('never'), { announced: 1, start: 1 });
});

test('announces nothing that it has found in an earlier leadership', async () => {
  assert.deepEqual(await pass('while it looks'), { announced: 0, start: undefined });
});

test('deletes nothing that it has announced in an earlier leadership', async () => {
  assert.deepEqual(await pass('while it announces'), { announced: 1, start: undefined });
  assert.deepEqual(await pass('before it deletes'), { announced: 1, start: undefined });
});
