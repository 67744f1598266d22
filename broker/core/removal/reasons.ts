// The one table that decides if removed records are destroyed or kept. Each call that removes records from a disk or from the bucket
// names a reason of this table.
//
// A committed record is destroyed only by retention, by compaction, by a deletion that named it, or because another copy is proven.
// Any other removal keeps it for `caudal.kept.records.ms`.
//
// The names of the keeping reasons are stored on disks and shown to users. Never rename or remove one.

const outcomes = {
  /** `retention.ms` or `retention.bytes` of this cluster. */
  retention: 'destroy',
  /** A newer record has the same key. Also for an internal log whose newer records hold the whole state. */
  compaction: 'destroy',
  /** A DeleteRecords request has named the offsets. */
  'delete-records': 'destroy',
  /** A request has deleted the topic, and it can no longer be undeleted. */
  'topic-deleted': 'destroy',
  /** A replica takes over the log start offset of its leader, or of the source of a repair. That one has removed the records for one of the reasons above. */
  'leader-start': 'destroy',
  /** The leader lacks the records, and no election with loss came after them. So they were never committed. */
  uncommitted: 'destroy',
  /** The leader has the records: this replica moves to another broker, or copies its log again. */
  'other-replica': 'destroy',
  /** Verified objects have the records. */
  'in-bucket': 'destroy',
  /** A fold has copied the keys of the partition, or has waited until it was empty. */
  folded: 'destroy',
  /** A restore gives a new log the start offset that the saved log had. */
  'restored-start': 'destroy',
  /** An object ends below the log start offset, which has moved for one of the reasons above. */
  'log-start': 'destroy',
  /** Another restore point replaces this one, and no kept point uses these copies. */
  'other-point': 'destroy',
  /** The period of kept records has ended. */
  'period-ended': 'destroy',
  /** `caudal kept destroy` has named the records. */
  'kept-destroyed': 'destroy',

  /** The leader lacks the records after an election with loss. */
  'unclean-election': 'keep',
  /** After a loss, a replica gives up records before it has compared its log with a leader. The partition may still have some of them. */
  'unchecked-replica': 'keep',
  /** A replica continues after the objects in the bucket, and no object has these records. */
  'missing-object': 'keep',
  /** Objects of a history that an election with loss or a restore has replaced. */
  'superseded-history': 'keep',
  /** Another owner of the bucket has written the object, and the retention at the time of the takeover would still keep it. */
  'other-owner': 'keep',
  /** A mirror follows the log start offset of its source. Records that the retention of this cluster would delete are not kept. */
  'source-start': 'keep',
  /** `mirror recover` or a failback removes records that the source lacks. */
  'mirror-cut': 'keep',
  /** A cut empties the log, and the mirror must copy the records below the cut again. */
  'mirror-recopy': 'keep',
  /** `mirror recover` or a failback replaces the whole topic. */
  'topic-replaced': 'keep',
} as const;

export type RemovalReason = keyof typeof outcomes;

export type KeepingReason = {
  [Reason in RemovalReason]: (typeof outcomes)[Reason] extends 'keep' ? Reason : never;
}[RemovalReason];

export type DestroyingReason = Exclude<RemovalReason, KeepingReason>;

export const removalReasons: readonly RemovalReason[] = Object.keys(outcomes) as RemovalReason[];

export const outcomeOf = (reason: RemovalReason): 'destroy' | 'keep' => outcomes[reason];

export const keepsRecords = (reason: RemovalReason): reason is KeepingReason => outcomeOf(reason) === 'keep';

/** One reason for all removed records, or a reason for each range of offsets. A range reaches up to `from` of the next one. */
export type RemovalReasons = RemovalReason | readonly [{ readonly reason: RemovalReason }, ...LaterRange[]];

interface LaterRange {
  readonly reason: RemovalReason;
  readonly from: number;
}

export interface KeptRange {
  readonly reason: KeepingReason;
  readonly from: number;
  readonly end: number;
}

/** Returns the parts of the removed offsets `from` to `end - 1` that must be kept. */
export function keptRanges(removal: RemovalReasons, from: number, end: number): KeptRange[] {
  const [first, ...later] = typeof removal === 'string' ? [{ reason: removal }] : removal;
  const kept: KeptRange[] = [];
  let next = from;
  for (const [at, { reason }] of [first, ...later].entries()) {
    const until = Math.min(end, later[at]?.from ?? end);
    if (until <= next) continue;
    if (keepsRecords(reason)) kept.push({ reason, from: next, end: until });
    next = until;
  }
  return kept;
}
