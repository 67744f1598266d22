// Finds the lists of aborted transactions at a start, and rebuilds damaged ones from the log. A missing file
// looks like a segment without aborts, so the last checkpoint has a checksum of each list. A start reads only
// the lists that may still change. The others are verified at their first use.
//
// A scan begins at a producer snapshot, because a transaction may begin in an earlier segment than its marker.

import type { ProducerState } from '../../core/partition/producer-state.ts';
import { type DiskFile, isNoSpace } from '../../../common/port/disk.ts';
import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { batchBaseOffset, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { applyToOpen, newestSnapshot, openIn } from '../producers/producers-at.ts';
import { damagedChecksum, emptyChecksum } from '../segment/transaction-index.ts';
import { scanBatches } from '../segment/batch-scan.ts';
import { CorruptBatchError, CorruptLogError } from '../corrupt-log.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import { knownEnds } from './partition-options.ts';
import type { RecoveryReads } from './recovery-reads.ts';
import { type Segment, segmentBaseOffset, type SegmentContext, segmentName } from '../segment/segment.ts';

/** Checksums of all lists that are not empty, for a checkpoint. */
export const abortedChecksums = (segments: readonly Segment[]): NonNullable<RecoveryPoint['aborted']> =>
  segments
    .filter(({ transactions }) => !transactions.isEmpty)
    .map(({ baseOffset, transactions }) => [baseOffset, transactions.checksum] as const);

/**
 * Removes the lists of aborted transactions whose segment never reached the disk: a later segment could have the same name. Also
 * removes the proofs of segments that an earlier release has deleted. Returns true if there were any.
 */
export function removeOrphans(
  { disk, directory }: SegmentContext,
  names: readonly string[],
  bases: readonly number[],
): boolean {
  const present = new Set(bases);
  const orphans = names.filter((name) => {
    const base =
      segmentBaseOffset(name, '.txnindex') ??
      segmentBaseOffset(name, '.timeproof') ??
      segmentBaseOffset(name, '.offsetproof');
    return base !== undefined && !present.has(base);
  });
  for (const name of orphans) disk.remove(`${directory}/${name}`);
  return orphans.length > 0;
}

export interface LoadOptions {
  readonly context: SegmentContext;
  readonly reads: RecoveryReads;
  /** Files of the folder. */
  readonly names: readonly string[];
  /** The last checkpoint. */
  readonly point: RecoveryPoint | undefined;
  /** Only transactions whose marker is below this offset are loaded. Less than that of the checkpoint after a truncation. */
  readonly end: number;
}

/** Gives each list its checksum from the checkpoint. Without one, only the log has the lists, unless there is no file, as in an import. */
function expectChecksums(segments: readonly Segment[], { point, end, names }: LoadOptions): void {
  if (point === undefined && names.some((name) => name.endsWith('.txnindex')))
    for (const segment of segments) if (segment.baseOffset < end) segment.transactions.reset(damagedChecksum);
  let at = -1;
  for (const [base, checksum] of point?.aborted ?? []) {
    // A truncation has removed the segment.
    if (base >= end) return;
    while ((segments[at + 1]?.baseOffset ?? Infinity) <= base) at++;
    // Retention may have deleted it. If compaction has merged it with earlier ones, only the log has the list.
    const segment = segments[at];
    segment?.transactions.reset(segment.baseOffset === base ? checksum : damagedChecksum);
  }
}

/** Returns true if lists were rebuilt. Rejects with DiskError, and with CorruptLogError if the log is damaged below `end`. */
export async function loadAborted(segments: readonly Segment[], options: LoadOptions): Promise<boolean> {
  const { names, reads, point, end } = options;
  const present = new Set(names);
  expectChecksums(segments, options);
  const damaged: number[] = [];
  for (const [index, { transactions, baseOffset, nextOffset, sealed }] of segments.entries()) {
    const isFinal = sealed && nextOffset < end;
    if (transactions.isEmpty ? !present.has(`${segmentName(baseOffset)}.txnindex`) : isFinal) continue;
    // The checkpoint says that this list is empty. A power cut may bring back the entries of truncated markers.
    if (transactions.isEmpty && baseOffset < end) transactions.reset(emptyChecksum);
    await transactions.load(point?.offset ?? end);
    if (transactions.isDamaged) damaged.push(index);
  }
  const read = reads.read.bind(reads);
  const exact = point?.offset === end ? point : undefined;
  if (damaged.length > 0) await rebuildAborted(segments, damaged[0]!, { read, end, point: exact });
  for (const segment of segments)
    if (!segment.sealed || segment.nextOffset >= end) segment.transactions.truncate(end);
  return damaged.length > 0;
}

export interface Rebuild extends Pick<LoadOptions, 'point' | 'end'> {
  readonly read: (file: DiskFile, into: Uint8Array, position: number) => number | Promise<number>;
  readonly onRebuilt?: () => void;
}

/** Finds the last segment up to number `first` that begins with a snapshot. Without one, it is the first of all. */
function scanStart(
  segments: readonly Segment[],
  first: number,
  end: number,
): { readonly start: number; readonly producers: ProducerState } {
  const offsets = segments.filter(({ removed }) => !removed).map(({ baseOffset }) => baseOffset);
  const { context, baseOffset } = segments[first]!;
  // A snapshot after `end` may describe lost batches.
  const snapshot = newestSnapshot({ context, offsets, emptyUntil: -1, first: 0 }, Math.min(baseOffset, end));
  const start = segments.findIndex((segment) => segment.baseOffset === snapshot?.offset);
  return { start: Math.max(0, start), producers: openIn(snapshot) };
}

/**
 * Rebuilds the damaged lists from segment number `first` on. It ends early if the log loses batches meanwhile.
 * Rejects with DiskError and CorruptLogError.
 */
export async function rebuildAborted(
  segments: readonly Segment[],
  first: number,
  options: Rebuild,
): Promise<void> {
  const { start, producers } = scanStart(segments, first, options.end);
  const count = segments.findLastIndex(({ transactions }) => transactions.isDamaged) + 1;
  for (const segment of segments.slice(start, count)) {
    const { truncations, transactions } = segment;
    const scan: ListScan = { producers, found: [], position: 0, nextOffset: segment.baseOffset };
    const hasChanged = (): boolean => segment.removed || segment.truncations !== truncations;
    try {
      // An active segment grows meanwhile.
      while (scan.position < segment.size && scan.nextOffset < options.end && !hasChanged())
        await continueScan(segment, scan, options);
    } catch (error) {
      if (!(error instanceof CorruptLogError && hasChanged())) throw error;
    }
    if (hasChanged()) return;
    if (!transactions.isDamaged) continue;
    transactions.replace(scan.found);
    await transactions.sync().catch((error: unknown) => {
      // The entries stay in memory.
      if (!isNoSpace(error)) throw error;
    });
    options.onRebuilt?.();
  }
}

interface ListScan {
  readonly producers: ProducerState;
  readonly found: AbortedTxn[];
  position: number;
  nextOffset: number;
}

async function continueScan(segment: Segment, scan: ListScan, { read, point, end }: Rebuild): Promise<void> {
  const { context, size } = segment;
  using lease = context.files.lease(segment.logPath);
  const batches = scanBatches({
    file: { read: (into, position) => read(lease.file, into, position) },
    from: scan.position,
    to: size,
    crc32c: context.crc32c,
    minOffset: scan.nextOffset,
    bufferBytes: 256 << 10,
    ...knownEnds(segment, point),
  });
  let step = await batches.next();
  for (; step.done !== true; step = await batches.next()) {
    const { bytes, start } = step.value;
    scan.nextOffset = batchLastOffset(bytes, start) + 1;
    if (batchBaseOffset(bytes, start) >= end) return;
    const aborted = applyToOpen(scan.producers, step.value);
    if (aborted !== undefined) scan.found.push(aborted);
    if (scan.nextOffset >= end) return;
  }
  scan.position = step.value.position;
  const reason = step.value.kind === 'invalid' ? step.value.reason : 'the file ends early';
  if (scan.position < size)
    throw new CorruptBatchError(
      { path: segment.logPath, position: scan.position, offset: scan.nextOffset },
      reason,
    );
}
