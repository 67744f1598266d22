// The checksums of the batches in the write-ahead log whose records are deleted. A recovery takes the producers
// of such records from the segments, before the replay. But after a power cut, unsynced bytes can be those of a
// batch that was rolled back, and not each rollback has a truncation entry.

import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import { batchBaseOffset, batchBytes, batchCrc } from '../../../common/protocol/record-batch.ts';
import { walKey } from '../wal/wal-history.ts';
import type { WriteAheadLog } from '../wal/write-ahead-log.ts';
import type { LoggedTruncations } from './logged-truncations.ts';
import { ScannedTail } from './scanned-tail.ts';

/** Reads the whole write-ahead log. The keys are those of `walKey`. Rejects with WalDamagedError and DiskError. */
export async function readDeletedAppends(
  wal: WriteAheadLog,
  truncations: ReadonlyMap<string, LoggedTruncations>,
  budget: WorkBudget,
): Promise<Map<string, ScannedTail>> {
  const found = new Map<string, ScannedTail>();
  for await (const entry of wal.history.entries()) {
    if (budget.isSpent()) await budget.nextSlice();
    const key = walKey(entry.topicId, entry.partition);
    if (entry.kind === 'drop') found.delete(key);
    if (entry.kind === 'truncate') found.get(key)?.truncate(entry.offset);
    if (entry.kind !== 'append') continue;
    const batches = found.get(key) ?? new ScannedTail();
    found.set(key, batches);
    addBelow(batches, entry.bytes, truncations.get(key)?.startOffset ?? 0);
  }
  return found;
}

function addBelow(batches: ScannedTail, bytes: Uint8Array, end: number): void {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    const baseOffset = batchBaseOffset(bytes, at);
    if (baseOffset >= end) return;
    batches.truncate(baseOffset);
    batches.add({ baseOffset, crc: batchCrc(bytes, at) });
  }
}
