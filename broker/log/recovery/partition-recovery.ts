// Opens the directory of one partition. After a clean shutdown only file names and sizes are read. After an unclean one, all batches
// after the recovery point are scanned and their checksums verified. The log is truncated at the first invalid batch, since pages
// reach the disk in any order.
//
// Data below the recovery point was synced, so it is not scanned. If it must be read and is damaged, the partition is rejected and
// never truncated: a flipped bit is not a torn tail. The same holds below the offset of a `synced` entry of the write-ahead log.

import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { applyToProducers } from '../../core/partition/batch-producers.ts';
import { EpochPairs, LeaderEpochs } from '../../../common/base/leader-epochs.ts';
import { ProducerState } from '../../core/partition/producer-state.ts';
import {
  batchBaseOffset,
  batchLastOffset,
  batchLeaderEpoch,
  batchNewestTime,
  firstHole,
} from '../../../common/protocol/record-batch.ts';
import { loadAborted } from './aborted-transactions.ts';
import { scanBatches, type ScanEnd, type ScannedBatch } from '../segment/batch-scan.ts';
import { CorruptBatchError, DamagedLogError } from '../corrupt-log.ts';
import { readLeaderEpochs } from '../files/leader-epoch-checkpoint.ts';
import { unreplayedName } from '../files/partition-folder.ts';
import type { PartitionLogState } from '../partition-log.ts';
import { emptyUntil, positionOf, type RecoveryPoint } from '../files/recovery-checkpoint.ts';
import {
  durableEnd,
  knownEnds,
  type OpenPartitionOptions,
  syncedEnd,
  syncedEpochOf,
  trustedSnapshotsEnd,
} from './partition-options.ts';
import { syncReadBytesMax } from './recovery-reads.ts';
import { Segment, segmentBaseOffset } from '../segment/segment.ts';
import { rebuildProof } from '../segment/proof-rebuild.ts';
import { isLeftOver } from '../segment/segment-swap.ts';
import { dropTruncated, finishDeletions, listNames, segmentsIn } from './segment-list.ts';
import { fileNames, readSnapshot, removeSnapshots, snapshotOffsets } from '../files/snapshot-files.ts';
import { recoverLocalStart } from '../files/local-start-file.ts';
import { type DeletedProducers, saveDeletedProducers } from './deleted-producers.ts';
import { LogSnapshots } from '../producers/log-snapshots.ts';
import { loadSnapshot, newestSnapshot } from '../producers/producers-at.ts';

export interface OpenedPartition extends PartitionLogState {
  /** The last checkpoint. If the log was truncated later, only the part that is still valid. */
  readonly point: RecoveryPoint | undefined;
  /** An offset after the checkpoint has no record. */
  readonly hasHole: boolean;
  /** The first offset of the last gap between two batches after the checkpoint. */
  readonly lastGap: number | undefined;
  readonly deleted: DeletedProducers | undefined;
  /** Paths of the files that the recovery has renamed, to be unlinked later. */
  readonly removedFiles: readonly string[];
  /** The folder has the file of `unreplayed-batches.ts`. */
  readonly hasUnreplayed: boolean;
  /** Bytes that were truncated from the end. */
  readonly truncatedBytes: number;
  /** The log may differ from its last checkpoint. */
  readonly changed: boolean;
}

interface Recovery {
  readonly options: OpenPartitionOptions;
  /** Files of the folder, listed once. Files that this recovery has renamed or removed may still be included. */
  readonly names: readonly string[];
  readonly epochs: LeaderEpochs;
  /** Those of the checkpoint, unless they may end before its offset. */
  readonly storedEpochs: LeaderEpochs | undefined;
  readonly producers: ProducerState;
  readonly snapshots: LogSnapshots;
  readonly firstBaseOffset: number;
  hasHole: boolean;
  lastGap?: number;
  readonly deleted: DeletedProducers | undefined;
  /** The producer state is complete up to this offset. */
  producersFrom: number;
  /** The log start offset, if it is below the local start. */
  readonly remoteFrom: number | undefined;
  truncatedBytes: number;
  /** Files were renamed or removed. */
  namesChanged: boolean;
  /** Defined if the load of a large snapshot has paused. `producers` is incomplete until it resolves. */
  loading?: Promise<void> | undefined;
}

