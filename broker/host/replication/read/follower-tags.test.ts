/** The producers that a leader tells a follower which is behind. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../../common/base/brand.ts';
import { knownProducersIn } from '../../../core/partition/fetch-tags.ts';
import { ProducerState } from '../../../core/partition/producer-state.ts';
import type { PartitionLeader } from '../partition-leader.ts';
import { followerTags } from './follower-tags.ts';

/** Each producer has the id of its offset. */
function leaderWith(count: number) {
  const producers = new ProducerState();
  const batch = { producerEpoch: 0, baseSequence: 0, recordsCount: 1, transactional: false };
  for (let id = 0; id < count; id++)
    producers.apply({ ...batch, producerId: id }, id as Offset, id as Offset, 0);
  const log = { producers, truncations: 0, writtenOffset: count, isDamaged: false };
  const leader = { hasEnded: false, stored: { compactionEnd: 0, highWatermark: count, log } };
  const told = (): readonly number[] | undefined =>
    knownProducersIn(followerTags(leader as unknown as PartitionLeader, 0, 1 << 20))?.bounds;
  return { leader, producers, told };
}

test('a leader that has ended during the fetch tells no producers, because a truncation may be rebuilding them', () => {
  const { leader, producers, told } = leaderWith(3);
  assert.deepEqual(told(), [0, 2]);
  leader.hasEnded = true;
  leader.stored.log.truncations++;
  producers.clear();
  assert.equal(told(), undefined);
});

test('a leader lists its producers only a few times while many of them expire', (context) => {
  const { producers, told } = leaderWith(2_000);
  const { mock } = context.mock.method(producers, 'known');
  for (let producerId = 0; producerId < 1_000; producerId++) {
    producers.expire(0, 0, [{ producerId }]);
    const [first, last] = told()!;
    assert.ok(first! <= producerId + 1 && first! > producerId - 125 && last === 1_999, `id ${producerId}`);
  }
  assert.ok(mock.callCount() < 20, `${mock.callCount()} lists`);
});
