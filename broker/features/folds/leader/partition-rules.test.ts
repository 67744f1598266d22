// Tests the rules of folds for replication: which logs are leftovers, and how long inherited producer state counts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plainRules, type RuledLeader } from '../../../host/replication/partition-rules.ts';
import { InheritedProducers, withFoldRules } from './partition-rules.ts';

const inherited = new InheritedProducers();
const rules = withFoldRules({ ...plainRules, producer: () => undefined }, inherited);

test('a log is a leftover if it ends before the first offset or the first epoch of a partition that has returned', () => {
  const topic = { partitions: [{}], fold: { history: [{ startOffset: 10, firstLeaderEpoch: 5 }] } };
  for (const [logEndOffset, latest, expected] of [
    [9, undefined, 'removed-partition'],
    [10, undefined, undefined],
    [10, { epoch: 4 }, 'removed-partition'],
    [11, { epoch: 5 }, undefined],
  ] as const) {
    const log = { partition: 0, logEndOffset, epochs: { latest: () => latest } };
    assert.equal(rules.staleLogReason(log as never, topic as never), expected);
  }
});

const logEndingIn = (epoch: number): never =>
  ({ partition: 1, logEndOffset: 11, epochs: { epochFor: () => epoch } }) as never;

test('a drain still counts after a failback has replaced its fold, and covers the offsets of late markers', () => {
  const history = [{}, { startOffset: 11, resumeOffset: -1, drainedOffset: 10, drainedEpoch: 3 }];
  const topic = { fold: { phase: 'done', history } } as never;
  assert.equal(rules.deletedBelow(logEndingIn(3), topic), 10);
  assert.equal(rules.deletedBelow(logEndingIn(2), topic), 11);
});

test('only a finished drain counts as a deletion', () => {
  for (const [what, phase, startOffset, resumeOffset, expected] of [
    ['draining', 'drain', 0, -1, 0],
    ['undone in the drain', 'undo', 0, -1, 0],
    ['after that undo', 'done', 0, 10, 0],
    ['hidden, with a late marker', 'gone', 11, -1, 10],
    ['reopened', 'undo', 11, -1, 10],
    ['after that growth', 'done', 11, 10, 10],
    ['undone in the drain of a second fold', 'undo', 4, 4, 4],
    ['only the source of a mirror has drained', 'done', 10, -1, 0],
  ] as const) {
    const fold = { phase, from: 2, to: 1, ends: [10], history: [{}, { startOffset, resumeOffset }] };
    assert.equal(rules.deletedBelow(logEndingIn(0), { fold } as never), expected, what);
  }
});

test('inherited state counts only for its leader, and only until its fold is done', () => {
  const fold = { id: 1, phase: 'drain', history: [] };
  const leader = { partition: 0, topicImage: { fold } } as unknown as RuledLeader;
  inherited.replace(leader, 1, new Map([[7, { producerEpoch: 3, batches: [] } as never]]));
  assert.equal(rules.producer(leader, 7)?.producerEpoch, 3);
  assert.equal(rules.producer({ ...leader }, 7), undefined);
  fold.phase = 'done';
  assert.equal(rules.producer(leader, 7), undefined);
  Object.assign(fold, { id: 2, phase: 'drain' });
  assert.equal(rules.producer(leader, 7), undefined);
});
