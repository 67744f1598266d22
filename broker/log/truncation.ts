// Shortens the files of an open log, and rebuilds its producers. `log-truncator.ts` makes that safe against a crash.

import { assert } from '../../common/base/assert.ts';
import type { Offset } from '../../common/base/brand.ts';
import type { EpochStart } from '../../common/base/leader-epochs.ts';
import type { WorkBudget } from '../../common/port/turn-budget.ts';
import { batchLastOffset } from '../../common/protocol/record-batch.ts';
import { producersBefore } from '../core/partition/earlier-producers.ts';
import { evictionNoteId } from '../core/partition/producer-id-ranges.ts';
import type { ProducerList } from '../core/partition/producer-state.ts';
import { createLocalStart, removeLocalStarts } from './files/local-start-file.ts';
import { fileNames } from './files/snapshot-files.ts';
import type { PartitionLog } from './partition-log.ts';
import { type ProducerSnapshot, producersAt, snapshotOf } from './producers/producers-at.ts';
import type { Segment } from './segment/segment.ts';
import { batchesFrom } from './segment/segment-batches.ts';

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

export interface TruncationPlan {
  /** The log end after the truncation. If no record after the log start is left, the log continues there. */
  readonly end: Offset;
  readonly place: Place;
  /** `PartitionLog.segmentChanges`. With another value, the place may be gone. */
  readonly segmentChanges: number;
}

/** Plans to remove the batch that holds `offset`, and all later ones. Rejects with DiskError and CorruptLogError. */
export async function planTruncation(log: PartitionLog, offset: Offset): Promise<TruncationPlan> {
  const { segmentChanges } = log;
  const place = await placeOf(log, offset);
  // Compaction or retention may have removed the segment while it was read.
  if (log.segmentChanges !== segmentChanges && !log.closed) return planTruncation(log, offset);
  const end = Math.max(place.offset, Math.min(offset, log.logStartOffset)) as Offset;
  return { end, place, segmentChanges };
}

/** Removes the batches and their producer snapshots. Returns the renamed files, to be unlinked later. Throws DiskError. */
export function truncateLog(log: PartitionLog, { end, place }: TruncationPlan): string[] {
  // `segmentChanges` cannot tell: the rebuild of a list of aborts raises it too, and is no step.
  assert(!place.segment.removed, 'a truncation is planned for the present segments');
  removeAbove(log, end);
  return end > place.offset || end < log.segments[0]!.baseOffset
    ? log.truncateFullyTo(end)
    : log.truncateAt(log.segments.indexOf(place.segment), place.position, end);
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
  /** Batches from `offset` on. They end transactions in the bucket, so no start may find the resumed log without them. */
  readonly markers?: readonly Uint8Array[];
}

/** Continues a restarted log after the records in the bucket. It keeps its log start offset. Throws DiskError. */
export function resumeLog(log: PartitionLog, { offset, epochs, producers }: LogResumption): void {
  createLocalStart(log.context, offset);
  log.resumeAt(offset, epochs);
  log.producers.restore(producers);
  log.snapshots.note(offset, log.producers);
}

/** Removes all records and the state of their producers. Returns the renamed files. Throws DiskError. */
export function restartLog(log: PartitionLog, offset: Offset): string[] {
  removeAbove(log, -1);
  log.producers.clear();
  log.checkpoints.onTruncated(0, 0);
  return log.truncateFullyTo(offset);
}

/** Without a snapshot, the present state tells what it can about the records before the first segment. */
function derivedSnapshot({ producers, segments, hasRemoteRecords }: PartitionLog): ProducerSnapshot {
  const offset = segments[0]!.baseOffset;
  // An entry without batches may come from a marker that was just removed.
  const entries = Iterator.from(producersBefore(producers.entries(), offset)).filter(
    ({ producerId, batches }) => hasRemoteRecords || producerId === evictionNoteId || batches.length > 0,
  );
  return { offset, entries };
}

/**
 * Reads the batches that `rebuildProducers` will need. So damage fails the truncation before it begins, while the log can still be
 * repaired. Rejects with DiskError and CorruptLogError.
 */
export async function requireRebuild(log: PartitionLog, end: Offset): Promise<void> {
  const offset = snapshotOf(log, end, log.producers.emptyUntil)?.offset ?? log.segments[0]!.baseOffset;
  const { damage } = await producersAt(log, end, { snapshot: { offset, entries: undefined } });
  if (damage !== undefined) throw damage;
}

/** Rebuilds the producers of a truncated log. No batches may be placed meanwhile. Rejects with DiskError and CorruptLogError. */
export async function rebuildProducers(log: PartitionLog, budget: WorkBudget): Promise<void> {
  const { producers, logEndOffset } = log;
  const snapshot = snapshotOf(log, logEndOffset, producers.emptyUntil) ?? derivedSnapshot(log);
  const { damage } = await producersAt(log, logEndOffset, { into: producers, snapshot, budget });
  if (damage !== undefined) throw damage;
}
