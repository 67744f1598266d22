/** The invalidations of a restore, for a log that ends at offset 500 in leader epoch 3. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { partitionKey } from '../../../bucket/rules/point-format.ts';
import { LostRecords } from './lost-records.ts';
import { savedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import type { EpochRange } from '../../../bucket/rules/invalidation.ts';

const old = savedLog({ endOffset: 500, epochs: [{ epoch: 3, startOffset: 0 }] });
const nothing = { topicId: old.topicId, index: 0, inPointFiles: [], mayHaveObjects: false };
const tail = { firstEpoch: 0, endEpoch: 100_003, offset: 500 };
const missed = { firstEpoch: 4, endEpoch: 100_003, offset: 0 };
const objectsOf = (leaderEpoch: number): EpochRange[] => [{ leaderEpoch, baseOffset: 0, endOffset: 100 }];

function lostRecords(changes: Partial<typeof old> = {}): LostRecords {
  const saved = { ...old, ...changes };
  const restored = { ...saved, epochs: [...old.epochs, { epoch: 100_003, startOffset: 500 }] };
  const found = new Map([[partitionKey(saved), { saved, highestEpoch: -1, missing: [] }]]);
  return new LostRecords({
    point: { timeMs: 1, metadata: [], partitions: [restored] },
    found,
    firstEpoch: 100_000,
  });
}

for (const [title, changes, leaderEpoch, endOffset, expected] of [
  ['a point file that the log has needs no invalidation', {}, 3, 500, []],
  ['a point file is invalid after the end of the log', {}, 3, 800, [tail]],
  ['a point file of a later epoch is invalid below the end too', {}, 4, 400, [missed]],
  [
    'an emptied log loses all its point files',
    { isLeftOut: true, startOffset: 500 },
    3,
    500,
    [{ ...tail, offset: 100 }],
  ],
] as const)
  test(title, () => {
    const inPointFiles = [{ leaderEpoch, baseOffset: 100, endOffset }];
    assert.deepEqual(
      lostRecords(changes).ofRestored({ ...nothing, inPointFiles }, { objects: [], known: [] }).missing,
      expected,
    );
  });

test('a tiered log always loses its tail, and later epochs only if an object has one', () => {
  const records = { ...nothing, mayHaveObjects: true };
  assert.deepEqual(
    lostRecords({ isTiered: true }).ofRestored(records, { objects: objectsOf(3), known: [] }).missing,
    [tail],
  );
  assert.deepEqual(
    lostRecords({ isTiered: true }).ofRestored(records, { objects: objectsOf(4), known: [] }).missing,
    [missed, tail],
  );
});

test('a partition that the point lacks loses all its epochs, also those beyond the jump', () => {
  const lost = lostRecords();
  const records = { ...nothing, index: 1 };
  assert.equal(lost.fateOf(records), 'absent');
  assert.deepEqual(lost.ofAbsent(records, objectsOf(5)).invalidation, {
    firstEpoch: 0,
    endEpoch: 100_000,
    offset: 0,
  });
  assert.equal(lost.ofAbsent(records, objectsOf(300_000)).invalidation.endEpoch, 400_000);
});
