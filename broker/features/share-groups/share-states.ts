// The interface through which group coordinators and partition leaders reach the stored state of share partitions. The share
// coordinator may be on any broker, of Caudal or of Apache Kafka. `state/state-router.ts` does the work.
//
// - No promise rejects. A result without an error is committed.
// - A call is retried after a retriable error, until its caller gives up or the broker stops. It then resolves with the last
//   error, and may or may not have taken effect.
// - Concurrent calls may take effect in any order.

import type {
  DeleteStateCommand,
  InitializeStateCommand,
  ReadStateCommand,
  ReadStateResult,
  SharePartitionKey,
  StateResult,
  StateSummary,
  WriteStateCommand,
} from './rules/state/share-state.ts';

/** Called before each retry. The caller returns false to give up. */
export type IsWanted = () => boolean;

export interface ShareStates {
  /** Replaces the state, and fences writes with an older state epoch. */
  initialize(command: InitializeStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  /**
   * Returns the state, and fences leaders with an older leader epoch. If the command has `logHistoryField`, the coordinator first
   * drops the offsets that this leader's log has lost.
   */
  read(command: ReadStateCommand, isWanted?: IsWanted): Promise<ReadStateResult>;
  write(command: WriteStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  delete(command: DeleteStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  /** Returns the epochs and the start offset, and fences nobody. If there is no state, the start offset is -1. */
  readSummary(key: SharePartitionKey, isWanted?: IsWanted): Promise<StateSummary>;
}