function readEpochs({ context, point }: OpenPartitionOptions): LeaderEpochs {
  const { disk, directory } = context;
  if (point !== undefined) return new LeaderEpochs(EpochPairs.of(point.epochs));
  return new LeaderEpochs(readLeaderEpochs(disk, directory));
}

/** Loads the newest producer snapshot at or below `limit`. Returns its offset, or -1 when there is none. */
function loadProducers(recovery: Recovery, limit: number): number {
  const { options, names, producers, firstBaseOffset: first } = recovery;
  const { context, point, budget } = options;
  const sources = { context, offsets: snapshotOffsets(names), emptyUntil: emptyUntil(point), first };
  const snapshot = newestSnapshot(sources, limit);
  // Without a snapshot, the deleted batches below the checkpoint may have had producers.
  const unknown = { entries: point !== undefined && emptyUntil(point) === limit ? undefined : [] };
  recovery.loading = loadSnapshot(producers, snapshot ?? unknown, budget);
  if (snapshot?.entries !== undefined && point?.snapshotAt?.[0] === snapshot.offset)
    recovery.snapshots.current = point.snapshotAt;
  return snapshot?.offset ?? -1;
}

/** No checksum covers the leader epoch of a batch. If it is damaged, a later read finds that by the stored epochs. */
function epochOf({ options, storedEpochs }: Recovery, bytes: Uint8Array, start: number): LeaderEpoch {
  // The stored epochs begin at the log start, which may lie within the batch.
  const lastOffset = batchLastOffset(bytes, start) as Offset;
  const isStored = batchBaseOffset(bytes, start) < durableEnd(options);
  const stored = isStored ? storedEpochs?.epochFor(lastOffset) : syncedEpochOf(options, lastOffset);
  // A deleted batch has no later epoch than the log start.
  const epochMax = isStored && storedEpochs?.pairs.length ? storedEpochs.pairs.epochAt(0) : Infinity;
  return stored ?? (Math.max(0, Math.min(batchLeaderEpoch(bytes, start), epochMax)) as LeaderEpoch);
}

/** Applies a scanned batch to the leader epochs, and to the producer state unless that already includes it. */
function applyBatch(recovery: Recovery, segment: Segment, { bytes, start }: ScannedBatch): void {
  const baseOffset = batchBaseOffset(bytes, start) as Offset;
  const epoch = epochOf(recovery, bytes, start);
  if (recovery.epochs.epochFor(baseOffset) !== epoch) {
    // Stored epochs after the previous batch have no records, or begin at a log start that the crash has undone.
    const end = segment.nextOffset as Offset;
    recovery.epochs.truncateFromEnd(end);
    // The first epoch also covers a gap before its first batch, as in `PartitionLog.onPlaced`.
    recovery.epochs.assign(epoch, recovery.epochs.latest() === undefined ? end : baseOffset);
  }
  if (baseOffset < recovery.producersFrom) return;
  const aborted = applyToProducers(recovery.producers, bytes, start);
  recovery.producers.keep();
  if (aborted !== undefined && baseOffset >= durableEnd(recovery.options)) segment.transactions.add(aborted);
  const nextOffset = batchLastOffset(bytes, start) + 1;
  // The snapshot of the checkpoint was lost. Its segments may be removed before the next checkpoint.
  if (nextOffset === recovery.options.point?.snapshot && recovery.snapshots.current === undefined)
    recovery.snapshots.note(nextOffset, recovery.producers);
}

const batchesPerStep = 64;

type TailEnd = ScanEnd | { readonly kind: 'truncated'; readonly position: number };

/** The place in a segment where the last checkpoint ends. `hasGap` is about the batches after it. */
interface UncoveredPart {
  position: number;
  endBefore: number;
  hasGap: boolean;
}

