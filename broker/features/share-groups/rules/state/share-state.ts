// The state of a share partition that the share coordinator stores, and the five operations on it: initialize, read, write,
// delete and read a summary. The fields are those of Kafka's requests and responses, such as WriteShareGroupState.
//
// Two epochs fence outdated writers. The *leader epoch* is that of the last partition leader that has read the state. The *state
// epoch* is the epoch that the group had when it initialized or reset the state.

import type { TopicId } from '../../../../../common/base/brand.ts';
import type { UnknownTag } from '../../../../../common/protocol/reader.ts';

/** A request or record that may have the tagged fields of `state-tags.ts`. */
export interface Tagged {
  readonly unknownTags?: readonly UnknownTag[];
}

/** One partition, as one share group sees it. */
export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: TopicId;
  readonly partition: number;
}

/** Kafka's codes for the state of a record. Their order matters: at the same delivery count, the higher code wins a merge. */
export const deliveryState = {
  available: 0,
  acquired: 1,
  acknowledged: 2,
  archiving: 3,
  archived: 4,
} as const;

/** Consecutive offsets with the same state and delivery count. Both ends are included. This is not a record batch of the log. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** The start offset of a share partition whose leader has not applied `share.auto.offset.reset` yet. */
export const uninitializedOffset = -1;

export interface InitializeStateCommand extends SharePartitionKey {
  readonly stateEpoch: number;
  readonly startOffset: number;
}

export interface ReadStateCommand extends SharePartitionKey, Tagged {
  readonly leaderEpoch: number;
}

export type DeleteStateCommand = SharePartitionKey & Tagged;

export interface WriteStateCommand extends SharePartitionKey {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** -1 keeps the stored start offset. */
  readonly startOffset: number;
  /** Number of finished offsets from the start offset on (KIP-1226). -1: unknown. */
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface StateResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface ReadStateResult extends StateResult {
  readonly stateEpoch: number;
  readonly startOffset: number;
  /** Sorted, without overlaps, and none below the start offset. */
  readonly stateBatches: readonly StateBatch[];
}

export interface StateSummary extends StateResult {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
}

export type StateOperations = {
  readonly initialize: { readonly command: InitializeStateCommand; readonly response: StateResult };
  readonly read: { readonly command: ReadStateCommand; readonly response: ReadStateResult };
  readonly write: { readonly command: WriteStateCommand; readonly response: StateResult };
  readonly delete: { readonly command: DeleteStateCommand; readonly response: StateResult };
  readonly readSummary: { readonly command: SharePartitionKey; readonly response: StateSummary };
};

export type StateOperation = keyof StateOperations;
export type StateCommand<Name extends StateOperation> = StateOperations[Name]['command'];
export type StateResponse<Name extends StateOperation> = StateOperations[Name]['response'];

/** Builds the result of a failed operation. It has the fields of all five responses, so it fits each of them. */
export const stateFailure = (
  errorCode: number,
  errorMessage: string | null = null,
): ReadStateResult & StateSummary => ({
  errorCode,
  errorMessage,
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: 0,
  deliveryCompleteCount: -1,
  stateBatches: [],
});

/** The key of FindCoordinator. Its hash selects the partition of `__share_group_state`. */
export const coordinatorKeyOf = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${groupId}:${topicId}:${partition}`;
