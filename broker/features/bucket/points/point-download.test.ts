// Compares the codec that works in pieces with that of release 0.3.0.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import {
  savedPartition,
  savedPartitionFile,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import { atOnce } from '../../../../common/protocol/steps/steps.ts';
import { encodePoint, type PlainPoint } from '../../../../test/sim/world/plain-point.ts';
import { type RestorePoint, withMetadata, writePoint } from '../rules/point-format.ts';
import { downloadPoint } from './point-download.ts';
import { sharedPages } from '../rules/points/shared-pages.ts';

function pointWith(from: number, end: number): PlainPoint {
  const files = Array.from({ length: end }, (_, at) =>
    savedPartitionFile({ pointId: `point-${at}`, baseOffset: at, endOffset: at + 1, crc: at * 7 }),
  ).slice(from);
  const lostMarkers = [{ producerId: 1, producerEpoch: 2, isCommit: true }];
  const epochs = [{ epoch: 3, startOffset: 4 }];
  return {
    timeMs: 5,
    metadata: [{ type: 'ConfigRecord', value: configRecord({ name: 'name', value: 'value' }) }],
    partitions: [savedPartition({ files, epochs, lostMarkers }), savedPartition({ index: 1 })],
  };
}

const keep = atOnce(sharedPages([]));

async function read(stored: Uint8Array, pieceBytes: number): Promise<RestorePoint | undefined> {
  const get = async (position: number, into: Uint8Array): Promise<boolean> => {
    into.set(stored.subarray(position, position + into.length));
    return position + into.length <= stored.length;
  };
  const budget = { isSpent: () => false, nextSlice: async () => {} };
  const attempt = await downloadPoint({ bytes: stored.length, pieceBytes, get, crc32c, budget, keep });
  return attempt.kind === 'done' ? atOnce(withMetadata(attempt.value!)) : undefined;
}

test('a point of release 0.3.0 is read in pieces of any size, and written again with the same bytes', async () => {
  const plain = pointWith(0, 150);
  const stored = encodePoint(plain, crc32c);
  for (const pieceBytes of [1, 61, 1_000, stored.length - 5, stored.length - 4, stored.length]) {
    const point = (await read(stored, pieceBytes))!;
    const partitions = point.partitions.map((saved) => ({ ...saved, files: [...saved.files] }));
    assert.deepEqual({ ...point, partitions }, plain);
    const { parts, bytes, crc } = atOnce(writePoint(point, crc32c));
    assert.deepEqual(new Uint8Array(Buffer.concat(parts)), stored);
    assert.deepEqual([bytes, crc], [stored.length, crc32c(stored, 0, stored.length)]);
  }
});

test('a change of any byte makes a point damaged, and not one of a newer release', async () => {
  const stored = encodePoint(pointWith(0, 3), crc32c);
  for (const [at, byte] of stored.entries())
    for (const mask of [1, 0x40, 0xff])
      assert.equal(await read(stored.with(at, byte ^ mask), 100), undefined);
});

test('an intact point with another version is an error', async () => {
  const stored = Buffer.from(encodePoint(pointWith(0, 3), crc32c).with(1, 2));
  stored.writeUInt32BE(crc32c(stored, 0, stored.length - 4), stored.length - 4);
  await assert.rejects(read(stored, 100), { name: 'ProtocolError', message: /version 2/ });
});

test('a point whose files are out of order is refused, because a pruning would not find them', async () => {
  const plain = pointWith(0, 3);
  plain.partitions[0]!.files.reverse();
  await assert.rejects(read(encodePoint(plain, crc32c), 100), { message: /not in order/ });
});

test('two points share all pages but those at the ends of a log', async () => {
  const older = (await read(encodePoint(pointWith(0, 2_000), crc32c), 9_999))!.partitions[0]!.files;
  const newer = (await read(encodePoint(pointWith(77, 2_010), crc32c), 9_999))!.partitions[0]!.files;
  assert.ok(newer.pages.length > 20);
  assert.equal(newer.pages.filter((page) => !older.pages.includes(page)).length, 2);
});
