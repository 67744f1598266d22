// A damaged base offset that lies in a gap of compaction contradicts no neighbour. Only its proof shows it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadPath } from '../../../broker/host/replication/read/read-path.ts';
import { storageLimits } from '../../../broker/limits.ts';
import { CorruptLogError } from '../../../broker/log/corrupt-log.ts';
import { writeCheckedFile } from '../../../broker/log/files/atomic-file.ts';
import { offsetAfter, recordCountOf } from '../../../broker/log/read/log-reader.ts';
import { batchesFrom } from '../../../broker/log/segment/segment-batches.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { FileRanges } from '../../../common/port/file-ranges.ts';
import { checkBatches, runCheck } from '../../../common/protocol/stored/check-batches.ts';
import { batchOf, record, withFlippedBit } from '../../support/wire/batch.ts';
import { SimTimers } from '../world/sim-timers.ts';
import { CompactionFixture } from './compaction-fixture.ts';

const keyed = (keys: readonly string[], bytes = 1): Uint8Array =>
  batchOf(keys.map((key) => record('v'.repeat(bytes), { key: Buffer.from(key), timestamp: 1 })));

const proofPath = ({ log }: CompactionFixture): string => log.segments[0]!.path('.offsetproof');

/** Leaves batches at the offsets 3, 7, 11 and so on up to 47, and one at 48. */
async function withGaps(bytes = 700, indexIntervalBytes = 4096): Promise<CompactionFixture> {
  const fixture = await CompactionFixture.open({ config: { indexIntervalBytes } });
  for (let index = 0; index < 12; index++) {
    await fixture.append(keyed(['old', 'old', 'old']));
    await fixture.append(keyed([`key ${index}`], bytes));
  }
  await fixture.append(keyed(['old']));
  await fixture.clean();
  return fixture;
}

function claim(fixture: CompactionFixture, index: number, offset: number): void {
  const position = Buffer.concat(fixture.batches().slice(0, index)).length;
  fixture.disk
    .open(fixture.log.segments[0]!.logPath, 'write')
    .writeSync([Uint8Array.of(offset)], position + 7);
}

for (const [bytes, interval] of [
  [1, 4096],
  [700, 0],
  [700, 4096],
  [20_000, 4096],
] as const)
  test(`only the moved batch is unreadable, with values of ${bytes} bytes and an index interval of ${interval}`, async () => {
    const fixture = await withGaps(bytes, interval);
    await fixture.cutPower();
    for (let index = 0; index < 11; index++) {
      const offset = 4 * index + 3;
      for (const claimed of [offset - 3, offset - 1, offset + 1, offset + 3]) {
        claim(fixture, index, claimed);
        for (let from = offset - 3; from <= offset; from++)
          await assert.rejects(
            fixture.cold(from, 1),
            CorruptLogError,
            `${offset} claims ${claimed}, from ${from}`,
          );
        if (index > 0) assert.equal(offsetAfter(await fixture.cold(0)), offset - 3);
        assert.equal(offsetAfter(await fixture.cold(offset + 4)), 49);
      }
      claim(fixture, index, offset);
    }
  });

test('reads in advance, ranges of the file and scans stop at a moved batch', async () => {
  const fixture = await withGaps();
  await fixture.restart();
  claim(fixture, 6, 25);
  const { log, clock, disk } = fixture;
  const content = disk.readFile(log.segments[0]!.logPath);
  const port: FileRanges = {
    bytesMin: 1,
    prepare: () => true,
    cachedPages: () => 'all',
    check: async (_, check) =>
      runCheck(checkBatches(check, crc32c), (at, length) => content.subarray(at, at + length), Infinity)!,
  };
  const pool = new ChunkPool({ chunkBytesMin: 1024, freeBytesMax: 0 });
  for (const way of [
    { inAdvance: { timers: new SimTimers(), limits: storageLimits.sequentialReads } },
    { ranges: { port, clock, trustMs: () => 1_000, unsentMax: 9 } },
  ]) {
    const path = new ReadPath({ pool, crc32c, coldReadsMax: 1, ...way });
    const range = { limitOffset: 49, fileRangeBelow: 49, minOneBatch: true, maxBytes: 1 << 20 };
    await path.read(log, { ...range, offset: 0, maxBytes: 1 });
    assert.equal(offsetAfter(await path.read(log, { ...range, offset: 4 })), 24);
    await assert.rejects(async () => path.read(log, { ...range, offset: 24 }), CorruptLogError);
  }
  const scan = batchesFrom(log, log.segments[0]!, 0);
  for (let index = 0; index < 6; index++) await scan.next();
  await assert.rejects(scan.next(), CorruptLogError);
});