/** After a crash, the proof may lack entries of this part, or have those of lost or truncated batches. */
async function recoverProof({ options }: Recovery, segment: Segment, part: UncoveredPart): Promise<void> {
  const { budget, truncatedTo } = options;
  const { position, endBefore } = part;
  if (truncatedTo <= segment.nextOffset) segment.proof.replaceFrom(position, []);
  else if (!segment.sealed) segment.proof.replaceFrom(segment.size, []);
  await rebuildProof(
    segment,
    { position, endBefore, before: 0 },
    { rest: () => (budget.isSpent() ? budget.nextSlice() : undefined) },
  );
}

/** Scans `segment` from `start` and applies each batch. Returns why and where the scan ended. */
async function scanFrom(
  recovery: Recovery,
  segment: Segment,
  start: {
    readonly position: number;
    readonly offset: number;
    readonly durableOffset: number;
    readonly uncovered: UncoveredPart;
  },
  buffer: Uint8Array | undefined,
): Promise<TailEnd> {
  const { context, reads, point, budget, older, truncatedTo, clean } = recovery.options;
  const ends = knownEnds(segment, point, syncedEnd(recovery.options));
  using lease = context.files.lease(segment.logPath);
  const { crc32c } = context;
  segment.nextOffset = start.offset;
  const scan = scanBatches({
    file: { read: (into, position) => reads.read(lease.file, into, position) },
    from: start.position,
    to: segment.size,
    crc32c,
    minOffset: start.offset,
    ...ends,
    ...(buffer !== undefined && { buffer }),
  });
  let step = await scan.next();
  for (let batches = 0; step.done !== true; step = await scan.next()) {
    if (++batches % batchesPerStep === 0 && budget.isSpent()) await budget.nextSlice();
    const { bytes, start: at } = step.value;
    const baseOffset = batchBaseOffset(bytes, at);
    const isReplaced =
      baseOffset >= start.durableOffset && older?.replaces(segment.nextOffset, bytes, at) === true;
    // After a clean stop, only a rejected batch can follow the checkpoint. No proof tells if a gap before it is real.
    const isRejected =
      clean && point !== undefined && point.segment >= 0 && segment.nextOffset >= point.offset;
    if (isRejected && baseOffset > segment.nextOffset)
      return { kind: 'truncated', position: step.value.position };
    // A truncation at the log start can be within a batch. It has removed that batch too.
    if (isReplaced || batchLastOffset(bytes, at) >= truncatedTo)
      return { kind: 'truncated', position: step.value.position };
    if (segment.firstTimestamp < 0) segment.firstTimestamp = batchNewestTime(bytes, at);
    applyBatch(recovery, segment, step.value);
    if (baseOffset >= start.durableOffset) {
      const batch = bytes.subarray(at, at + step.value.length);
      recovery.hasHole ||= firstHole(batch, segment.nextOffset) !== undefined;
      start.uncovered.hasGap ||= baseOffset > segment.nextOffset;
      if (baseOffset > segment.nextOffset) recovery.lastGap = segment.nextOffset;
    } else {
      start.uncovered.position = step.value.position + step.value.length;
      start.uncovered.endBefore = batchLastOffset(bytes, at) + 1;
    }
    segment.nextOffset = batchLastOffset(bytes, at) + 1;
  }
  return step.value;
}

/** The log is about to end at `position` of `segment`. Throws DamagedLogError if later records were synced. */
function requireSynced({ options }: Recovery, { logPath, nextOffset }: Segment, position: number): void {
  const end = syncedEnd(options);
  if (nextOffset < end)
    throw new DamagedLogError(
      `${logPath} at byte ${position}: no valid batch; offsets from ${nextOffset} to ${end} were durable`,
      { path: logPath, position, offset: nextOffset },
    );
}

/**
 * Scans `segment` from `start` and truncates it at the first invalid batch. Returns false if it did. Throws DamagedLogError if that
 * batch is below `durableOffset`, unless a truncation has left no record: an earlier start may then have cut a batch with the log start.
 */
