// Which batches a new leader refuses, for how long, and how much it remembers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchOf, record } from '../../../../test/support/wire/batch.ts';
import {
  checkSequence,
  type ProducerBatch,
  type ProducerEntry,
} from '../../../core/partition/producer-state.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { gapPatienceMs, newLeaderMs, OvertakingBatches } from './overtaking-batches.ts';

/** The leader knows only producer 1, which has written up to sequence 500 in epoch 0, and producer 2, which has only a marker. */
function newLeader() {
  const overtaking = new OvertakingBatches();
  const producers = new Map([
    [1, { producerEpoch: 0, batches: [{ baseSequence: 500, lastSequence: 500 }] }],
    [2, { producerEpoch: 0, batches: [] }],
  ]);
  const producer = (id: number) => producers.get(id) as ProducerEntry | undefined;
  const checkProducer = (batch: ProducerBatch) => checkSequence(producer(batch.producerId), batch);
  return (producerId: number, baseSequence: number, { now = 0, producerEpoch = 0, leaderEpoch = 1 } = {}) => {
    const log = { topicId: 'id', partition: 0 };
    const leader = {
      tookOverAt: now,
      leaderEpoch,
      stored: { log },
      producer,
      checkProducer,
    };
    const batch = batchOf([record('v')], { producerId, producerEpoch, baseSequence });
    return overtaking.refuse(leader as unknown as PartitionLeader, batch, now);
  };
}

for (const [what, producerId, sequence, producerEpoch] of [
  ['in the same producer epoch', 1, 502, 0],
  ['at the start of a new producer epoch', 1, 1, 1],
  ['after a marker', 2, 1, 0],
] as const)
  test(`a gap ${what} is refused for a while, and again in a later leader epoch`, () => {
    const isRefused = newLeader();
    const answers = [0, gapPatienceMs - 1, gapPatienceMs].map((now) =>
      isRefused(producerId, sequence, { now, producerEpoch }),
    );
    assert.deepEqual(answers, [true, true, false]);
    assert.ok(isRefused(producerId, sequence, { now: gapPatienceMs, producerEpoch, leaderEpoch: 3 }));
  });

test('the next batch, a retry, an old batch and the first batch of a producer pass', () => {
  const isRefused = newLeader();
  assert.deepEqual(
    [isRefused(1, 501), isRefused(1, 500), isRefused(1, 7), isRefused(9, 0)],
    [false, false, false, false],
  );
});

test('of an unknown producer, the retry of the refused batch passes before the later ones', () => {
  const isRefused = newLeader();
  assert.deepEqual([isRefused(9, 100), isRefused(9, 101), isRefused(9, 100)], [true, true, false]);
});

test('at most 10,000 gaps are noted, and old ones make room', () => {
  const isRefused = newLeader();
  for (let producerId = 10; producerId < 10_010; producerId++) assert.ok(isRefused(producerId, 1));
  assert.equal(isRefused(9, 1, { now: newLeaderMs - 1 }), false);
  assert.equal(isRefused(9, 1, { now: newLeaderMs }), true);
});