test('a cleaning does not copy a moved batch', async () => {
  const fixture = await withGaps();
  claim(fixture, 6, 25);
  await fixture.append(keyed(['key 0']));
  await fixture.clean();
  await assert.rejects(fixture.cold(27), CorruptLogError);
});

test('a segment of an older release gets its proof from a cleaning that does not change it', async () => {
  const fixture = await withGaps();
  fixture.disk.remove(proofPath(fixture));
  await fixture.restart();
  fixture.log.config = { ...fixture.config, segmentBytes: 1024 };
  const [segment] = fixture.log.segments;
  await fixture.append(keyed(['new']));
  await fixture.clean();
  assert.ok(fixture.log.segments[0] === segment);
  claim(fixture, 6, 25);
  await assert.rejects(fixture.cold(27), CorruptLogError);
});

test('a proof that is damaged, short, or from before the last cleaning is not used', async () => {
  const fixture = await withGaps();
  const outdated = fixture.disk.readFile(proofPath(fixture));
  await fixture.append(keyed(['key 0'], 700));
  await fixture.clean();
  const proof = fixture.disk.readFile(proofPath(fixture));
  const expected = recordCountOf((await fixture.cold(0)).parts);
  const damaged = [...proof.keys()].flatMap((at) => [withFlippedBit(proof, at), proof.slice(0, at)]);
  for (const bytes of [outdated, ...damaged]) {
    writeCheckedFile(fixture.disk, proofPath(fixture), bytes);
    assert.equal(recordCountOf((await fixture.cold(0)).parts), expected);
  }
});

test('a proof does not judge the same batch at another offset of a later leader', async () => {
  const fixture = await withGaps();
  claim(fixture, 0, 2);
  const lastByteOfEpoch = 15;
  fixture.disk.open(fixture.log.segments[0]!.logPath, 'write').writeSync([Uint8Array.of(1)], lastByteOfEpoch);
  assert.equal(offsetAfter(await fixture.cold(0)), 49);
});

async function idleForMinute(fixture: CompactionFixture): Promise<void> {
  assert.equal(await fixture.cleaner.run(), 0);
  fixture.time.nowMs += 60_000;
  assert.equal(await fixture.cleaner.run(), 0);
}

for (const state of ['missing', 'short', 'outdated'] as const)
  test(`a proof that is ${state} is written without a cleaning`, async () => {
    const fixture = await withGaps();
    const outdated = fixture.disk.readFile(proofPath(fixture));
    await fixture.append(keyed(['key 0'], 700));
    await fixture.clean();
    if (state === 'missing') fixture.disk.remove(proofPath(fixture));
    else if (state === 'short') fixture.disk.open(proofPath(fixture), 'write').truncate(16);
    else writeCheckedFile(fixture.disk, proofPath(fixture), outdated);
    await fixture.restart();
    await idleForMinute(fixture);
    claim(fixture, 8, 37);
    await assert.rejects(fixture.cold(39), CorruptLogError);
  });

test('a segment without gaps is not scanned again after a restart', async (context) => {
  const fixture = await CompactionFixture.open();
  for (const key of ['a', 'b', 'c']) await fixture.append(keyed([key], 20_000));
  await fixture.clean();
  await fixture.restart();
  await idleForMinute(fixture);
  await fixture.restart();
  const { log } = fixture;
  const { mock } = context.mock.method(log.context.files.use(log.segments[0]!.logPath), 'read');
  await idleForMinute(fixture);
  assert.deepEqual(
    mock.calls.map((call) => call.arguments[0].length < 5_000),
    [true],
  );
});

test('a new proof does not hide a moved batch that the rest of the old one shows', async () => {
  const fixture = await withGaps();
  fixture.disk.open(proofPath(fixture), 'write').truncate(16);
  claim(fixture, 1, 5);
  await fixture.restart();
  await idleForMinute(fixture);
  await assert.rejects(fixture.cold(7), CorruptLogError);
});

test('only the copied segment with gaps gets a proof in a topic that is not compacted', async () => {
  const source = await withGaps();
  const fixture = await CompactionFixture.open({ config: { cleanupPolicy: ['delete'] } });
  const { store, checkpointer } = fixture.opened;
  for (const batch of source.batches()) store.adopt(fixture.stored, batch, undefined);
  store.endOfTurn();
  await checkpointer.run();
  for (const key of ['a', 'b']) {
    fixture.log.roll();
    await fixture.append(keyed([key]));
  }
  await checkpointer.run();
  await idleForMinute(fixture);
  claim(fixture, 6, 25);
  await assert.rejects(fixture.cold(27), CorruptLogError);
  assert.equal(fixture.log.segments.filter(({ hasOffsetProof }) => hasOffsetProof).length, 1);
});