async function scanSegment(
  recovery: Recovery,
  segment: Segment,
  start: { readonly position: number; readonly offset: number; readonly uncovered: UncoveredPart },
  durableOffset: number,
): Promise<boolean> {
  const { reads, truncatedTo, logStartOffset } = recovery.options;
  const scan = (buffer?: Uint8Array): Promise<TailEnd> =>
    scanFrom(recovery, segment, { ...start, durableOffset }, buffer);
  const isShort = segment.size - start.position <= syncReadBytesMax;
  const end = await (isShort ? reads.withBuffer(scan) : scan());
  if (end.kind === 'end') return true;
  const { position } = end;
  const { nextOffset } = segment;
  if (end.kind === 'invalid' && nextOffset < durableOffset && truncatedTo > logStartOffset)
    throw new DamagedLogError(
      `${segment.logPath} at byte ${position}: ${end.reason}; offsets from ${nextOffset} to ${durableOffset} were durable`,
      { path: segment.logPath, position, offset: nextOffset },
    );
  requireSynced(recovery, segment, position);
  recovery.truncatedBytes += segment.size - position;
  const detaching = recovery.options.detachKept?.(segment.baseOffset, nextOffset);
  if (detaching !== undefined) await detaching;
  segment.truncate(position, nextOffset);
  return false;
}

/** Returns the start of the scan: the recovery point, or an earlier position if the producer state needs older batches. */
function scanStart(
  recovery: Recovery,
  segments: readonly Segment[],
): {
  readonly index: number;
  readonly position: number;
  readonly offset: number;
  readonly durableOffset: number;
} {
  const { options } = recovery;
  const point = options.point;
  const pointIndex =
    point === undefined ? -1 : segments.findIndex((segment) => segment.baseOffset === point.segment);
  if (point !== undefined && pointIndex >= 0 && segments[pointIndex]!.size >= point.position) {
    recovery.producersFrom = loadProducers(recovery, point.offset);
    segments[pointIndex]!.firstTimestamp = point.firstTimestamp;
    const position = positionOf(point, recovery.producersFrom);
    const offset = position === 0 ? point.segment : recovery.producersFrom;
    if (position !== undefined) return { index: pointIndex, position, offset, durableOffset: point.offset };
  }
  const durableOffset = durableEnd(options);
  if (recovery.producersFrom < 0) recovery.producersFrom = loadProducers(recovery, durableOffset);
  const from =
    recovery.producersFrom < 0 ? segments[0]!.baseOffset : Math.min(durableOffset, recovery.producersFrom);
  const found = segments.findLastIndex((segment) => segment.baseOffset <= from);
  const index = Math.max(0, found);
  return { index, position: 0, offset: segments[index]!.baseOffset, durableOffset };
}

/** Removes the producer snapshots that may describe lost batches. They must not return, because a later start could trust them. */
async function removeUncovered({ options, names }: Recovery): Promise<void> {
  const { context } = options;
  if (removeSnapshots(context, names, (offset) => offset > trustedSnapshotsEnd(options)))
    await context.disk.syncDirectory(context.directory);
}

/** Removes the segments after `index`, because they do not continue it. Throws DamagedLogError if one of them was durable. */
function dropLater(recovery: Recovery, segments: Segment[], index: number, durableOffset: number): void {
  requireSynced(recovery, segments[index]!, segments[index]!.size);
  for (const later of segments.splice(index + 1)) {
    if (later.baseOffset < durableOffset)
      throw new DamagedLogError(`${later.logPath} was durable, but the segment before it ends early`);
    recovery.truncatedBytes += later.size;
    // Also for an empty segment: its file must not reappear when the log has grown past it.
    recovery.namesChanged = true;
    later.markDeleted();
  }
  segments[index]!.sealed = false;
}

