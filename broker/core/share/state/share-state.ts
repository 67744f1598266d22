// The stored state of a share partition, and the five operations on it. The fields are those of Kafka's requests and responses.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';

/** May have the tagged fields of `state-tags.ts`. */
export interface Tagged {
  readonly unknownTags?: readonly UnknownTag[];
}

/** One partition, as one share group sees it. */
export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: TopicId;
  readonly partition: number;
}

export const deliveryState = {
  available: 0,
  acquired: 1,
  acknowledged: 2,
  archiving: 3,
  archived: 4,
} as const;

/** Offsets with the same state and count. Both ends are included. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** The start offset until the leader has applied `share.auto.offset.reset`. */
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
  /** -1: unchanged. */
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

/** The result of any operation that has failed. */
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
