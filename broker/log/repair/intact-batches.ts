// The intact batches that one copy of a partition gives to the repair of another one, and the checks of the receiver.
//
// Two logs that have the same leader epoch at an offset have had the same batches up to there. So the source needs no role and no
// high watermark, and may be damaged itself.

import type { Offset } from '../../../common/base/brand.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeader,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  buildBatch,
  crcStart,
  isControlBatch,
  isTransactionalBatch,
  setBatchCrc,
} from '../../../common/protocol/record-batch.ts';
import { emptied } from '../cleaner/batch-retention.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { PartitionLog } from '../partition-log.ts';
import { abortedBetween } from '../read/aborted-lookup.ts';
import { headerFault } from '../segment/batch-scan.ts';
import { hasEpochOf } from '../segment/epoch-checks.ts';
import type { Segment } from '../segment/segment.ts';
import type { StoredPartition } from '../stored-partition.ts';
import type { IntactBatches, WantedOffsets } from './batch-source.ts';
import { type DamagedRange, isDamagedRange, unconfirmedBatch, withoutReadErrors } from './damage-scan.ts';
import { scanSegment, watchSegment } from './segment-scan.ts';

/** The bytes of one answer, apart from its last batch. */
export const answerBytes: number = 1 << 20;

async function withoutAborted(log: PartitionLog, batch: Uint8Array): Promise<Uint8Array> {
  if (!isTransactionalBatch(batch, 0) || isControlBatch(batch, 0)) return batch;
  const offset = batchBaseOffset(batch, 0);
  const aborted = await abortedBetween(log, offset, offset + 1);
  if (!aborted.some(({ producerId }) => producerId === batchProducerId(batch, 0))) return batch;
  const empty = buildBatch(emptied(batchHeader(batch, 0)), new Uint8Array(0));
  setBatchCrc(empty, 0, log.context.crc32c(empty, crcStart, empty.length));
  return empty;
}

async function readUnconfirmed(
  log: PartitionLog,
  segment: Segment,
  range: DamagedRange,
  offset: number,
): Promise<Uint8Array | undefined> {
  using lease = log.context.files.lease(segment.logPath);
  const file = withoutReadErrors((into, position) => lease.file.read(into, position));
  const batch = await unconfirmedBatch(offset, range, { file, crc32c: log.context.crc32c });
  return batch !== undefined && hasEpochOf(log, batch, 0) ? batch : undefined;
}

/** Reads up to the first damage, within one segment. Rejects with SegmentChanged, CorruptLogError and DiskError. */
export async function readIntactBatches(
  stored: StoredPartition,
  wanted: WantedOffsets,
): Promise<IntactBatches> {
  const { log } = stored;
  const { startOffset, dropsAborted } = wanted;
  const segment = log.segments[log.segmentIndexFor(startOffset)]!;
  const requireSame = watchSegment(log, segment);
  const decidedEnd = dropsAborted ? log.producers.transactions.firstOffset(log.writtenOffset) : Infinity;
  let endOffset = Math.min(wanted.endOffset, segment.nextOffset, decidedEnd);
  if (startOffset < segment.baseOffset) endOffset = startOffset;
  const batches: Uint8Array[] = [];
  let bytes = 0;
  const steps = startOffset < endOffset ? scanSegment(log, segment, { before: ['offset', startOffset] }) : [];
  for await (const step of steps) {
    const isDamaged = isDamagedRange(step);
    const first = isDamaged ? step.start.offset : batchBaseOffset(step.bytes, step.start);
    const next = isDamaged ? step.end.offset : batchLastOffset(step.bytes, step.start) + 1;
    // Each report begins an attempt, which asks the others. So replicas that cannot heal must not report at each question.
    if (isDamaged && !log.isDamaged)
      log.quarantine(new CorruptLogError(segment.logPath, step.start.position, step.reason));
    if (next <= startOffset) continue;
    const isWanted = isDamaged && first <= startOffset && wanted.takesUnconfirmed === true;
    const unconfirmed = isWanted ? await readUnconfirmed(log, segment, step, startOffset) : undefined;
    if (unconfirmed !== undefined) {
      batches.push(dropsAborted ? await withoutAborted(log, unconfirmed) : unconfirmed);
      endOffset = batchLastOffset(unconfirmed, 0) + 1;
      break;
    }
    if (isDamaged || bytes >= answerBytes) endOffset = Math.min(endOffset, first);
    if (isDamaged || first >= endOffset) break;
    const batch = step.bytes.slice(step.start, step.start + step.length);
    batches.push(dropsAborted ? await withoutAborted(log, batch) : batch);
    bytes += batch.length;
  }
  requireSame();
  const leaderEpoch = log.epochs.epochFor((endOffset - 1) as Offset) ?? -1;
  const { logStartOffset } = log;
  return { batches, endOffset, leaderEpoch, logStartOffset, compactionEnd: stored.compactionEnd };
}

export const isIntact = ({ context }: Pick<PartitionLog, 'context'>, batch: Uint8Array): boolean =>
  headerFault(batch, 0, batch.length, 0) === undefined &&
  batchBytes(batch, 0) === batch.length &&
  batchCrc(batch, 0) === context.crc32c(batch, crcStart, batch.length);

/** An empty batch of compaction, which may reach beyond the wanted offsets. It stands for a gap. */
export const isFiller = (batch: Uint8Array): boolean =>
  batchRecordsCount(batch, 0) === 0 && batchProducerId(batch, 0) < 0;

/** True if the answer has a record at each offset from `startOffset` to its end. */
export function hasEachRecord({ batches, endOffset }: IntactBatches, startOffset: number): boolean {
  let next = startOffset;
  for (const batch of batches) {
    if (batchBaseOffset(batch, 0) !== next) return false;
    next += batchRecordsCount(batch, 0);
  }
  return next === endOffset;
}

/** Returns the first part of an answer that is intact, has the history of `log`, and lies within `room`. */
export function acceptedPart(
  log: PartitionLog,
  answer: IntactBatches,
  room: Pick<WantedOffsets, 'startOffset' | 'endOffset'>,
): IntactBatches {
  const batches: Uint8Array[] = [];
  let next = room.startOffset;
  for (const batch of answer.batches) {
    if (!isIntact(log, batch)) return { ...answer, batches, endOffset: next };
    const end = batchLastOffset(batch, 0) + 1;
    const fits = batchBaseOffset(batch, 0) >= next && end <= room.endOffset;
    if (!fits && isFiller(batch)) continue;
    if (!fits || !hasEpochOf(log, batch, 0)) return { ...answer, batches, endOffset: next };
    batches.push(batch);
    next = end;
  }
  const endOffset = Math.min(answer.endOffset, room.endOffset);
  const isSameHistory = log.epochs.epochFor((answer.endOffset - 1) as Offset) === answer.leaderEpoch;
  return { ...answer, batches, endOffset: isSameHistory ? Math.max(next, endOffset) : next };
}
