// Repairs damage whose batches do not fit in place: replicas compact on their own, and a file may have lost its end. It copies the
// segment with the batches of other replicas in the damaged ranges, and swaps the copy in as compaction does.
//
// The source may have compacted more than this log, or less:
//
//   More   The log then counts as compacted that far, as after a copy from a leader.
//   Less   Old records return. So the segment counts as dirty again, and no replica removes a tombstone until it is compacted.
//          The source empties aborted batches, because this log may have no note of their abort.

import type { Offset } from '../../../common/base/brand.ts';
import type { BatchSlice } from '../batch/decompressed-payload.ts';
import { CleanedWriter } from '../cleaner/cleaned-writer.ts';
import type { Pacer } from '../cleaner/pacer.ts';
import { CleanedTransactions } from '../cleaner/transactions.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { removeSnapshotsInTransactions } from '../producers/snapshot-rules.ts';
import { Segment } from '../segment/segment.ts';
import { swapSegments, syncContent } from '../segment/segment-swap.ts';
import { damagedChecksum } from '../segment/transaction-index.ts';
import { type DamagedRange, isDamagedRange } from './damage-scan.ts';
import { unknownCompaction } from './batch-source.ts';
import { acceptedPart } from './intact-batches.ts';
import type { SegmentRepair } from './segment-patch.ts';
import { scanSegment, watchSegment } from './segment-scan.ts';

export interface SegmentRewrite extends SegmentRepair {
  readonly pacer: Pacer;
  /** Runs a checkpoint of everything written so far. */
  readonly checkpoint: () => Promise<void>;
  /** A source has deleted the records below this offset. Moves the log start offset there, if that is safe now. */
  readonly followStart: (offset: Offset) => Promise<void>;
}

/** An index has 31 bits for a position. */
const segmentBytesMax = 2 ** 31 - 1;

/**
 * Calls `put` for the batches of a range. Each source gives what it has, and deleted records need none. Resolves to the highest
 * `compactionEnd` of these sources, or to undefined if an offset is missing.
 *
 * Deleted records may be missing only below the start of this log. Otherwise a consumer would skip them, and get no error.
 */
async function fill(
  { stored, segment, sources, followStart }: SegmentRewrite,
  { start, end }: DamagedRange,
  put: (batch: Uint8Array) => Promise<void> | void,
): Promise<number | undefined> {
  const { log } = stored;
  const requireSame = watchSegment(log, segment);
  let compactionEnd = 0;
  // The log start offset may lie within a batch. So the room begins after the last batch, also if deleted offsets were skipped.
  const room = { startOffset: start.offset, endOffset: end.offset };
  for (let offset = start.offset; offset < end.offset;) {
    const wanted = { ...room, startOffset: offset, dropsAborted: offset < stored.compactionEnd };
    for (const source of sources) {
      const answer = await source(wanted);
      requireSame();
      if (answer === undefined || answer.compactionEnd === unknownCompaction) continue;
      const deletedEnd = Math.min(answer.logStartOffset, end.offset) as Offset;
      const lacksDeletion = (): boolean => deletedEnd > Math.max(offset, log.localStartOffset);
      if (lacksDeletion()) await followStart(deletedEnd);
      requireSame();
      const { batches, endOffset } = acceptedPart(log, answer, room);
      if (endOffset <= offset || lacksDeletion()) continue;
      for (const batch of batches) await put(batch);
      if (offset < answer.compactionEnd) compactionEnd = Math.max(compactionEnd, answer.compactionEnd);
      offset = endOffset;
      room.startOffset = endOffset;
      break;
    }
    if (offset > wanted.startOffset) continue;
    if (log.localStartOffset <= offset) return undefined;
    offset = log.localStartOffset;
  }
  return compactionEnd;
}

/** A damaged list of aborted transactions is rebuilt from the batches. That may need the very range that this copy repairs. */
class KnownAborts extends CleanedTransactions {
  isComplete = true;

  override async load(batch: BatchSlice): Promise<void> {
    try {
      await super.load(batch);
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error;
      this.isComplete = false;
    }
  }
}

interface Copy {
  readonly ranges: DamagedRange[];
  compactionEnd: number;
}

