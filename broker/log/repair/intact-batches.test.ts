/** Which answers of a source are complete, so that its log start offset does not matter. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchOf, record } from '../../../test/support/wire/batch.ts';
import { hasEachRecord } from './intact-batches.ts';

/** A batch of two offsets. */
const batchAt = (baseOffset: number, values = 'ab'): Uint8Array =>
  batchOf(
    Array.from(values, (value) => record(value)),
    { baseOffset, lastOffsetDelta: 1 },
  );

const answers: readonly (readonly [name: string, batches: Uint8Array[], isComplete: boolean])[] = [
  ['all batches', [batchAt(10), batchAt(12), batchAt(14)], true],
  ['no batch', [], false],
  ['a gap at its start', [batchAt(12), batchAt(14)], false],
  ['a gap in its middle', [batchAt(10), batchAt(14)], false],
  ['a gap at its end', [batchAt(10), batchAt(12)], false],
  ['an earlier batch and a gap', [batchAt(8), batchAt(10), batchAt(14)], false],
  ['a compacted first batch', [batchAt(10, 'a'), batchAt(12), batchAt(14)], false],
  ['a compacted last batch', [batchAt(10), batchAt(12), batchAt(14, 'a')], false],
];

for (const [name, batches, isComplete] of answers)
  test(`an answer with ${name} ${isComplete ? 'has each record' : 'lacks a record'}`, () => {
    const answer = { batches, endOffset: 16, leaderEpoch: 0, logStartOffset: 0, compactionEnd: 0 };
    assert.equal(hasEachRecord(answer, 10), isComplete);
  });
