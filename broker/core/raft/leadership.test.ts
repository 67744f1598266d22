// What a leader may count as committed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { leaderEpoch, monotonicMs, offset, type Uuid } from '../../../common/base/brand.ts';
import { Leadership } from './leadership.ts';
import { type Voter, VoterSet } from './voter-set.ts';

const now = monotonicMs(0);
const voters = new VoterSet(
  [1, 2, 3, 4, 5].map((id): Voter => ({ id, directoryId: `disk ${id}` as Uuid, endpoints: [] })),
);
const [self, ...followers] = voters.voters as [Voter, ...Voter[]];

/** The epoch starts at offset 10. The followers have fetched from these offsets, the leader has flushed up to 12. */
const rows: readonly (readonly [what: string, fetched: readonly number[], committed: number | undefined])[] =
  [
    ['nothing while only a minority has the first record of the epoch', [11, 10, 10, 10], undefined],
    [
      'nothing while a majority has all records of earlier epochs, but none of this one (rule 21)',
      [10, 10, 10, 10],
      undefined,
    ],
    ['all records that a majority has, once one of this epoch is among them', [12, 11, 4, 0], 11],
    ['no record that the leader has not flushed, if it is needed for the majority', [14, 14, 4, 0], 12],
    ['records that the leader has not flushed, if a majority has them without it', [14, 14, 13, 0], 13],
  ];

test('a leader forgets replicas that have not fetched for five minutes', () => {
  const leadership = new Leadership({ epoch: leaderEpoch(4), startOffset: offset(10), self, now });
  for (let minute = 0; minute < 60; minute++) {
    const replica = { id: 9, directoryId: `disk ${minute}` as Uuid };
    leadership.fetched(replica, offset(1), { now: monotonicMs(minute * 60_000), endOffset: offset(1) });
  }
  assert.ok([...leadership.replicas].length <= 6);
});

test('an erased disk has not caught up any more when its node fetches with the next disk', () => {
  const leadership = new Leadership({ epoch: leaderEpoch(4), startOffset: offset(10), self, now });
  const [erased, present] = ['erased', 'present'].map((disk) => ({ id: 9, directoryId: disk as Uuid }));
  leadership.fetched(erased!, offset(12), { now: monotonicMs(1_000), endOffset: offset(12) });
  assert.equal(leadership.hasCaughtUp(erased!, 0), true);
  leadership.fetched(present!, offset(0), { now: monotonicMs(1_300), endOffset: offset(12) });
  assert.equal(leadership.hasCaughtUp(erased!, 0), false);
});

for (const [what, fetched, committed] of rows)
  test(`a leader commits ${what}`, () => {
    const leadership = new Leadership({ epoch: leaderEpoch(4), startOffset: offset(10), self, now });
    for (const [at, from] of fetched.entries())
      leadership.fetched(followers[at]!, offset(from), { now, endOffset: offset(14) });
    assert.equal(leadership.committed(voters, offset(12)), committed);
  });
