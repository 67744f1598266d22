// The facts about a partition that a start has from the checkpoints and the write-ahead log, before it opens the directory.

import type { LeaderEpoch } from '../../../common/base/brand.ts';
import type { EpochPair } from '../../../common/base/leader-epochs.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import type { NoteBudget } from '../producers/log-snapshots.ts';
import type { ScanOptions } from '../segment/batch-scan.ts';
import type { Segment, SegmentContext } from '../segment/segment.ts';
import type { RecoveryReads } from './recovery-reads.ts';
import type { LoggedRange } from './logged-changes.ts';
import type { OlderEntries } from './older-wal.ts';
import type { ProducerState } from '../../core/partition/producer-state.ts';

export interface OpenPartitionOptions {
  /** See `KeptStore.detach`. */
  readonly detachKept?: (baseOffset: number, offset: number) => Promise<void> | undefined;
  readonly context: SegmentContext;
  readonly reads: RecoveryReads;
  readonly budget: WorkBudget;
  readonly noteBudget?: NoteBudget;
  /** An empty state that is charged to the budget of producers. The recovery fills it. */
  readonly producers?: ProducerState;
  readonly clean: boolean;
  /**
   * The first segment may begin after `logStartOffset`. The checkpoint with the real start is lost, or another program wrote the
   * folder, which may delete segments before the new start is durable.
   */
  readonly mayStartLater: boolean;
  readonly point: RecoveryPoint | undefined;
  /** Recovery point if `point` is undefined, from Kafka's checkpoint. */
  readonly recoveryOffset: number | undefined;
  /** The lowest offset at which the log was truncated after its last checkpoint; Infinity if it was not. */
  readonly truncatedTo: number;
  /** The write-ahead log says that the segments were durable below this offset. */
  readonly syncedOffset?: number | undefined;
  /** See `LoggedChanges`. */
  readonly syncedEpochs?: readonly EpochPair[] | undefined;
  /** The first call of a start reads the write-ahead log. */
  readonly loggedRange?: () => Promise<LoggedRange | undefined>;
  readonly older?: OlderEntries | undefined;
  /** The durable log start offset; 0 when none was stored. */
  readonly logStartOffset: number;
}

/** Everything below was durable at the last checkpoint. */
export const durableEnd = ({ point, recoveryOffset }: OpenPartitionOptions): number =>
  point?.offset ?? recoveryOffset ?? 0;

/**
 * The producer snapshots up to this offset describe this log. Later ones may have lost or truncated batches. After a truncation at 0, the
 * start offset may be that of another log.
 */
export const trustedSnapshotsEnd = (options: OpenPartitionOptions): number =>
  Math.max(durableEnd(options), options.truncatedTo === 0 ? 0 : options.logStartOffset);

/** A scan that ends below this offset has found damage. 0 if those records are deleted, because their segments may be gone. */
export const syncedEnd = ({ syncedOffset = 0, logStartOffset }: OpenPartitionOptions): number =>
  syncedOffset > logStartOffset ? syncedOffset : 0;

/** The leader epoch of a synced batch, if the write-ahead log has it. */
export function syncedEpochOf(
  { syncedOffset = 0, syncedEpochs = [] }: Pick<OpenPartitionOptions, 'syncedOffset' | 'syncedEpochs'>,
  offset: number,
): LeaderEpoch | undefined {
  if (offset >= syncedOffset) return undefined;
  return syncedEpochs.findLast(([, startOffset]) => startOffset <= offset)?.[0] as LeaderEpoch | undefined;
}

/** Offsets at which a batch of `segment` must end. The segment is not scanned yet, so its `nextOffset` is from the name of the next one. */
export function knownEnds(
  segment: Segment,
  point: RecoveryPoint | undefined,
  syncedOffset = 0,
): Pick<ScanOptions, 'boundaries' | 'confirmed'> {
  const ends = [segment.nextOffset];
  const confirmed = point?.segment === segment.baseOffset && point.position > 0 ? point : undefined;
  if (confirmed !== undefined) ends.push(confirmed.offset);
  // Below the checkpoint, compaction may have removed the last batch of a run.
  if (point !== undefined && syncedOffset > point.offset) ends.push(syncedOffset);
  return { boundaries: ends, confirmed };
}
