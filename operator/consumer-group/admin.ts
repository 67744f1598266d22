/**
 * The interface of the ConsumerGroup controller to the brokers. Every call rejects with BrokersUnavailableError if no broker
 * responds or the coordinator is loading, or with BrokerRefusal if the brokers reject the request.
 *
 * Invariant: an unknown number is omitted, never 0.
 */
import type { GroupRetention, ShareBacklog } from '../../common/admin-api/group-status.ts';
import type { OffsetMove, PartitionOffset } from '../api/v1alpha1/consumer-group.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';

/** The consumable lag. It does not count expired records, records of open transactions, or markers after the last record. */
export interface Lag {
  readonly records?: number;
  readonly bytes?: number;
  /** Age of the next record that the group will read. */
  readonly seconds?: number;
}

export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  readonly committedOffset?: number;
  readonly startOffset?: number;
  readonly endOffset?: number;
  readonly memberId?: string;
  /** Only for a share group: the number of members that the partition is assigned to. */
  readonly memberCount?: number;
  readonly lag: Lag;
  /** Only for a share group. */
  readonly backlog?: ShareBacklog;
  readonly retention?: GroupRetention;
}

export interface GroupMember {
  readonly memberId: string;
  readonly instanceId?: string;
  readonly clientId?: string;
  readonly host?: string;
  readonly partitions: number;
}

export interface Rebalance {
  readonly timeMs: number;
  readonly reason: string;
}

/** A group as its coordinator describes it. */
export interface GroupFacts {
  /** False if no member has ever joined and no offset is committed. */
  readonly found: boolean;
  /** The group state from the coordinator: Empty, Stable, PreparingRebalance, ... */
  readonly state: string;
  readonly protocol?: 'classic' | 'consumer' | 'share';
  readonly generation?: number;
  readonly coordinator?: number;
  readonly members: readonly GroupMember[];
  readonly partitions: readonly GroupPartition[];
  /** The last rebalance since the start of the coordinator's process. */
  readonly lastRebalance?: Rebalance;
  /** The `id` of the last ResetRequest. The reset may not be committed yet. Older brokers do not report it. */
  readonly lastResetId?: string;
}

export interface ResetRequest {
  readonly to: 'earliest' | 'latest' | 'time' | 'offsets';
  readonly timeMs?: number;
  readonly offsets?: readonly PartitionOffset[];
  readonly topics?: readonly string[];
  readonly dryRun: boolean;
  /** Idempotency key: the brokers ignore a reset with the same id as the last reset of the group. */
  readonly id: string;
}

export interface ResetOutcome {
  /** True if the reset with this id was already executed. Nothing was done now, and the other fields are empty. */
  readonly alreadyDone: boolean;
  readonly fencedMembers: number;
  readonly offsets: readonly OffsetMove[];
}

/** Group configurations by their Kafka names. */
export type GroupSettings = ReadonlyMap<string, string>;

export interface GroupSettingsChange {
  readonly set: GroupSettings;
  /** Settings that are reset to the default of the brokers. */
  readonly remove: readonly string[];
  /** Items that are added to lists. */
  readonly append?: GroupSettings;
}

export interface GroupAdmin {
  describe(cluster: ObjectKey, groupId: string): Promise<GroupFacts>;
  /** Tells the brokers which resource manages the group, for the console. It does not wait, and a lost report is harmless. */
  reportOwner(cluster: ObjectKey, groupId: string, owner: string): void;
  /** Returns the settings of the group itself, without defaults of the brokers. */
  settings(cluster: ObjectKey, groupId: string): Promise<GroupSettings>;
  /** True if the cluster was restored, or has had a mirror. It may then have offsets without the history of their resets. */
  mayHaveForgottenResets(cluster: ObjectKey): Promise<boolean>;
  alterSettings(cluster: ObjectKey, groupId: string, change: GroupSettingsChange): Promise<void>;
  /** A share group with members rejects with the code NON_EMPTY_GROUP, except for a dry run or a reset that is already done. */
  reset(cluster: ObjectKey, groupId: string, request: ResetRequest): Promise<ResetOutcome>;
  /** Triggers a rebalance. Returns the number of members that must rejoin. */
  rebalance(cluster: ObjectKey, groupId: string): Promise<number>;
  /** Deletes a group. `occupied`: the group has members and was not deleted. */
  delete(cluster: ObjectKey, groupId: string): Promise<'deleted' | 'missing' | 'occupied'>;
}
