// Administrative commands for a group, executed by its coordinator.

import type { Long } from '../base/long.ts';

export type ResetPlace = 'earliest' | 'latest' | 'time' | 'offsets';

export interface PartitionOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface ResetRequest {
  readonly to: ResetPlace;
  /** For `time`: milliseconds since the epoch. */
  readonly timeMs?: number;
  /** For `offsets`: only these partitions are reset. */
  readonly offsets?: readonly PartitionOffset[];
  /**
   * Resets all partitions of these topics. If undefined: of every topic where the group has committed offsets, a subscription or
   * assigned partitions.
   */
  readonly topics?: readonly string[];
  /** True: only report what would change. */
  readonly dryRun: boolean;
  /** Id of this reset. If the group's last reset had the same id, nothing is done. */
  readonly id?: string;
}

export interface ResetOffset {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset, or the start offset of a share group, before the reset; undefined if there was none. */
  readonly from: Long | undefined;
  readonly to: number;
  /** The requested offset, if the log does not have it. */
  readonly asked: number | undefined;
}

export interface ResetAnswer {
  readonly dryRun: boolean;
  /** The reset with this id was done earlier, and nothing has changed now. */
  readonly alreadyDone?: true;
  /** Number of members that were fenced and must join again. */
  readonly fencedMembers: number;
  readonly offsets: readonly ResetOffset[];
}

export type ControlRefusalKind =
  | 'unknown-group'
  | 'no-members'
  /** A share group can be reset only without members. */
  | 'has-members'
  | 'unknown-partition'
  /** The log of the partition cannot be read. */
  | 'unreadable-partition'
  /** Temporary error: retry later. */
  | 'unavailable';

/** The command was rejected and has changed nothing. Only `unavailable` may follow a partial reset of a share group. */
export class ControlRefusal {
  readonly kind: ControlRefusalKind;
  readonly detail: string;
  /** Name of the error code in the Kafka protocol. */
  readonly kafkaErrorCode: string;

  constructor(kind: ControlRefusalKind, detail: string, kafkaErrorCode: string) {
    this.kind = kind;
    this.detail = detail;
    this.kafkaErrorCode = kafkaErrorCode;
  }
}

/** A broker forgets an owner after this time without a report. */
export const groupOwnerLeaseMs = 180_000;

export interface GroupOwnerReport {
  readonly groupId: string;
  /** kind/namespace/name */
  readonly owner: string;
}

export interface GroupControl {
  reportOwners(reports: readonly GroupOwnerReport[]): void;
  /** Resolves once the offsets are committed and the members are fenced. */
  reset(groupId: string, request: ResetRequest): Promise<ResetAnswer | ControlRefusal>;
  /** Resolves with the number of members once the rebalance has started. */
  rebalance(groupId: string): Promise<number | ControlRefusal>;
}