async function scanTail(recovery: Recovery, segments: Segment[]): Promise<void> {
  await removeUncovered(recovery);
  const begin = scanStart(recovery, segments);
  if (recovery.loading !== undefined) await recovery.loading;
  let start = { position: begin.position, offset: begin.offset };
  for (let index = begin.index; index < segments.length; index++) {
    const segment = segments[index]!;
    // One byte less than the start position, so that the next checkpoint syncs the file. An earlier recovery may have truncated it
    // here, and the process may have died before that was durable.
    segment.syncedBytes = start.position - 1;
    const uncovered = { position: start.position, endBefore: start.offset, hasGap: false };
    const whole = await scanSegment(recovery, segment, { ...start, uncovered }, begin.durableOffset);
    if (uncovered.hasGap || (segment.proof.exists && segment.nextOffset >= begin.durableOffset))
      await recoverProof(recovery, segment, uncovered);
    if (!whole) return dropLater(recovery, segments, index, begin.durableOffset);
    const next = segments[index + 1];
    if (next === undefined) return;
    // Directory entries reach the disk in any order too: a later segment may exist without the one before it.
    if (next.baseOffset !== segment.nextOffset)
      return dropLater(recovery, segments, index, begin.durableOffset);
    if (next.baseOffset >= recovery.producersFrom)
      recovery.snapshots.noteScanned(next.baseOffset, recovery.producers);
    start = { position: 0, offset: next.baseOffset };
  }
}

/** True if the checkpoint of a clean shutdown describes the log exactly, so that no scan is needed. */
function isExact(options: OpenPartitionOptions, active: Segment): boolean {
  const { point, clean } = options;
  return (
    clean && point !== undefined && point.segment === active.baseOffset && point.position === active.size
  );
}

/**
 * Returns the last checkpoint, lowered to the offset of a later truncation. The segment with the records before that offset is scanned
 * from its start: the disk may still have the truncated records behind them.
 */
function validPoint(
  { point, truncatedTo }: OpenPartitionOptions,
  names: readonly string[],
): RecoveryPoint | undefined {
  if (point === undefined || truncatedTo >= point.offset) return point;
  const bases = names.map((name) => segmentBaseOffset(name, '.log') ?? Infinity);
  const segment = bases.reduce((last, base) => (base < truncatedTo ? Math.max(last, base) : last), -1);
  return {
    ...point,
    offset: truncatedTo,
    segment: segment < 0 ? truncatedTo : segment,
    position: 0,
    firstTimestamp: -1,
    epochs: EpochPairs.of(point.epochs).below(truncatedTo),
    cleanedOffset: Math.min(point.cleanedOffset ?? 0, truncatedTo),
    highWatermark: Math.min(point.highWatermark ?? 0, truncatedTo),
  };
}

/** Returns true if lists of aborted transactions were rebuilt. Throws DamagedLogError and DiskError. */
async function loadTransactions(
  options: OpenPartitionOptions,
  segments: readonly Segment[],
  limits: { readonly names: readonly string[]; readonly end: number },
): Promise<boolean> {
  try {
    return await loadAborted(segments, { ...options, ...limits });
  } catch (error) {
    if (error instanceof CorruptBatchError) throw new DamagedLogError(error.message, error);
    throw error;
  }
}

