// Tests how far a group goes back after a series of losses, and how long it waits for a leader.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { TopicId } from '../../../../common/base/brand.ts';
import { epochEndIn } from '../../../../common/base/history/position.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { partitionRecord } from '../../../../common/protocol/generated/record/partition-record.ts';
import { topicMirrorRecordPartition } from '../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { GroupFixture, minute } from '../../../../test/support/groups/group-fixture.ts';
import { partitionFromRecord } from '../../metadata/partition-image.ts';

const topicId = 't'.padEnd(22, 'A') as TopicId;

/** The offset at which each leader epoch of a log begins. */
type Starts = Readonly<Record<number, number>>;

class LossyGroup extends GroupFixture {
  readonly #losses: PossibleLoss[] = [];
  readonly #knownSinceMs = new Map<number, number>();
  #starts: EpochStart[] = [];
  controllerAheadMs = 0;

  constructor() {
    super();
    this.topics.set('t', topicId);
    this.topics.lossAgeMs = (_id, _index, epoch) =>
      this.nowMs - (this.#knownSinceMs.get(epoch) ?? this.nowMs);
    this.reload();
  }

  restartBroker(): void {
    for (const { leaderEpoch } of this.#losses) this.#knownSinceMs.set(leaderEpoch, this.nowMs);
    this.reload();
  }

  /** An unclean election. The last of `starts` is the epoch of the new leader. */
  elect(starts: Starts, leader = 1): void {
    this.#starts = Object.entries(starts).map(
      ([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }) as EpochStart,
    );
    const leaderEpoch = this.#starts.at(-1)!.epoch;
    this.#losses.push({ leaderEpoch, atMs: this.nowMs + this.controllerAheadMs, offset: -1 });
    this.#knownSinceMs.set(leaderEpoch, this.nowMs);
    const partition = partitionFromRecord(partitionRecord({ leader, leaderEpoch }));
    this.topics.setPartitions('t', [{ ...partition, losses: [...this.#losses] }]);
  }

  /** Lets the leader answer, and returns the offset of the group. */
  follow(): number {
    const all = this.machine.uncheckedPartitions('g').flatMap(({ offsets }) => offsets);
    this.do('followLosses', {
      groupId: 'g',
      endOf: ({ epoch, cut }) =>
        cut === undefined ? epochEndIn(this.#starts, epoch, 1_000) : { epoch, endOffset: cut },
      asked: new Set(all.map(({ value }) => value)),
    });
    assert.deepEqual(this.machine.uncheckedPartitions('g'), []);
    return this.fetch([0])[0]!;
  }

  readUpTo(offset: number, leaderEpoch = -1): number {
    assert.deepEqual(this.commit({ topicId, offsets: [offset], leaderEpoch }), ['NONE']);
    return this.follow();
  }

  /** Returns the errors of OffsetFetch for the partition, and for all offsets. */
  fetchErrors(): string[] {
    return [[{ name: 't', topicId, partitions: [0] }], null].map((topics) =>
      errorName(this.do('fetchOffsets', { groupId: 'g', topics }).errorCode),
    );
  }
}

const loading = 'COORDINATOR_LOAD_IN_PROGRESS';

test('a group whose first commit is between two elections gets the records that the second one brings back', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  assert.equal(group.readUpTo(40, 2), 40);
  group.elect({ 0: 0, 4: 50 });
  assert.equal(group.follow(), 20);
});

test('a replica that has missed two losses returns a group to the first cut, and one that has missed none keeps it', () => {
  const group = new LossyGroup();
  group.readUpTo(10);
  group.elect({ 0: 0, 2: 20 });
  group.follow();
  group.readUpTo(40);
  group.elect({ 0: 0, 2: 20, 4: 45 });
  assert.equal(group.follow(), 40);
  group.readUpTo(60);
  group.elect({ 0: 0, 6: 50 });
  assert.equal(group.follow(), 20);
});

test('a group whose first commit is between the last two of three elections goes back to the first cut', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.elect({ 0: 0, 4: 50 });
  assert.equal(group.readUpTo(60, 4), 60);
  group.elect({ 0: 0, 2: 20, 6: 70 });
  assert.equal(group.follow(), 20);
});

test('a group that has followed two elections at once goes back to the first cut at the third', () => {
  const group = new LossyGroup();
  group.readUpTo(10);
  group.elect({ 0: 0, 2: 20 });
  group.elect({ 0: 0, 4: 50 });
  group.follow();
  group.readUpTo(60, 4);
  group.elect({ 0: 0, 2: 20, 6: 70 });
  assert.equal(group.follow(), 20);
});

test('after four elections between two replicas, a new group goes back to the first cut', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.elect({ 0: 0, 4: 50 });
  group.elect({ 0: 0, 2: 20, 6: 70 });
  group.readUpTo(80, 6);
  group.elect({ 0: 0, 4: 50, 8: 90 });
  assert.equal(group.follow(), 20);
});

test('a group does not go back to an old cut that both logs have had', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.elect({ 0: 0, 2: 20, 4: 50 });
  group.readUpTo(60, 4);
  group.elect({ 0: 0, 2: 20, 6: 70 });
  assert.equal(group.follow(), 50);
});

test('a client that always commits the epoch 0 goes back no further than to the recent cut', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.nowMs += 60 * minute;
  group.readUpTo(300, 0);
  group.elect({ 0: 0, 2: 20, 4: 500 });
  assert.equal(group.follow(), 300);
  assert.equal(group.readUpTo(400, 0), 400);
  assert.equal(group.readUpTo(600, 0), 500);
});

test('a restart of the broker does not renew the doubt about a constant epoch', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.nowMs += 60 * minute;
  group.readUpTo(300, 0);
  group.restartBroker();
  assert.equal(group.readUpTo(400, 0), 400);
});

