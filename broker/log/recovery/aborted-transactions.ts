// Loads the lists of aborted transactions at a start. A missing file looks like a segment without aborted transactions, and a damaged one
// would show aborted records to consumers. So the last checkpoint has a checksum of each list. If one differs, the lists are rebuilt from
// the log.
//
// The scan begins at the start of the log, because a transaction may begin in an earlier segment than its marker.

import { applyToProducers } from '../../core/partition/batch-producers.ts';
import { ProducerState } from '../../core/partition/producer-state.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { batchBaseOffset, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { readFileIfAny } from '../files/atomic-file.ts';
import { scanBatches } from '../segment/batch-scan.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import { knownEnds } from './partition-options.ts';
import type { RecoveryReads } from './recovery-reads.ts';
import { type Segment, segmentBaseOffset, type SegmentContext, segmentName } from '../segment/segment.ts';

/** Checksums of all lists that are not empty, for a checkpoint. */
export const abortedChecksums = (
  segments: readonly Segment[],
  crc32c: Crc32c,
): NonNullable<RecoveryPoint['aborted']> =>
  segments
    .filter(({ transactions }) => transactions.entries.length > 0)
    .map(({ baseOffset, transactions }) => [baseOffset, transactions.checksum(crc32c)] as const);

/**
 * Removes the lists of aborted transactions whose segment never reached the disk: a later segment could have the same name. Returns
 * true if there were any.
 */
export function removeOrphans(
  { disk, directory }: SegmentContext,
  names: readonly string[],
  bases: readonly number[],
): boolean {
  const orphans = names.filter((name) => {
    const base = segmentBaseOffset(name, '.txnindex');
    return base !== undefined && !bases.includes(base);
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

/** Returns true if lists were rebuilt. Rejects with DiskError, and with CorruptLogError if the log is damaged below `end`. */
export async function loadAborted(segments: readonly Segment[], options: LoadOptions): Promise<boolean> {
  const { context, names, point, end } = options;
  const present = new Set(names);
  for (const segment of segments)
    if (present.has(`${segmentName(segment.baseOffset)}.txnindex`))
      segment.transactions.load(
        readFileIfAny(context.disk, segment.path('.txnindex')) ?? new Uint8Array(0),
        point?.offset ?? end,
      );
  const isRight = (point?.aborted ?? []).every(([base, checksum]) => {
    // A truncation has removed the segment.
    if (base >= end) return true;
    const segment = segments.findLast(({ baseOffset }) => baseOffset <= base);
    // Retention has deleted the segment. If compaction has merged it with earlier ones, its list must be checked in the log.
    if (segment === undefined) return true;
    return segment.baseOffset === base && segment.transactions.checksum(context.crc32c) === checksum;
  });
  if (!isRight) await rebuild(segments, { ...options, point: point?.offset === end ? point : undefined });
  for (const segment of segments) segment.transactions.truncate(end);
  return !isRight;
}

async function rebuild(
  segments: readonly Segment[],
  { context, reads, point, end }: LoadOptions,
): Promise<void> {
  const { files, crc32c } = context;
  const producers = new ProducerState();
  for (const segment of segments) {
    if (segment.baseOffset >= end) return;
    segment.transactions.clear();
    if (segment.size === 0) continue;
    const lease = files.lease(segment.logPath);
    try {
      const file = {
        read: (into: Uint8Array, position: number) => reads.read(lease.file, into, position),
      };
      const scan = scanBatches({
        file,
        from: 0,
        to: segment.size,
        crc32c,
        minOffset: segment.baseOffset,
        ...knownEnds(segment, point),
      });
      let nextOffset = segment.baseOffset;
      let step = await scan.next();
      for (; step.done !== true && nextOffset < end; step = await scan.next()) {
        const { bytes, start } = step.value;
        if (batchBaseOffset(bytes, start) >= end) return;
        const aborted = applyToProducers(producers, bytes, start);
        if (aborted !== undefined) segment.transactions.add(aborted);
        nextOffset = batchLastOffset(bytes, start) + 1;
      }
      if (step.done === true && step.value.kind === 'invalid' && nextOffset < end)
        throw new CorruptLogError(segment.logPath, step.value.position, step.value.reason);
    } finally {
      lease.release();
    }
  }
}
