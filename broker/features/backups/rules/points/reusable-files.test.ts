/** The point files that the next restore point uses again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  savedPartition,
  savedPartitionFile,
} from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { earlierEndIn, reusableFiles } from './reusable-files.ts';

const large = savedPartitionFile({ baseOffset: 10, endOffset: 100, leaderEpoch: 3, bytes: 8 << 20 });
const small = savedPartitionFile({ baseOffset: 100, endOffset: 200, leaderEpoch: 3, bytes: 1_000 });
const idle = {
  from: 10,
  highWatermark: 200,
  cleanedOffset: 0,
  expiredEnd: 0,
  keepsOutdated: false,
  pointId: '7',
  epochBefore: (): number => 3,
};
const compacted = { keepsOutdated: true, cleanedOffset: 250, highWatermark: 300 };

for (const [title, changes, expected] of [
  ['an idle log keeps all its point files', {}, [large, small]],
  ['a small last file is rewritten with the new records', { highWatermark: 201 }, [large]],
  ['a file below the start is left out', { from: 100 }, [small]],
  ['files that begin too late are not used', { from: 0 }, []],
  ['a compaction outdates all files', { cleanedOffset: 50 }, []],
  [
    'a compacted log keeps the outdated files, also a small one',
    { ...compacted, expiredEnd: 200 },
    [large, small],
  ],
  ['outdated files go if a tombstone after them may have expired', { ...compacted, expiredEnd: 201 }, []],
  [
    'outdated files go if the log has lost records that replaced others',
    { ...compacted, epochBefore: (end: number): number => (end > 150 ? 4 : 3) },
    [],
  ],
  [
    'a file is not written again if its tombstones may have expired',
    { highWatermark: 201, expiredEnd: 150 },
    [large, small],
  ],
  [
    'a file whose end has another epoch now is not used',
    { epochBefore: (end: number): number => (end > 150 ? 4 : 3) },
    [large],
  ],
] as const)
  test(title, () => {
    assert.deepEqual(
      reusableFiles(savedPartition({ files: [large, small] }), { ...idle, ...changes }),
      expected,
    );
  });

test('the files of a slow log have at least 4 MiB on average, and merging at most doubles the uploads', () => {
  for (const bytesPerPoint of [1.1, 2.5, 3.9, 9].map((mib) => Math.round(mib * 2 ** 20))) {
    let files: ReturnType<typeof reusableFiles> = [];
    let uploaded = 0;
    const total = 300 * bytesPerPoint;
    // Each offset has one byte.
    for (let end = bytesPerPoint; end <= total; end += bytesPerPoint) {
      files = reusableFiles(savedPartition({ files }), { ...idle, from: 0, highWatermark: end });
      for (let baseOffset = files.at(-1)?.endOffset ?? 0; baseOffset < end; baseOffset += large.bytes) {
        const bytes = Math.min(large.bytes, end - baseOffset);
        files.push({ ...large, baseOffset, endOffset: baseOffset + bytes, bytes });
        uploaded += bytes;
      }
    }
    assert.ok(total / files.length >= 4 << 20, `${files.length} files for ${total} bytes`);
    assert.ok(uploaded <= 2.1 * total, `${uploaded / total} uploads of each byte`);
  }
});

test('a compacted log gets about 20 files a day, and merges each record at most once', () => {
  let files = [{ ...large, baseOffset: 0, endOffset: 1, bytes: 3 << 20, pointId: '1' }];
  let uploaded = 0;
  for (let number = 2; number < 98; number++) {
    const pointId = String(number);
    files = reusableFiles(savedPartition({ files }), {
      ...idle,
      ...compacted,
      from: 0,
      highWatermark: number,
      pointId,
    });
    const baseOffset = files.at(-1)!.endOffset;
    files.push({ ...large, pointId, baseOffset, endOffset: number, bytes: number - baseOffset });
    uploaded += number - baseOffset;
  }
  assert.equal(files.length, 17);
  assert.ok(uploaded <= 2 * 96, `${uploaded} uploaded bytes for 96 written ones`);
});

test('a new file is not empty if compaction has removed all records of the file that it replaces', () => {
  const batch = new DataView(new ArrayBuffer(61));
  batch.setBigInt64(0, 150n);
  batch.setInt32(8, batch.byteLength - 12);
  const endAfter = (bytes: number): number | undefined =>
    earlierEndIn(new Uint8Array(batch.buffer), { bytes, endOffset: 50 }, [large], 0);
  assert.deepEqual([endAfter(0), endAfter(61)], [undefined, 0]);
});
