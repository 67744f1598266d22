/** The invalidations for a point file of epoch 2, beside a log that has only the offsets 300 to 499 of epoch 3. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import type { RemoteObject } from '../../../bucket/rules/object-key.ts';
import { extendedTo } from './log-extension.ts';
import { ofOtherHistories, wasLeft } from './other-histories.ts';
import { savedLog } from '../../../bucket/rules/points/saved-log-format.ts';

const log = { startOffset: 300, endOffset: 500, epochs: [{ epoch: 3, startOffset: 300 }] };
const ranges = [
  { leaderEpoch: 2, baseOffset: 100, endOffset: 200 },
  { leaderEpoch: 3, baseOffset: 0, endOffset: 500 },
];
const needed = { firstEpoch: 2, endEpoch: 3, offset: 0 };

for (const [title, noted, isReturn, expected] of [
  ['a usual restore does not keep deleted records', [], false, []],
  ['a return keeps a forgotten epoch', [], true, [needed]],
  [
    'a forgotten epoch stays invalid when its invalidation is undone',
    [{ ...needed, endEpoch: 4 }],
    false,
    [needed],
  ],
  ['an invalidation of only some records is not enough', [{ ...needed, offset: 101 }], true, [needed]],
  ['an invalidation that holds is not written again', [{ ...needed, offset: 100 }], true, []],
] as const)
  test(title, () => assert.deepEqual(ofOtherHistories(log, { ranges, noted, isReturn }), expected));

test('each restore keeps the records that its log contradicts', () => {
  const longer = [{ ...ranges[0]!, endOffset: 400 }];
  assert.deepEqual(ofOtherHistories(log, { ranges: longer, noted: [], isReturn: false }), [
    { ...needed, offset: 300 },
  ]);
});

test('records of the log stay valid if their epoch is unknown', () => {
  assert.deepEqual(ofOtherHistories({ ...log, startOffset: 100 }, { ranges, noted: [], isReturn: true }), []);
});

test('a restore that is repeated from its plan is a return only if the interrupted one was', () => {
  const origin = { generation: 0, timeMs: 5 };
  const plan = { generation: 2, timeMs: 5 };
  assert.equal(wasLeft(5, [origin, { generation: 0, timeMs: 6 }, plan]), false);
  assert.equal(wasLeft(5, [origin, { generation: 1, timeMs: 4 }, plan]), true);
});

test('an object of another history is kept, and not served, if a trailer has forgotten its offsets', () => {
  const saved = savedLog({ endOffset: 250, epochs: [{ epoch: 3, startOffset: 0 }] });
  const objects = ranges as RemoteObject[];
  const longer = extendedTo(saved, objects[1]!, log.epochs as EpochStart[], { objects, invalidations: [] })!;
  assert.deepEqual([longer.startOffset, longer.epochs], [0, saved.epochs]);
  assert.deepEqual(ofOtherHistories(longer, { ranges, noted: [], isReturn: true }), [needed]);
});

for (const [title, others, start] of [
  ['continues through a forgotten epoch', [[1, 0, 150]], 0],
  ['starts after a gap', [[1, 0, 140]], 150],
  [
    'starts after offsets that two epochs claim',
    [
      [1, 0, 150],
      [0, 0, 120],
    ],
    150,
  ],
] as const)
  test(`beside an invalid object, a log ${title}`, () => {
    const objects = [[3, 150, 500], [2, 100, 200], ...others].map(
      ([leaderEpoch, baseOffset, endOffset]) => ({ leaderEpoch, baseOffset, endOffset }) as RemoteObject,
    );
    const listing = { objects, invalidations: [needed] };
    const longer = extendedTo(savedLog({}), objects[0]!, log.epochs as EpochStart[], listing)!;
    assert.deepEqual([longer.startOffset, longer.epochs[0]!.startOffset], [start, start]);
  });

test('a log does not start with the valid part of a kept object if a gap follows it', () => {
  const objects = [
    { leaderEpoch: 2, baseOffset: 100, endOffset: 350 },
    { leaderEpoch: 3, baseOffset: 400, endOffset: 500 },
  ] as RemoteObject[];
  const listing = { objects, invalidations: [{ ...needed, offset: 300 }] };
  assert.equal(extendedTo(savedLog({}), objects[1]!, log.epochs as EpochStart[], listing)!.startOffset, 300);
});

test('a log starts after offsets that two unmarked forgotten epochs claim', () => {
  const objects = [
    { leaderEpoch: 1, baseOffset: 0, endOffset: 200 },
    { leaderEpoch: 2, baseOffset: 100, endOffset: 200 },
    { leaderEpoch: 3, baseOffset: 200, endOffset: 500 },
  ] as RemoteObject[];
  const listing = { objects, invalidations: [] };
  assert.equal(extendedTo(savedLog({}), objects[2]!, log.epochs as EpochStart[], listing)!.startOffset, 200);
});

test('a cluster that contradicts the point does not fill a gap after it', () => {
  const saved = savedLog({ endOffset: 200, epochs: [{ epoch: 0, startOffset: 0 }] });
  const objects = [
    { leaderEpoch: 100_001, baseOffset: 100, endOffset: 300 },
    { leaderEpoch: 200_001, baseOffset: 300, endOffset: 500 },
  ] as RemoteObject[];
  const epochs = [{ epoch: 200_001, startOffset: 300 }] as EpochStart[];
  assert.equal(extendedTo(saved, objects[1]!, epochs, { objects, invalidations: [] })!.startOffset, 300);
});
