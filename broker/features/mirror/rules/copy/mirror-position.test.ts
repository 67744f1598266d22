// The steps of a copy whose log has the offsets 0 to 119, from the source's epoch 7.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MirrorPosition } from './mirror-position.ts';

const lastBatch = { baseOffset: 110, lastOffset: 119, crc: 1, time: 0 };
const nextBatch = { ...lastBatch, baseOffset: 120, lastOffset: 129 };
const copied = { logEnd: 120, lastBatch, lastEpoch: 7 };

function checkedAt(logEnd: number): MirrorPosition {
  const position = new MirrorPosition();
  position.onChecked(logEnd);
  return position;
}

test('a new link fetches the last copied offset again, if both logs still have it', () => {
  const position = checkedAt(120);
  assert.equal(position.fetchOffset(0, 120), 120);
  position.onNewLink();
  assert.equal(position.fetchOffset(0, 120), 119);
  assert.equal(position.fetchOffset(120, 120), 120);
  position.onOutOfRange(119, 150);
  assert.equal(position.fetchOffset(0, 120), 150);
});

test('a refused offset after the start of the source is a suspected truncation', () => {
  assert.throws(() => checkedAt(120).onOutOfRange(120, 0), {
    name: 'CopyFailedError',
    certainty: 'suspected',
  });
});

test('a source that was behind is checked again when it has caught up', () => {
  const position = checkedAt(120);
  assert.equal(position.onOffsets({ logStartOffset: 0, highWatermark: 100 }, 120, 120), 'source-behind');
  assert.deepEqual([position.isChecked, position.fetchOffset(0, 120)], [false, 120]);
  assert.equal(position.onOffsets({ logStartOffset: 0, highWatermark: 130 }, 120, 120), 'source-caught-up');
  assert.equal(position.fetchOffset(0, 120), 119);
});

test('an answer is dropped if the source begins earlier than it had told', () => {
  const position = checkedAt(120);
  position.onOutOfRange(120, 150);
  assert.equal(position.onOffsets({ logStartOffset: 140, highWatermark: 200 }, 150, 120), 'fetched-too-far');
  assert.equal(position.fetchOffset(0, 120), 140);
});

for (const [title, position, batch, epoch, metadataEpoch, verdict] of [
  ['the last batch', new MirrorPosition(), lastBatch, 7, 8, 'equals-last'],
  ['the last batch in another epoch', new MirrorPosition(), lastBatch, 8, 8, 'needs-comparison'],
  ['another checksum', new MirrorPosition(), { ...lastBatch, crc: 2 }, 7, 7, 'needs-comparison'],
  ['a later batch before the check', new MirrorPosition(), nextBatch, 7, 7, 'needs-comparison'],
  ['a later batch after the check', checkedAt(120), nextBatch, 8, 8, 'continues'],
  ['a new epoch that the metadata lacks', checkedAt(120), nextBatch, 8, -1, 'new-leader'],
  ['a checked overlap', checkedAt(120), { ...lastBatch, lastOffset: 125 }, 7, 7, 'checked-already'],
  ['a new overlap', checkedAt(100), { ...lastBatch, lastOffset: 125 }, 7, 7, 'needs-comparison'],
] as const)
  test(`an answer that begins with ${title} has the verdict ${verdict}`, () => {
    assert.equal(position.onFirstBatch(batch, epoch, metadataEpoch, copied), verdict);
  });
