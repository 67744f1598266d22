// A slice in the middle of a segment with gaps reads one buffer, so that a round does not grow with the square of the segment's size.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadPace } from '../../../broker/log/scrub/read-pace.ts';
import { verifySlice } from '../../../broker/log/scrub/verify-log.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { DiskFile } from '../../../common/port/disk.ts';
import { placeBatch } from '../../../common/protocol/record-batch.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { CompactionFixture } from '../log/compaction-fixture.ts';

const step = 2;

/** An entry of Kafka's index has the position of the first batch of an append, and the offset of the last one. */
for (const batchesPerEntry of [1, 4])
  test(`a slice reads its bytes once, if an index entry covers ${batchesPerEntry} of the batches`, async (context) => {
    const { opened, stored, log } = await CompactionFixture.open({
      config: { segmentBytes: 1 << 30, flushMode: 'replicated' },
    });
    for (let index = 0; index < 200; index++) {
      const batch = batchOf([record('v'.repeat(10_000))]);
      placeBatch(batch, 0, (step * index) as Offset, 0 as LeaderEpoch);
      opened.store.adopt(stored, batch, undefined);
      opened.store.endOfTurn();
    }
    const { indexes } = log.active;
    const entryBelow = indexes.uncheckedEntryBelow.bind(indexes);
    const covered = step * (batchesPerEntry - 1);
    context.mock.method(indexes, 'uncheckedEntryBelow', async (_: unknown, offset: number) => {
      const entry = await entryBelow('offset', offset - covered);
      return entry && { ...entry, offset: entry.offset + covered };
    });
    let readBytes = 0;
    const read = (file: DiskFile, into: Uint8Array, position: number): Promise<number> => {
      readBytes += into.length;
      return file.read(into, position);
    };
    const pace = { read } as ReadPace;
    const slice = await verifySlice(log, { startOffset: 300, endOffset: 301, pace, isOver: () => false });
    assert.deepEqual([slice.nextOffset, slice.damageEndOffset], [301, -1]);
    assert.ok(readBytes < 300_000, `${readBytes} bytes were read`);
  });
