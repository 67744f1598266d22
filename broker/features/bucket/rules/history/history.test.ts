/** Imported logs, older points and the notes of deletions. `test/sim/remote/histories.test.ts` has the general cases. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import type { EpochRange, LogHistory } from '../invalidation.ts';
import { wasPassed } from '../object-runs.ts';
import { announces, deletionNote, notesOfDeletion } from './deletion-notes.ts';
import { notesFor } from './loss-notes.ts';
import { importCandidate, rebuiltLog } from './rebuilt-log.ts';

const epochsOf = (text: string): EpochStart[] =>
  Array.from(
    text.matchAll(/(\d+)@(\d+)/g),
    (found) => ({ epoch: Number(found[1]), startOffset: Number(found[2]) }) as EpochStart,
  );
const logOf = (startOffset: number, epochs: string): LogHistory => ({
  startOffset,
  endOffset: 500,
  epochs: epochsOf(epochs),
});
const range = (leaderEpoch: number, baseOffset: number, endOffset: number): EpochRange => ({
  leaderEpoch,
  baseOffset,
  endOffset,
});
const ofEpoch2 = { firstEpoch: 2, endEpoch: 3, offset: 0 };
const old = range(2, 0, 100);
const newest = range(5, 200, 300);

for (const [title, base, trailer, startOffset, epochs] of [
  ['a trailer joins a base that has its first epoch', '3@0 4@100', '4@180 5@200', 0, '3@0 4@100 5@200'],
  [
    'a trailer that does not join proves only the objects of its own epochs',
    '2@0',
    '4@180 5@200',
    100,
    '4@100 5@200',
  ],
  ['an imported base keeps its records without epochs', '4@100', '4@100 5@200', 0, '4@100 5@200'],
  ['an empty replica gets all objects before a trailer without epochs', '', '', 0, '5@200'],
] as const)
  test(title, () => {
    const rebuilt = rebuiltLog(logOf(0, base), newest, epochsOf(trailer), [old, range(4, 100, 200), newest]);
    assert.deepEqual(rebuilt, { startOffset, epochs: epochsOf(epochs) });
  });

test('an object may end an import only if it touches the log, is unmarked, and has no later epoch beside it', () => {
  const rebuilt = { startOffset: 100, epochs: epochsOf('4@100') };
  assert.equal(importCandidate(0, rebuilt, [old, newest], []), old);
  assert.equal(importCandidate(0, rebuilt, [range(2, 0, 90)], []), undefined);
  assert.equal(importCandidate(0, rebuilt, [old], [ofEpoch2]), undefined);
  assert.equal(importCandidate(0, rebuilt, [old, range(3, 0, 50)], []), undefined);
});

test('a forgotten epoch is kept, unless older points connect it with the log', () => {
  const missingWith = (...points: LogHistory[]): unknown =>
    notesFor(logOf(300, '4@300 9@500'), { objects: [old], points, known: [] }).missing;
  assert.deepEqual(missingWith(logOf(0, '2@0 3@100')), [ofEpoch2]);
  assert.deepEqual(missingWith(logOf(0, '2@0 3@100'), logOf(150, '3@150 4@200')), []);
  assert.deepEqual(missingWith(logOf(0, '2@0 4@60')), [{ ...ofEpoch2, offset: 60 }]);
});

test('records between the start of a log and its first epoch lose their invalidation', () => {
  assert.deepEqual(notesFor(logOf(0, '4@100 9@500'), { objects: [old], known: [ofEpoch2] }), {
    missing: [],
    disproved: [ofEpoch2],
  });
});

test('the note of a deletion explains no gap at its start, and none in a later epoch', () => {
  const notes = [deletionNote(2, 101), deletionNote(2, 100), deletionNote(1, 101)];
  assert.deepEqual(
    notes.map((note) => wasPassed({ object: old, offset: 100 }, 0, [note])),
    [true, false, false],
  );
});

test('a deletion has one note for each generation of its objects, and replaces only the notes that it includes', () => {
  const objects = [
    { leaderEpoch: 2, baseOffset: 10, endOffset: 20 },
    { leaderEpoch: 100_003, baseOffset: 20, endOffset: 30 },
  ];
  const known = [deletionNote(1, 10), deletionNote(1, 31), { firstEpoch: 0, endEpoch: 1, offset: 5 }];
  const missing = [deletionNote(2, 20), deletionNote(100_003, 30)];
  assert.deepEqual(notesOfDeletion(objects, known), { missing, disproved: [known[0]] });
  assert.deepEqual(notesOfDeletion(objects, missing), { missing: [], disproved: [] });
  assert.equal(announces(missing[1]!, missing[0]!), false);
});
