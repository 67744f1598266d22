// Compares the leader epoch of stored batches with the epochs of their log. No checksum covers that field.

import type { Offset } from '../../../common/base/brand.ts';
import {
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchRecordsCount,
} from '../../../common/protocol/record-batch.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { Segment } from './segment.ts';

export const wrongEpoch = 'the leader epoch is wrong';

/** False if the log knows another leader epoch for the batch. An empty batch of compaction may have that of the batch before it. */
export function hasEpochOf(log: PartitionLog, bytes: Uint8Array, start: number): boolean {
  const known = log.epochs.epochFor(batchLastOffset(bytes, start) as Offset);
  const epoch = batchLeaderEpoch(bytes, start);
  if (known === undefined || epoch === known || epoch === -1) return true;
  return batchRecordsCount(bytes, start) === 0 && 0 <= epoch && epoch < known;
}

/**
 * `batches` are those at `position`. The read goes on, because their records are intact. A follower rejects such a batch, and asks
 * again until it is repaired.
 */
export function reportWrongEpochs(
  log: PartitionLog,
  segment: Segment,
  batches: Uint8Array,
  position: number,
): void {
  for (let at = 0, checked = -1; at < batches.length; at += batchBytes(batches, at)) {
    if (batchLeaderEpoch(batches, at) === checked) continue;
    if (hasEpochOf(log, batches, at)) checked = batchLeaderEpoch(batches, at);
    else log.quarantine(new CorruptLogError(segment.logPath, position + at, wrongEpoch));
  }
}
