// Decides when a log gets a producer snapshot, which ones it keeps, and when a segment is no longer needed to rebuild its producers.
//
// Invariant: a durable snapshot and the durable batches after it give the state of all producers.

import { isNoSpace } from '../../../common/port/disk.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import type { SnapshotPlace } from '../files/recovery-checkpoint.ts';
import { readSnapshot, syncSnapshot } from '../files/snapshot-files.ts';
import type { LogStore } from '../log-store.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { StoredPartition } from '../stored-partition.ts';

/** Twice the size of a usual entry. A log must grow by this much for each producer before it gets another snapshot. */
export const bytesPerProducer = 512;

/**
 * Returns the snapshot for a checkpoint at the present end of the log, and notes the state if that is a new one. A start reads the
 * batches after it: up to `tailBytesMax`, or more with very many producers. Undefined if it never had any.
 */
export function planSnapshot(log: PartitionLog, tailBytesMax: number): SnapshotPlace | undefined {
  const { active, producers, snapshots, writtenOffset } = log;
  if (!producers.isInUse) return undefined;
  const hasRolled = snapshots.notedUpTo(active.baseOffset).at(-1)?.offset === active.baseOffset;
  const isAtBase = hasRolled || snapshots.current?.[0] === active.baseOffset;
  const last = isAtBase ? ([active.baseOffset, 0] as const) : snapshots.current;
  const bytesMax = tailBytesMax === 0 ? 0 : Math.max(tailBytesMax, bytesPerProducer * producers.size);
  if (last !== undefined && last[0] >= active.baseOffset && active.size - last[1] <= bytesMax) return last;
  // On a full disk, each failed checkpoint would leave its note.
  snapshots.forgetAbove(Math.max(active.baseOffset, log.logStartOffset));
  snapshots.note(writtenOffset, producers);
  return [writtenOffset, active.size];
}

/**
 * Removes the snapshots that a durable checkpoint has made obsolete. A start needs none below `covered`. For truncations, the one
 * before it stays, and the first one of each segment. Those below `from` were checked before. Throws DiskError.
 */
export async function pruneSnapshots(
  log: PartitionLog,
  { from, covered }: { readonly from: number; readonly covered: number },
  budget: WorkBudget,
): Promise<void> {
  const { snapshots, truncations } = log;
  const first = log.segments[0]!.baseOffset;
  const begin = Math.max(0, snapshots.offsets.findLastIndex((at) => at < from) - 1);
  const offsets = snapshots.offsets.slice(begin).filter((at) => at < covered);
  const obsolete = offsets.filter((at, index) => {
    if (at < first) return true;
    const before = offsets[index - 1] ?? -1;
    return index < offsets.length - 1 && before >= log.segments[log.segmentIndexFor(at)]!.baseOffset;
  });
  for (const offset of obsolete) {
    if (budget.isSpent()) await budget.nextSlice();
    if (log.closed || log.truncations !== truncations) return;
    snapshots.remove(offset);
  }
}

/**
 * Must precede a compaction that may remove markers below `end`. A scan from an earlier snapshot would never
 * find the end of its open transactions. Rejects with DiskError.
 */
export async function removeSnapshotsInTransactions(
  log: PartitionLog,
  end: number,
  budget: WorkBudget,
): Promise<void> {
  const { snapshots, truncations, context } = log;
  if (log.closed) return;
  let hasRemoved = false;
  for (const offset of snapshots.offsets.filter((at) => at < end)) {
    if (budget.isSpent()) await budget.nextSlice();
    if (log.closed || log.truncations !== truncations) return;
    const entries = Iterator.from(readSnapshot(context, offset) ?? []);
    if (entries.every(({ currentTxnFirstOffset }) => currentTxnFirstOffset < 0)) continue;
    snapshots.remove(offset);
    hasRemoved = true;
  }
  if (hasRemoved) await context.disk.syncDirectory(log.directory);
}

/**
 * Must precede a drop of the segments below `start`, which are synced. Resolves to true once a start after a crash would know their
 * producers without them. Otherwise it asks for a checkpoint. It needs none itself, because a full disk may have no room for one.
 * Rejects with DiskError.
 */
export async function secureProducers(
  store: LogStore,
  stored: StoredPartition,
  start: number,
): Promise<boolean> {
  const { log } = stored;
  const { snapshots, truncations, context } = log;
  const isOutdated = (): boolean =>
    log.closed || log.truncations !== truncations || store.truncator.isTruncating(stored);
  if (isOutdated()) return false;
  if (log.producers.size === 0 || start <= stored.coveredWithoutProducers) return true;
  // A start trusts the snapshots up to its checkpoint, and those up to the log start offset.
  const isUsable = (at: number): boolean => start <= at && at <= Math.max(start, stored.coveredEnd);
  const noted = snapshots.notedUpTo(log.recoveryPoint).find(({ offset }) => isUsable(offset));
  try {
    if (noted !== undefined)
      await snapshots.write(noted, { budget: store.context.budget, isOutdated, mayUseReserve: true });
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    store.onWriteFailure(error);
  }
  if (isOutdated()) return false;
  for (const offset of snapshots.offsets.filter(isUsable)) {
    if (!(await syncSnapshot(context, offset))) continue;
    if (!isOutdated()) await context.disk.syncDirectory(log.directory);
    return !isOutdated();
  }
  snapshots.current = undefined;
  stored.checkpointDue = true;
  store.askForCheckpoint();
  return false;
}

/** The offset up to which segments may be dropped now, at most `start`. On a full disk, the older ones make room for the rest. */
export async function securedEnd(store: LogStore, stored: StoredPartition, start: number): Promise<number> {
  if (await secureProducers(store, stored, start)) return start;
  const older = stored.recoverySegment;
  return older < start && (await secureProducers(store, stored, older)) ? older : 0;
}
