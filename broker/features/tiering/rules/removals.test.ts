// The objects that a leader may delete, and the segments that a replica may drop.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { KeepingJudge } from './keeping-judge.ts';
import { ObjectSorter } from './object-sorter.ts';
import { droppableBelow, type PlannedDrop, takeOldest } from './segment-drops.ts';

type Whole = RemoteObject & { readonly isWhole: boolean };

const objectOf = (baseOffset: number, endOffset: number, leaderEpoch: number): Whole => ({
  key: `${baseOffset}-${endOffset}-${leaderEpoch}`,
  baseOffset,
  endOffset,
  dataEndOffset: endOffset,
  leaderEpoch,
  maxTimestamp: 0,
  uploadTime: 0,
  dataBytes: 1,
  trailerBytes: 1,
  crc: 0,
  isWhole: true,
});

const history = [
  { epoch: 1, startOffset: 0 },
  { epoch: 2, startOffset: 20 },
] as EpochStart[];
const log = { localStartOffset: 20, logEndOffset: 40, config: { messageTimestampAfterMaxMs: 0 } };
const rules = {
  leaderEpoch: 2,
  history,
  logStartOffset: 10,
  confirmedStart: 10,
  deletesInvalid: true,
  isDamaged: () => false,
};
const passed = objectOf(0, 10, 1);
const valid = objectOf(5, 20, 1);
const invalid = objectOf(20, 30, 1);

test('an invalid object is garbage only if it is not kept, all replicas agree, and the valid objects have no gap', () => {
  const garbageOf = (objects: Whole[], { isKept = false, deletesInvalid = true } = {}): RemoteObject[] => {
    const sorter = new ObjectSorter({ ...rules, deletesInvalid });
    for (const object of objects) sorter.add(object, isKept, log);
    return sorter.finish(log).garbage;
  };
  assert.deepEqual(garbageOf([passed, valid, invalid]), [passed, invalid]);
  assert.deepEqual(garbageOf([passed, valid, invalid], { isKept: true }), []);
  assert.deepEqual(garbageOf([passed, valid, invalid], { deletesInvalid: false }), [passed]);
  assert.deepEqual(garbageOf([passed, { ...valid, isWhole: false }, invalid]), [passed]);
});

test('an object is foreign if it has a later leader epoch, or ends after the log in the present one', () => {
  const objects = [objectOf(20, 40, 2), objectOf(20, 50, 1), objectOf(20, 41, 2), objectOf(20, 30, 3)];
  assert.deepEqual(
    objects.map((object) => new ObjectSorter(rules).admits(object, log)),
    [true, true, false, false],
  );
});

test('an object that the log contradicts gets an invalidation, whose period begins at the listing', () => {
  const time = { now: 1_000, keepMs: 500 };
  const judge = new KeepingJudge(2, [], time);
  assert.equal(judge.needsInvalidations([valid], history, 10), false);
  assert.equal(judge.needsInvalidations([invalid], history, 10), true);
  judge.onInvalidations([], { epochs: history, startOffset: 10, endOffset: 40 }, history);
  assert.equal(judge.judge(valid, history, time), false);
  assert.equal(judge.judge(invalid, history, time), true);
  assert.deepEqual(judge.corrections.missing, [{ firstEpoch: 1, endEpoch: 2, offset: 20 }]);
  assert.equal(judge.keptSinceMs(29), 1_000);
  assert.equal(judge.keptSinceMs(30), Infinity);
});

test('a leader that finds a loss without its invalidation keeps the epochs that its log has forgotten', () => {
  const time = { now: 1_000, keepMs: 500 };
  const epochs = [{ epoch: 1, startOffset: 10 }, history[1]] as EpochStart[];
  const judge = new KeepingJudge(2, [{ leaderEpoch: 2, offset: -1, atMs: 900 }], time);
  judge.onInvalidations([], { epochs, startOffset: 10, endOffset: 40 }, epochs);
  assert.equal(judge.judge(objectOf(0, 5, 0), epochs, time), true);
  assert.equal(judge.judge(passed, epochs, time), false);
  assert.deepEqual(judge.corrections.missing, [
    { firstEpoch: 0, endEpoch: 1, offset: 0 },
    { firstEpoch: 0, endEpoch: 2, offset: 20 },
  ]);
});

test('only stable records are dropped, and only if the objects have all of them from the local start on', () => {
  for (const [uploaded, below] of [
    [undefined, 10],
    [{ from: 11, end: 40 }, 10],
    [{ from: 10, end: 40 }, 40],
    [{ from: 0, end: 60 }, 50],
  ] as const)
    assert.equal(droppableBelow(uploaded, 10, 50), below, JSON.stringify(uploaded));
});

test('a filling disk drops the oldest segments of all logs, each log in the order of its offsets', () => {
  const dropOf = (...times: number[]): PlannedDrop => ({
    segments: times.map((maxTimestamp, at) => ({ nextBaseOffset: at + 1, bytes: 10, maxTimestamp })),
    end: 0,
  });
  const drops = [dropOf(9, 1), dropOf(2, 3, 10)];
  takeOldest(drops, 25);
  assert.deepEqual(
    drops.map(({ end }) => end),
    [1, 2],
  );
});
