// Single steps of a node of the quorum. test/sim/raft tests whole quorums.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { leaderEpoch, monotonicMs, offset, type Uuid } from '../../../common/base/brand.ts';
import { LeaderEpochs } from '../../../common/base/leader-epochs.ts';
import { LogPosition } from './log-position.ts';
import type { RaftFetchResponse } from './messages.ts';
import { RaftNode } from './raft-node.ts';
import { VoterHistory } from './voter-history.ts';
import { type Voter, VoterSet } from './voter-set.ts';

const voters = [1, 2, 3].map((id): Voter => ({ id, directoryId: `disk ${id}` as Uuid, endpoints: [] }));
const [self, leader] = voters as [Voter, Voter];
const now = monotonicMs(0);
const known = { epoch: leaderEpoch(1), leaderId: leader.id };

function startNode(first: VoterSet, history: VoterHistory = new VoterHistory()): RaftNode {
  history.add(offset(-1), first);
  const epochs = new LeaderEpochs();
  const start = { startOffset: offset(0), startEpoch: leaderEpoch(0), endOffset: offset(0), epochs };
  const node = new RaftNode({
    self,
    ballot: { epoch: leaderEpoch(0), votedFor: undefined },
    log: new LogPosition(start),
    voters: history,
    timeouts: { fetchMs: 2_000, electionMs: 1_000, backoffMaxMs: 1_000 },
    random: () => 0,
  });
  node.start(now);
  return node;
}

function follower(): RaftNode {
  const node = startNode(new VoterSet(voters));
  const position = { lastEpoch: leaderEpoch(0), endOffset: offset(0), isPreVote: false };
  const vote = { candidate: leader, voter: self, epoch: known.epoch, ...position };
  assert.ok(node.onVote(vote, now).isGranted);
  node.onBeginEpoch(known, now);
  // The candidate has repeated its request.
  assert.ok(node.onVote(vote, now).isGranted);
  return node;
}

test('a voter that gets a repeated request for its vote still follows the leader', () => {
  assert.equal(follower().leaderId, leader.id);
});

test('a follower stands for election only after the change of its log has ended', () => {
  const node = follower();
  const fetch = node.takeRequests().findLast((request) => request.kind === 'fetch')!;
  const response: RaftFetchResponse = {
    kind: 'diverging',
    ...known,
    lastEpoch: leaderEpoch(0),
    endOffset: offset(0),
  };
  assert.ok(node.fetchAnswered(fetch.request, response, now));
  node.onEndEpoch({ ...known, successors: [self] }, now);
  node.tick(node.nextDeadline());
  assert.equal(node.role, 'unattached');
  node.fetched(fetch.request, undefined, now);
  node.tick(monotonicMs(100));
  assert.equal(node.role, 'prospective');
});

test('a candidate does not wait for the vote of a dead leader', () => {
  const node = follower();
  node.leaderDied(leader.id, now);
  node.takeRequests();
  node.tick(now);
  assert.equal(node.role, 'prospective');
  const asked = node.takeRequests().find((request) => request.kind === 'vote' && request.to.id === 3);
  assert.ok(asked?.kind === 'vote');
  // Node 3 still follows the leader.
  node.voteAnswered(asked.request, { epoch: known.epoch, leaderId: leader.id, isGranted: false }, now);
  assert.ok(node.nextDeadline() < 100, `${node.nextDeadline()} ms`);
});

test('a leader that was the only voter resigns when the voters that it has added are silent', () => {
  const history = new VoterHistory();
  const node = startNode(new VoterSet([self]), history);
  assert.equal(node.leaderId, self.id);
  history.add(offset(1), new VoterSet(voters));
  node.progressed(now);
  while (node.leaderId === self.id) {
    assert.ok(node.nextDeadline() < 10_000);
    node.tick(node.nextDeadline());
  }
});

test('a sick voter stands for election only after the others have had their turn', () => {
  const node = follower();
  node.health = () => 'sick';
  node.leaderDied(leader.id, now);
  node.tick(now);
  node.tick(monotonicMs(999));
  assert.equal(node.role, 'unattached');
  node.tick(monotonicMs(1_000));
  assert.equal(node.role, 'prospective');
});

test('a stalled voter keeps its leader, and grants no pre-vote', () => {
  const node = follower();
  node.health = () => 'stalled';
  for (let count = 0; count < 10; count++) {
    node.tick(node.nextDeadline());
    assert.equal(node.leaderId, leader.id);
  }
  const position = { lastEpoch: leaderEpoch(0), endOffset: offset(0), isPreVote: true };
  const vote = { candidate: voters[2]!, voter: self, epoch: known.epoch, ...position };
  assert.equal(node.onVote(vote, now).isGranted, false);
  node.health = () => 'sick';
  assert.equal(node.onVote(vote, now).isGranted, true);
});
