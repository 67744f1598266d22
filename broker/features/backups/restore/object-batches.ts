// Reads a tiered partition of a restore point as batches for a disk, for a clone that has no bucket (`clone.ts`). As in the restore of
// a topic, the batches lose their producers, and transactions get the outcomes that their objects have noted.

import {
  batchBaseOffset,
  batchBytes,
  batchHeader,
  batchLastOffset,
} from '../../../../common/protocol/record-batch.ts';
import { emptyBatches } from '../../../log/batch/empty-batches.ts';
import { firstWholeOffset } from '../rules/saved-log.ts';
import { restoredBatch } from '../rules/topic-restore/restored-batches.ts';
import { type SavedBucket, savedRuns, validObjects } from '../topic-restore/saved-records.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';

/** The offset from which the origin still has all objects. Its retention may raise it at any time. */
export const firstStoredOffset = async (bucket: SavedBucket, saved: SavedLog): Promise<number> =>
  firstWholeOffset(saved, await validObjects(bucket, saved));

/** Yields the batches of one download at a time. The first may begin below `from`. Rejects with RestoreError if an object is gone. */
export async function* batchesOfObjects(
  bucket: SavedBucket,
  saved: SavedLog,
  from: number,
): AsyncGenerator<Uint8Array[]> {
  const { crc32c } = bucket.ports;
  let next = from;
  let leaderEpoch = saved.epochs.findLast(({ startOffset }) => startOffset <= from)?.epoch ?? 0;
  for await (const { download, end, outcomes } of savedRuns(bucket, saved, { from, end: saved.endOffset })) {
    const bytes = await download();
    const batches: Uint8Array[] = [];
    for (let at = 0; at < bytes.length && batchBaseOffset(bytes, at) < end; at += batchBytes(bytes, at)) {
      const batch = bytes.subarray(at, at + batchBytes(bytes, at));
      if (batchLastOffset(batch, 0) < next) continue;
      ({ leaderEpoch } = batchHeader(batch, 0));
      const restored = restoredBatch(batch, { leaderEpoch, outcomes }, crc32c);
      if (restored === undefined) continue;
      batches.push(restored);
      next = batchLastOffset(batch, 0) + 1;
    }
    if (batches.length > 0) yield batches;
  }
  // The last batches may have been left out. Empty ones give the log its saved end offset.
  if (next < saved.endOffset)
    yield emptyBatches({ from: next, end: saved.endOffset, leaderEpoch, timestamp: -1 }, crc32c);
}
