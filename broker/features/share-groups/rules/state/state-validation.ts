// Checks the fields of an operation on share state, without the state. The messages are Kafka's, where Kafka has one.

import {
  deliveryState,
  type SharePartitionKey,
  type StateBatch,
  type WriteStateCommand,
} from './share-state.ts';

const isOffset = (offset: number): boolean => offset >= 0 && offset < Number.MAX_SAFE_INTEGER;

const isValid = (batch: StateBatch): boolean =>
  isOffset(batch.firstOffset) &&
  isOffset(batch.lastOffset) &&
  batch.firstOffset <= batch.lastOffset &&
  batch.deliveryCount >= 0 &&
  batch.deliveryState >= deliveryState.available &&
  batch.deliveryState <= deliveryState.archived;

/** Returns the message for INVALID_REQUEST; undefined if all fields that the command has are valid. */
export function commandProblem(command: SharePartitionKey & Partial<WriteStateCommand>): string | undefined {
  const { groupId, partition, leaderEpoch = 0, stateEpoch = 0, startOffset = 0, stateBatches = [] } = command;
  if (groupId === '') return 'The group id cannot be empty.';
  if (partition < 0) return 'The partition id cannot be a negative number.';
  if (leaderEpoch < 0) return 'The leader epoch cannot be a negative number.';
  if (stateEpoch < 0) return 'The state epoch cannot be a negative number.';
  if (startOffset !== -1 && !isOffset(startOffset)) return 'The start offset is out of range.';
  return stateBatches.every(isValid) ? undefined : 'A state batch has invalid offsets, state or count.';
}