test('a restart before a new loss does not return a constant epoch to an old cut', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.nowMs += 60 * minute;
  group.readUpTo(300, 0);
  group.restartBroker();
  group.elect({ 0: 0, 2: 20, 4: 500 });
  assert.equal(group.follow(), 300);
  assert.equal(group.readUpTo(400, 0), 400);
  assert.equal(group.readUpTo(600, 0), 500);
});

for (const steps of [
  ['commit', 'loss'],
  ['commit', 'loss', 'commit'],
  ['loss', 'commit'],
  ['loss', 'answer', 'commit'],
  ['commit', 'hour', 'commit'],
  ['commit', 'hour', 'loss'],
] as const)
  test(`a position from before a loss goes back to its cut after these steps: ${steps.join(', ')}`, () => {
    const group = new LossyGroup();
    group.readUpTo(10, 0);
    group.elect({ 0: 0, 2: 20 });
    group.follow();
    const actions = {
      commit: () => group.commit({ topicId, offsets: [40], leaderEpoch: 0 }),
      loss: () => group.elect({ 0: 0, 2: 20, 4: 50 }),
      answer: () => group.follow(),
      hour: () => (group.nowMs += 60 * minute),
    };
    for (const step of steps) actions[step]();
    assert.equal(group.follow(), 20);
  });

test('a group notes the cut of a loss before its first commit, although a second loss precedes the answer', () => {
  const group = new LossyGroup();
  group.elect({ 0: 0, 2: 20 });
  group.commit({ topicId, offsets: [10], leaderEpoch: 0 });
  group.elect({ 0: 0, 2: 20, 4: 50 });
  assert.equal(group.follow(), 10);
  assert.equal(group.readUpTo(40, 0), 20);
});

test('the second commit of a member does not end the doubt about its first one', () => {
  const group = new LossyGroup();
  const { epoch: generation } = group.beat({ memberId: 'a' });
  group.elect({ 0: 0, 2: 20 });
  const commit = { topicId, offsets: [40], leaderEpoch: 0, memberId: 'a', generation, version: 9 };
  assert.deepEqual([group.commit(commit), group.commit(commit)], [['NONE'], ['NONE']]);
  assert.equal(group.follow(), 20);
});

