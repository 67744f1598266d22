// State of a group that this broker coordinates, for monitoring. Undefined means unknown: an unknown value is never reported as 0.

import type { Long } from '../base/long.ts';

/** Lag of the group in a partition. */
export interface GroupLag {
  /** Offsets that the group has not consumed yet. In a compacted topic, some of them may have no record. */
  readonly records: number | undefined;
  /** Bytes of the log files that the group has not consumed yet. */
  readonly bytes: number | undefined;
  /** Age of the next record that the group will read, by its timestamp. */
  readonly seconds: number | undefined;
}

/** Records that were deleted before the group had committed them. */
export interface RecordLoss {
  readonly fromOffset: number;
  /** The first offset that is not lost. */
  readonly endOffset: number;
  /** They were written between these times, which are those of their segments. -1: unknown. */
  readonly firstTimestamp: number;
  readonly lastTimestamp: number;
  readonly expiredAt: number;
}

export interface GroupRetention {
  /** Time until unread records expire, at the present speed. Infinity if the group keeps up. */
  readonly expiresInSeconds: number | undefined;
  readonly lostRecords: number;
  /** The latest ones, oldest first. */
  readonly losses: readonly RecordLoss[];
}

/** The unfinished records of a share group in a partition. */
export interface ShareBacklog {
  readonly ready: number;
  readonly locked: number;
  readonly waitingForBackoff: number;
  readonly waitingForKey: number;
  readonly waitingForDeadLetter: number;
  /** Records that could be locked at the same time. More workers would be idle. */
  readonly usefulWorkers: number;
  /** Members that hold locks. */
  readonly busyWorkers: number;
  /** Approximate age of the oldest unfinished record. */
  readonly oldestSeconds?: number | undefined;
  /** Why the last write of dead letters has failed. */
  readonly deadLetterError?: string | undefined;
}

export interface ShareProgress {
  /** The stored start offset. With a backlog, undefined means that no member has fetched yet. */
  readonly startOffset: number | undefined;
  readonly backlog: ShareBacklog | undefined;
}

/** By topic name and partition. */
export type ShareGroupProgress = ReadonlyMap<string, ReadonlyMap<number, ShareProgress>>;

export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  /** For a share group: its start offset, below which all records are finished. */
  readonly committedOffset: Long | undefined;
  /** The log start offset. */
  readonly startOffset: number | undefined;
  /** The high watermark. */
  readonly endOffset: number | undefined;
  /** Member that owns the partition, as far as the coordinator knows. */
  readonly memberId: string | undefined;
  /** Only for a share group: the number of members that the partition is assigned to. */
  readonly memberCount?: number;
  readonly lag: GroupLag;
  /** Only for a share group. */
  readonly backlog?: ShareBacklog | undefined;
  /** Undefined while no records are lost, and none are known to be in danger. */
  readonly retention: GroupRetention | undefined;
}

export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | undefined;
  readonly clientId: string;
  /** Address of the client. */
  readonly host: string;
  /** Number of assigned partitions. */
  readonly partitions: number;
}

export interface GroupRebalance {
  readonly timeMs: number;
  readonly reason: string;
}

/** `available` is false when the state is unknown at the moment: retry later. */
export interface UnknownGroup {
  readonly groupId: string;
  readonly found: false;
  readonly available: boolean;
}

export interface KnownGroup {
  readonly groupId: string;
  readonly found: true;
  readonly available: true;
  readonly protocol: 'classic' | 'consumer' | 'share';
  readonly state: string;
  /** Generation of a classic group, or epoch of another group. */
  readonly generation: number;
  /** Node id of the coordinator. */
  readonly coordinator: number;
  readonly members: readonly GroupMember[];
  /** The last rebalance since this broker started. */
  readonly lastRebalance: GroupRebalance | undefined;
  /** The id of the last reset that had one. Its record may not be committed yet. */
  readonly lastResetId?: string | undefined;
  /** Every partition of the topics where the group has committed offsets, assigned partitions or share state. */
  readonly partitions: readonly GroupPartition[];
}

export type GroupStatus = KnownGroup | UnknownGroup;

export interface GroupStatusView {
  /** Asks other brokers about a share group, for a few seconds at most. Undefined for other groups. */
  shareProgress(groupId: string): Promise<ShareGroupProgress> | undefined;
  /** Without `progress`, the offsets and the lag of a share group are unknown. */
  status(groupId: string, progress?: ShareGroupProgress): GroupStatus;
}
