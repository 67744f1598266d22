// Truncates a log while it is open, and rebuilds its producer state: from the newest producer snapshot and the batches after it.

import type { Offset } from '../../common/base/brand.ts';
import { applyToProducers } from '../core/partition/batch-producers.ts';
import { batchBaseOffset, batchLastOffset } from '../../common/protocol/record-batch.ts';
import { CorruptLogError } from './corrupt-log.ts';
import type { PartitionLog } from './partition-log.ts';
import { batchesFrom } from './segment/segment-batches.ts';
import type { Segment } from './segment/segment.ts';
import { fileNames, newestSnapshot } from './files/snapshot-files.ts';
import type { EpochStart } from '../../common/base/leader-epochs.ts';
import { producersBefore } from '../core/partition/earlier-producers.ts';
import type { ProducerList } from '../core/partition/producer-state.ts';
import { createLocalStart, removeLocalStarts } from './files/local-start-file.ts';
import type { WorkBudget } from '../../common/port/turn-budget.ts';
import { evictionNoteId } from '../core/partition/producer-id-ranges.ts';
import { restoreProducers } from './producers/log-snapshots.ts';

/** The end of a batch, or the start of a segment. */
interface Place {
  readonly segment: Segment;
  readonly position: number;
  readonly offset: number;
}

/** Finds the end of the last batch before `offset` in `segment`. */
async function placeIn(log: PartitionLog, segment: Segment, offset: Offset): Promise<Place> {
  let place = { segment, position: 0, offset: Math.min(segment.baseOffset, offset) };
  if (segment.size === 0 || offset <= segment.baseOffset) return place;
  await segment.transactions.verify();
  if (segment.removed) return place;
  for await (const { bytes, start, length, position } of batchesFrom(log, segment, offset - 1)) {
    const nextOffset = batchLastOffset(bytes, start) + 1;
    if (nextOffset > offset) break;
    place = { segment, position: position + length, offset: nextOffset };
    // The next batch is removed, so it may be damaged.
    if (nextOffset === offset) break;
  }
  return place;
}

/**
 * Finds the place of a truncation at `offset`. In a compacted log it may be below `offset`: the log must not end in a gap, because a
 * start after a crash sees only batches. Very long gaps are between two segments.
 */
async function placeOf(log: PartitionLog, offset: Offset): Promise<Place> {
  let place = await placeIn(log, log.segments[log.segmentIndexFor(offset)]!, offset);
  while (place.position === 0) {
    const before = log.segments[log.segments.indexOf(place.segment) - 1];
    const earlier = before && (await placeIn(log, before, offset));
    if (earlier === undefined || earlier.offset === place.offset) break;
    place = earlier;
  }
  return place;
}

/** The log end after a truncation at `offset`. If no record after the log start is left, the log continues there. */
const endAfter = ({ logStartOffset }: PartitionLog, offset: Offset, place: Place): Offset =>
  Math.max(place.offset, Math.min(offset, logStartOffset)) as Offset;

export interface TruncationPlan {
  /** The log end after the truncation. */
  readonly end: Offset;
  readonly place?: Place;
}

/** Plans a truncation at `offset`. Rejects with DiskError and CorruptLogError. */
export async function planTruncation(log: PartitionLog, offset: Offset): Promise<TruncationPlan> {
  if (offset >= log.logEndOffset) return { end: log.logEndOffset };
  if (log.closed) return { end: offset };
  const place = await placeOf(log, offset);
  return { end: endAfter(log, offset, place), place };
}

/**
 * Removes the batch that holds `offset`, all later ones, and their producer snapshots. `onTruncated` runs in the same turn, with the
 * renamed files to unlink later. It does not run if the log is closed in the meantime. Rejects with DiskError and CorruptLogError.
 */