/** Opens the folder. Throws DamagedLogError and DiskError. */
export async function openPartition(given: OpenPartitionOptions): Promise<OpenedPartition> {
  const { context } = given;
  const { listed, swapped } = await listNames(given);
  const { offset: localStart, names } = recoverLocalStart(context, listed, given.truncatedTo);
  // The segments need only reach back to the local start.
  const logStartOffset = Math.max(given.logStartOffset, localStart);
  const options = { ...given, logStartOffset, point: validPoint(given, names) };
  const { segments, removed } = await segmentsIn(names, options);
  // Release 0.5.0 renames the files of a swap in any order, so its crash may have lost the proof.
  for (const { baseOffset, proof } of segments) proof.isIncomplete = swapped.includes(baseOffset);
  const wasTruncated = dropTruncated(options, segments);
  const { deleted, hasSaved } = await saveDeletedProducers(options, segments, names);
  const hasDeleted = finishDeletions(options, segments);
  const hasRebuilt = await loadTransactions(given, segments, { names, end: durableEnd(options) });
  const namesChanged = hasDeleted || removed || wasTruncated || hasRebuilt || names.length < listed.length;
  if (segments.length === 0) {
    const end = options.point?.offset ?? 0;
    if (end > options.logStartOffset && options.truncatedTo === Infinity)
      throw new DamagedLogError(
        `${context.directory} has no segment, but offsets from ${options.logStartOffset} to ${end} were durable`,
      );
    // A power cut before the first segment's directory entry was durable leaves the folder empty. The log need not start at 0.
    const base = Math.max(end, options.logStartOffset);
    segments.push(new Segment(context, base, 0, base));
  }
  const recovery: Recovery = {
    options,
    names: hasSaved ? fileNames(context) : names,
    snapshots: new LogSnapshots(context, options.noteBudget),
    epochs: readEpochs(options),
    storedEpochs: (given.point?.segment ?? -1) >= 0 ? readEpochs(options) : undefined,
    producers: options.producers ?? new ProducerState(),
    hasHole: false,
    deleted,
    firstBaseOffset: segments[0]!.baseOffset,
    producersFrom: -1,
    remoteFrom: localStart > given.logStartOffset ? given.logStartOffset : undefined,
    truncatedBytes: 0,
    namesChanged,
  };
  const active = segments.at(-1)!;
  const { point } = options;
  if (point !== undefined && isExact(options, active)) {
    active.nextOffset = point.offset;
    active.firstTimestamp = point.firstTimestamp;
    const isWhole = loadProducers(recovery, point.offset) === point.offset;
    if (recovery.loading !== undefined) await recovery.loading;
    if (isWhole) return finish(recovery, segments, false);
  }
  await scanTail(recovery, segments);
  // `finish` then removes the last segment too.
  if (logStartOffset > segments.at(-1)!.nextOffset) await deleted?.save(options);
  return finish(recovery, segments, true);
}

/**
 * Restarts the log at `start`, which is beyond all remaining records. The offsets below it were assigned before and must not be
 * reused.
 */
function restartAt(recovery: Recovery, segments: readonly Segment[], start: number): Segment[] {
  for (const segment of segments) segment.markDeleted();
  // The missing batches may have ended a transaction. Only a snapshot at the start knows them.
  void loadSnapshot(recovery.producers, { entries: readSnapshot(recovery.options.context, start) });
  recovery.namesChanged = true;
  return [new Segment(recovery.options.context, start, 0, start)];
}

function finish(recovery: Recovery, found: readonly Segment[], wasScanned: boolean): OpenedPartition {
  const durableStart = recovery.options.logStartOffset;
  const segments = durableStart > found.at(-1)!.nextOffset ? restartAt(recovery, found, durableStart) : found;
  const end = segments.at(-1)!.nextOffset;
  const localStart = Math.max(segments[0]!.baseOffset, durableStart) as Offset;
  const start = recovery.remoteFrom ?? localStart;
  recovery.producers.keep();
  recovery.epochs.truncateFromEnd(Math.max(end, 1) as Offset);
  recovery.epochs.truncateFromStart(start as Offset);
  const { context, point, clean } = recovery.options;
  const changed = wasScanned || recovery.namesChanged || segments.some(({ proof }) => proof.isIncomplete);
  const removed = recovery.namesChanged ? fileNames(context).filter(isLeftOver) : [];
  return {
    point,
    cleanedOffset: point?.cleanedOffset ?? 0,
    // After a kill, `partition.metadata` may not be durable yet, unless a checkpoint covers records of the log.
    folder: {
      hasDurableId: clean || (point?.offset ?? 0) > 0,
      hasDurableNames: !changed,
      epochs: point && EpochPairs.of(point.epochs),
    },
    segments,
    logStartOffset: start as Offset,
    ...(start < localStart && { localStartOffset: localStart }),
    epochs: recovery.epochs,
    producers: recovery.producers,
    snapshots: recovery.snapshots,
    hasHole: recovery.hasHole,
    lastGap: recovery.lastGap,
    deleted: recovery.deleted,
    removedFiles: removed.map((name) => `${context.directory}/${name}`),
    hasUnreplayed: recovery.names.includes(unreplayedName),
    truncatedBytes: recovery.truncatedBytes,
    changed,
  };
}
