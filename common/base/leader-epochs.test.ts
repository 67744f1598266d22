// The leader epoch table: finds the epoch of an offset and the end offset of an epoch. Readers use it to find where two logs
// diverge (KIP-101).

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LeaderEpoch, Offset } from './brand.ts';
import { LeaderEpochs } from './leader-epochs.ts';

const tableOf = (starts: readonly (readonly [number, number])[]): LeaderEpochs => {
  const epochs = new LeaderEpochs();
  for (const [epoch, startOffset] of starts) epochs.assign(epoch as LeaderEpoch, startOffset as Offset);
  return epochs;
};
const startsOf = (epochs: LeaderEpochs): number[][] =>
  epochs.starts.map(({ epoch, startOffset }) => [epoch, startOffset]);

const assigned: readonly (readonly [string, [number, number][], number[][]])[] = [
  [
    'adds ascending epochs',
    [
      [0, 0],
      [2, 10],
      [5, 20],
    ],
    [
      [0, 0],
      [2, 10],
      [5, 20],
    ],
  ],
  [
    'ignores the latest epoch if it is assigned again',
    [
      [1, 0],
      [1, 7],
    ],
    [[1, 0]],
  ],
  [
    'replaces an epoch without records',
    [
      [1, 0],
      [2, 10],
      [3, 10],
    ],
    [
      [1, 0],
      [3, 10],
    ],
  ],
  [
    'removes newer epochs than the assigned one',
    [
      [1, 0],
      [4, 10],
      [2, 12],
    ],
    [
      [1, 0],
      [2, 12],
    ],
  ],
  [
    'removes epochs that start later than the assigned one',
    [
      [1, 0],
      [2, 10],
      [3, 5],
    ],
    [
      [1, 0],
      [3, 5],
    ],
  ],
];
for (const [what, starts, expected] of assigned)
  test(`assign ${what}`, () => assert.deepEqual(startsOf(tableOf(starts)), expected));

const three = [
  [1, 0],
  [3, 10],
  [6, 25],
] as const;
const ends: readonly (readonly [number, readonly [number, number] | undefined])[] = [
  [6, [6, 40]],
  [5, [3, 25]],
  [3, [3, 25]],
  [2, [1, 10]],
  [1, [1, 10]],
  [0, [0, 0]],
  [7, undefined],
  [-1, undefined],
];
for (const [epoch, expected] of ends) {
  const result = expected === undefined ? 'undefined' : `epoch ${expected[0]} and end offset ${expected[1]}`;
  test(`endOffsetFor(${epoch}) returns ${result}`, () => {
    const end = tableOf(three).endOffsetFor(epoch as LeaderEpoch, 40 as Offset);
    assert.deepEqual(end && [end.epoch, end.endOffset], expected);
  });
}

test('epochFor returns the leader epoch of an offset', () => {
  const rows = [
    [0, 1],
    [9, 1],
    [10, 3],
    [24, 3],
    [25, 6],
    [99, 6],
  ] as const;
  for (const [offset, epoch] of rows) assert.equal(tableOf(three).epochFor(offset as Offset), epoch);
  assert.equal(tableOf([[4, 5]]).epochFor(4 as Offset), undefined);
  assert.equal(new LeaderEpochs().epochFor(0 as Offset), undefined);
});

const cuts: readonly (readonly [number, number[][]])[] = [
  [
    40,
    [
      [1, 0],
      [3, 10],
      [6, 25],
    ],
  ],
  [
    25,
    [
      [1, 0],
      [3, 10],
    ],
  ],
  [
    11,
    [
      [1, 0],
      [3, 10],
    ],
  ],
  [10, [[1, 0]]],
  [0, []],
];
for (const [end, expected] of cuts)
  test(`truncateFromEnd(${end}) removes the epochs that start there or later`, () => {
    const epochs = tableOf(three);
    assert.equal(epochs.truncateFromEnd(end as Offset), expected.length < 3);
    assert.deepEqual(startsOf(epochs), expected);
  });

const starts: readonly (readonly [number, number[][]])[] = [
  [
    0,
    [
      [1, 0],
      [3, 10],
      [6, 25],
    ],
  ],
  [
    4,
    [
      [1, 4],
      [3, 10],
      [6, 25],
    ],
  ],
  [
    10,
    [
      [3, 10],
      [6, 25],
    ],
  ],
  [
    12,
    [
      [3, 12],
      [6, 25],
    ],
  ],
  [99, [[6, 99]]],
];
for (const [start, expected] of starts)
  test(`truncateFromStart(${start}) removes the epochs that end before it`, () => {
    const epochs = tableOf(three);
    assert.equal(epochs.truncateFromStart(start as Offset), start > 0);
    assert.deepEqual(startsOf(epochs), expected);
  });