export async function truncateLog(
  log: PartitionLog,
  offset: Offset,
  onTruncated: (files: readonly string[]) => void,
  planned?: Place,
): Promise<void> {
  let place: Place;
  try {
    place = await placeOf(log, offset);
  } catch (error) {
    // The plan has read the same batches without an error, and the truncation can no longer be called off.
    if (!(error instanceof CorruptLogError) || planned === undefined) throw error;
    place = planned;
  }
  // Compaction may have replaced the segment in the meantime.
  while (place.segment.removed && !log.closed) place = await placeOf(log, offset);
  if (log.closed) return;
  const end = endAfter(log, offset, place);
  removeAbove(log, end);
  onTruncated(
    end > place.offset || end < log.segments[0]!.baseOffset
      ? log.truncateFullyTo(end)
      : log.truncateAt(log.segments.indexOf(place.segment), place.position, end),
  );
}

function removeAbove({ context, snapshots }: PartitionLog, end: number): void {
  snapshots.removeAbove(end);
  removeLocalStarts(context, fileNames(context), (at) => at > end);
}

/** The state of a log at an offset below which the bucket has all its records. */
export interface LogResumption {
  readonly offset: Offset;
  readonly epochs: readonly EpochStart[];
  readonly producers: ProducerList;
}

/** Continues a restarted log after the records in the bucket. It keeps its log start offset. Throws DiskError. */
export function resumeLog(log: PartitionLog, { offset, epochs, producers }: LogResumption): void {
  const { logStartOffset } = log;
  createLocalStart(log.context, offset);
  log.truncateFullyTo(offset);
  log.logStartOffset = logStartOffset;
  log.advanceLocalStart(offset);
  for (const { epoch, startOffset } of epochs) log.epochs.assign(epoch, startOffset);
  log.epochsDirty = true;
  log.producers.restore(producers);
  log.snapshots.note(offset, log.producers);
}

/** Removes all records and the state of their producers. Returns the renamed files. Throws DiskError. */
export function restartLog(log: PartitionLog, offset: Offset): string[] {
  removeAbove(log, -1);
  log.producers.clear();
  return log.truncateFullyTo(offset);
}

/**
 * Rebuilds the producer state of a truncated log. No batches may be placed until the promise resolves. `emptyAt` is an offset at which
 * the log is known to have had no producers; undefined if there is none. Throws DiskError, and rejects with DiskError and CorruptLogError.
 */
export function rebuildProducers(
  log: PartitionLog,
  emptyAt: number | undefined,
  budget?: WorkBudget,
): Promise<void> {
  const { producers, context, logEndOffset } = log;
  const range = { first: log.segments[0]!.baseOffset, limit: logEndOffset };
  // The state of batches that a recovery has found deleted may have no file yet.
  const noted = log.snapshots.notedUpTo(log.logStartOffset).findLast(({ offset }) => offset >= range.first);
  const snapshot =
    emptyAt !== undefined && emptyAt >= range.first
      ? { offset: emptyAt, entries: [] }
      : (newestSnapshot(context, fileNames(context), range) ?? noted);
  const from = snapshot?.offset ?? 0;
  const earlier = snapshot === undefined ? producersBefore(producers.entries(), range.first) : [];
  // An entry without batches may come from a marker that was just removed.
  const dropped = Iterator.from(earlier).filter(
    ({ producerId, batches }) => log.hasRemoteRecords || producerId === evictionNoteId || batches.length > 0,
  );
  const loading = restoreProducers(producers, snapshot?.entries ?? dropped, budget);
  if (loading === undefined) return continueProducers(log, from);
  return loading.then(() => (log.closed ? undefined : continueProducers(log, from)));
}

/** Applies the batches from offset `from` on to the producer state. Rejects with DiskError and CorruptLogError. */
export async function continueProducers(log: PartitionLog, from: number): Promise<void> {
  const { producers } = log;
  for (const segment of log.segments.slice(log.segmentIndexFor(from))) {
    if (segment.baseOffset > from) log.snapshots.noteScanned(segment.baseOffset, producers);
    if (segment.size === 0 || segment.removed) continue;
    for await (const { bytes, start } of batchesFrom(log, segment, from)) {
      if (batchBaseOffset(bytes, start) >= from) applyToProducers(producers, bytes, start);
      producers.keep();
    }
  }
  // Retention may have rolled the log meanwhile, and noted half of the state.
  if (log.active.size === 0) log.snapshots.note(log.active.baseOffset, producers);
}
