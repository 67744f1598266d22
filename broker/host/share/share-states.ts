// How group coordinators and partition leaders reach the stored state of share partitions, on any broker of Caudal or Apache Kafka.
//
// No promise rejects. A result without an error is committed. A call is repeated after a retriable error, until its caller gives up or
// the broker stops. It then resolves with the last error, and may or may not have taken effect. Calls that overlap have no order.

import type {
  DeleteStateCommand,
  InitializeStateCommand,
  ReadStateCommand,
  ReadStateResult,
  SharePartitionKey,
  StateResult,
  StateSummary,
  WriteStateCommand,
} from '../../core/share/state/share-state.ts';

/** Called before each repeat. False: the caller gives up. */
export type IsWanted = () => boolean;

export interface ShareStates {
  /** Replaces the state, and fences writes with an older state epoch. */
  initialize(command: InitializeStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  /** Fences leaders with an older leader epoch. With the history of the leader's log, it drops the offsets that this log has lost. */
  read(command: ReadStateCommand, isWanted?: IsWanted): Promise<ReadStateResult>;
  write(command: WriteStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  delete(command: DeleteStateCommand, isWanted?: IsWanted): Promise<StateResult>;
  /** Fences nobody. Without state, the start offset is -1. */
  readSummary(key: SharePartitionKey, isWanted?: IsWanted): Promise<StateSummary>;
}