/** Rejects with CorruptLogError at a range that no source has. */
async function copyInto(output: Segment, rewrite: SegmentRewrite): Promise<Copy> {
  const { stored, segment, pacer } = rewrite;
  const { log } = stored;
  const nextBaseOffset = log.segments[log.segments.indexOf(segment) + 1]!.baseOffset;
  const counts = { bytesRead: 0, bytesWritten: 0, recordsRead: 0, recordsRemoved: 0 };
  const aborts = new KnownAborts(log);
  const writer = new CleanedWriter(output, aborts, { log, pacer, counts });
  const copy: Copy = { ranges: [], compactionEnd: 0 };
  for await (const step of scanSegment(log, segment)) {
    if (!isDamagedRange(step)) {
      await writer.put(step.bytes.slice(step.start, step.start + step.length));
      continue;
    }
    const compactionEnd = await fill(rewrite, step, (batch) => writer.put(batch));
    if (compactionEnd === undefined || output.size > segmentBytesMax)
      throw new CorruptLogError(segment.logPath, step.start.position, step.reason);
    copy.ranges.push(step);
    copy.compactionEnd = Math.max(copy.compactionEnd, compactionEnd);
  }
  writer.fillTo(nextBaseOffset);
  writer.finish(nextBaseOffset);
  output.inheritAge([segment]);
  await syncContent(output);
  if (!aborts.isComplete && !segment.transactions.isEmpty) output.transactions.reset(damagedChecksum);
  return copy;
}

/** A recovery scans no rewritten segment, and must know how far the log is compacted. Resolves to false if the checkpoint lacks that. */
async function prepareSwap(
  { store, stored, segment, checkpoint }: SegmentRewrite,
  copy: Copy,
): Promise<boolean> {
  const { log } = stored;
  stored.raiseCompactionEnd(copy.compactionEnd);
  stored.raiseExpiredEnd(copy.compactionEnd);
  stored.beginCleaning(Math.min(copy.compactionEnd, stored.highWatermark, log.logEndOffset));
  await checkpoint();
  const { cleanedOffset = 0, compactionEnd = 0 } = log.checkpoints.durable?.point ?? {};
  const isStored = cleanedOffset <= segment.baseOffset && compactionEnd >= copy.compactionEnd;
  if (!isStored || log.checkpoints.recoverySegment <= segment.baseOffset) return false;
  // The source may have removed markers.
  const end = Math.min(copy.compactionEnd, copy.ranges.at(-1)?.end.offset ?? 0);
  return removeSnapshotsInTransactions(log, end, store.context.budget);
}

async function copyAndSwap(rewrite: SegmentRewrite): Promise<void> {
  const { store, stored, segment } = rewrite;
  const { log } = stored;
  const requireSame = watchSegment(log, segment);
  requireSame();
  store.endOfTurn();
  if (segment === log.active && !log.roll()) return;
  log.onCleaned(Math.min(log.cleanedOffset, segment.baseOffset) as Offset);
  const output = Segment.cleaned(log.context, segment.baseOffset);
  let copy: Copy;
  try {
    copy = await copyInto(output, rewrite);
    const isPrepared = await prepareSwap(rewrite, copy);
    requireSame();
    if (!isPrepared) return output.discard();
  } catch (error) {
    if (log.closed) output.leave();
    else output.discard();
    throw error;
  }
  if (await swapSegments(store, log, [segment], output)) copy.ranges.forEach(rewrite.onRepaired);
}

/**
 * Replaces the segment, if the sources have all of the `known` ranges. Rejects with SegmentChanged, CleaningAborted, DiskError, and with
 * CorruptLogError at other damage that remains.
 */
export async function rewriteSegment(rewrite: SegmentRewrite, known: readonly DamagedRange[]): Promise<void> {
  // A scan that has begun within a damaged range may have wrong offsets.
  const isInner = ({ start: { position } }: DamagedRange): boolean =>
    known.some(({ start, end }) => start.position < position && position < end.position);
  // Otherwise each attempt would copy the segment in vain.
  for (const range of known)
    if (!isInner(range) && (await fill(rewrite, range, () => {})) === undefined) return;
  await rewrite.stored.log.steps.copyAlone(() => copyAndSwap(rewrite));
}
