/** A leader that gets an outline of the last point, compared with one that gets all files. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type SavedPartitionFile,
  savedPartition,
  savedPartitionFile,
} from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { atOnce } from '../../../../../common/protocol/steps/steps.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { savedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import { outlineOf, shownFilesMin, withoutPlaceholders } from './file-outline.ts';
import { fileWithDeletedRecords, reusableFiles } from './reusable-files.ts';

const all = Array.from({ length: 500 }, (_, at) =>
  savedPartitionFile({ pointId: 'old', baseOffset: 2 * at, endOffset: 2 * at + 2, bytes: 8 << 20, crc: at }),
);
const list = PointFileList.of(all);
const outline = outlineOf(list, shownFilesMin);

function reused(shown: SavedPartitionFile[], from: number, highWatermark: number): SavedPartitionFile[] {
  const log = {
    from,
    highWatermark,
    cleanedOffset: 0,
    expiredEnd: 0,
    keepsOutdated: false,
    pointId: '1',
    epochBefore: (): number => 0,
  };
  const answer = savedLog({ filesOffset: from, files: reusableFiles(savedPartition({ files: shown }), log) });
  return [...atOnce(withoutPlaceholders(answer, list)).files];
}

test('all files after the start of the log are used again, wherever that start is', () => {
  assert.equal(outline.length, 15);
  for (let from = 0; from < 1_000; from += 3)
    assert.deepEqual(reused(outline, from, 1_001), all.slice(from >> 1));
});

test('a first file with deleted records is replaced in front of the placeholders', () => {
  assert.equal(fileWithDeletedRecords(outline.slice(1), 41), undefined);
  const previous = PointFileList.of(reused(outline, 41, 1_000));
  const next = outlineOf(previous, shownFilesMin);
  assert.deepEqual(fileWithDeletedRecords(next, 41), all[20]);
  const first = { ...all[20]!, pointId: 'new', baseOffset: 41 };
  const answer = savedLog({ filesOffset: 41, files: next.with(0, first) });
  assert.deepEqual([...atOnce(withoutPlaceholders(answer, previous)).files], [first, ...all.slice(21)]);
});

test('a truncated log keeps only files below its end, and gives up at most five times as many as it has lost', () => {
  for (let lost = 1; lost < all.length; lost += 2) {
    const files = reused(outline, 0, 1_000 - 2 * lost);
    assert.deepEqual(files, all.slice(0, files.length));
    assert.ok(lost <= all.length - files.length && all.length - files.length <= 5 * lost);
  }
});

test('a placeholder that does not fit the last point fails the point', () => {
  assert.throws(() => reused([{ ...outline[1]!, endOffset: 33 }], 2, 1_000), { name: 'ProtocolError' });
});
