/**
 * Ends the comparison of a partition where the copy of a mirror has ended. After a promotion or a failover, the log of NEW goes on with abort
 * markers, the reset marker, and the records of its own clients.
 *
 * Invariant: a record of OLD after that offset is a difference. So a record that a failover has left behind is never accepted.
 */
import { type BothSides, type Comparison, SideError } from '../sides.ts';
import type { PartitionName } from './leader-queue.ts';
import { partitionLabel } from './leader-requests.ts';
import type { LogEntry } from './log-entry.ts';
import { type LogBounds, RecordsDeletedError, type SideLogs } from './side-logs.ts';

export interface BoundedPartition {
  readonly name: PartitionName;
  readonly logs: BothSides<SideLogs>;
  readonly bounds: BothSides<LogBounds>;
}

async function firstEntry(
  { name, logs, bounds }: BoundedPartition,
  side: keyof BoundedPartition['logs'],
  from: number,
  isWanted: (entry: LogEntry) => boolean,
): Promise<LogEntry | undefined> {
  const { start, end } = bounds[side];
  // The length of a span limits the bytes of its requests. Usually its first entry decides.
  const cursor = logs[side].cursor(name, {
    from: Math.max(from, start),
    to: end,
    isStable: false,
    entriesMax: 1,
  });
  for (; ; cursor.advance()) {
    await cursor.fill();
    if (cursor.entry === undefined || isWanted(cursor.entry)) return cursor.entry;
  }
}

/** True if only markers of transactions lie between `offset` and a reset marker. A log that cannot be read proves no reset. */
async function hasResetAt(
  partition: BoundedPartition,
  side: 'OLD' | 'NEW',
  offset: number,
): Promise<boolean> {
  if (offset < partition.bounds[side].start) return false;
  try {
    const entry = await firstEntry(
      partition,
      side,
      offset,
      ({ type }) => type !== 'abort marker' && type !== 'commit marker',
    );
    return entry?.type === 'reset marker';
  } catch (error) {
    if (error instanceof SideError || error instanceof RecordsDeletedError) return false;
    throw error;
  }
}

async function copyEndOf(comparison: Comparison, partition: BoundedPartition): Promise<number | undefined> {
  const { name, bounds } = partition;
  const described = comparison.mirroredTopics?.get(name.topic)?.resetOffsets.get(name.partition);
  // After a failback, OLD has copied that reset marker and the records after it.
  if (described !== undefined && !(await hasResetAt(partition, 'OLD', described))) return described;
  // The log keeps the reset marker when the mirror is deleted.
  const isAhead = bounds.NEW.end > bounds.OLD.end;
  return isAhead && (await hasResetAt(partition, 'NEW', bounds.OLD.end)) ? bounds.OLD.end : undefined;
}

const boundsBefore = (offset: number, { start, stable, end }: LogBounds): LogBounds => ({
  start: Math.min(start, offset),
  stable: Math.min(stable, offset),
  end: Math.min(end, offset),
});

/** Returns the bounds of the copied records, or undefined if no copy has ended in this partition. Rejects with SideError. */
export async function boundsOfCopy(
  comparison: Comparison,
  partition: BoundedPartition,
): Promise<BothSides<LogBounds> | undefined> {
  const copyEnd = await copyEndOf(comparison, partition);
  if (copyEnd === undefined) return undefined;
  const { name, bounds } = partition;
  // Markers alone are no loss: OLD aborts its open transactions too, when they time out.
  const hasLaterRecords =
    bounds.OLD.start > copyEnd ||
    (await firstEntry(partition, 'OLD', copyEnd, ({ type }) => type === 'record').then(
      (entry) => entry !== undefined,
      (error: unknown) => {
        if (error instanceof RecordsDeletedError) return true;
        throw error;
      },
    ));
  if (hasLaterRecords)
    comparison.findings.add({
      kind: 'difference',
      area: 'records',
      subject: partitionLabel(name),
      ...name,
      offset: copyEnd,
      message: `OLD has records that were not copied: the copy in NEW has ended at offset ${copyEnd}, and the log of OLD ends at ${bounds.OLD.end}`,
    });
  return { OLD: boundsBefore(copyEnd, bounds.OLD), NEW: boundsBefore(copyEnd, bounds.NEW) };
}