test('the constant epoch of a member does not hold the copy of its offset at a cut for ever', () => {
  const group = new LossyGroup();
  group.readUpTo(10, 0);
  group.elect({ 0: 0, 2: 20 });
  group.follow();
  const member = { memberId: 'a', generation: group.beat({ memberId: 'a' }).epoch, version: 9 };
  const servedEpoch = (offset: number, leaderEpoch: number): number => {
    assert.deepEqual(group.commit({ topicId, offsets: [offset], leaderEpoch, ...member }), ['NONE']);
    return group.do('fetchOffsets', { groupId: 'g', topics: null }).topics[0]!.partitions[0]!.leaderEpoch;
  };
  assert.equal(servedEpoch(30, 0), 0, 'it may be a late commit of lost records');
  group.nowMs += 10 * minute;
  assert.equal(servedEpoch(20, 0), 0);
  assert.equal(servedEpoch(40, 0), -1);
  group.restartBroker();
  assert.equal(servedEpoch(50, 0), -1);
  assert.equal(servedEpoch(60, 2), 2);
});

for (const minutes of [-60, 60])
  test(`a group follows a loss in the same way if the clock of the controller differs by ${minutes} minutes`, () => {
    const group = new LossyGroup();
    group.controllerAheadMs = minutes * minute;
    group.nowMs += 120 * minute;
    group.readUpTo(40);
    group.elect({ 0: 0, 2: 20 }, -1);
    assert.deepEqual(group.fetchErrors(), [loading, loading]);
    group.nowMs += minute;
    assert.deepEqual(group.fetchErrors(), [loading, 'NONE']);
    assert.equal(group.follow(), 20);
    assert.equal(group.readUpTo(40, 0), 20, 'a consumer without a group commits its old position');
    group.nowMs += 10 * minute;
    assert.equal(group.readUpTo(40, 0), 40, 'the doubt has ended');
  });

for (const [leader, state] of [
  [-1, 'is missing'],
  [1, 'does not answer'],
] as const)
  test(`members and tools wait only briefly if the leader ${state}, and the members are fenced later`, () => {
    const group = new LossyGroup();
    group.readUpTo(40);
    group.elect({ 0: 0, 2: 20 }, leader);
    group.nowMs += minute;
    assert.deepEqual(group.fetchErrors(), [loading, 'NONE'], 'a consumer without a group cannot be fenced');
    const { epoch } = group.beat({ memberId: 'a' });
    assert.deepEqual(group.fetchErrors(), ['NONE', 'NONE']);
    group.reload();
    assert.deepEqual(group.fetchErrors(), [loading, loading], 'a new coordinator has not asked yet');
    assert.equal(group.follow(), 20);
    assert.equal(group.beat({ memberId: 'a', epoch }).error, 'UNKNOWN_MEMBER_ID');
  });

for (const [phase, isBefore, when, expected] of [
  ['copying', true, 'before', 20],
  ['copying', false, 'after', 20],
  ['promoted', true, 'before', 20],
  ['promoted', false, 'after', 40],
] as const)
  test(`in a ${phase} topic, a commit with a time ${when} the failback of an older controller continues at ${expected}`, () => {
    const group = new LossyGroup();
    group.readUpTo(40);
    const cuts = [{ offset: 20, leaderEpoch: 101 }];
    group.topics.setPartitions('t', [partitionFromRecord(partitionRecord({ leader: 1, leaderEpoch: 101 }))]);
    group.topics.mirror('t', phase, {
      startedAtMs: group.nowMs + (isBefore ? 1 : 0),
      partitions: [topicMirrorRecordPartition({ firstLeaderEpoch: 100, cuts })],
    });
    assert.equal(group.follow(), expected);
  });
