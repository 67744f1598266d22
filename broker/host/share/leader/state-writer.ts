// Stores the changes of a share partition. One write is in flight, and the changes that are made meanwhile form the next one.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { SharePartition, StateWrite } from '../../../core/share/partition/share-partition.ts';
import type { SharePartitionKey, StateResult } from '../../../core/share/state/share-state.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';

export interface StateWriterOptions {
  readonly dependencies: Pick<ShareLeaderDependencies, 'shareStates' | 'timers'>;
  readonly partition: SharePartition;
  readonly target: SharePartitionKey & { readonly stateEpoch: number; readonly leaderEpoch: number };
  readonly onCommitted: () => void;
  /** A write has failed. The listener must close the writer. */
  readonly onFailed: (result: StateResult) => void;
}

export const succeeded: StateResult = { errorCode: errorCode.NONE, errorMessage: null };

type Confirmation = PromiseWithResolvers<StateResult>;

export class StateWriter {
  readonly #options: StateWriterOptions;
  /** The values of the last committed write. */
  committed: Omit<StateWrite, 'stateBatches'>;
  #inFlight: Confirmation | undefined;
  #next: Confirmation | undefined;
  #refusal: StateResult | undefined;

  constructor(options: StateWriterOptions) {
    this.#options = options;
    const { startOffset, deliveryCompleteCount } = options.partition;
    this.committed = { startOffset, deliveryCompleteCount };
  }

  /** Resolves when the changes that are in no write yet are committed, or with the reason why they may never be. */
  store(): Promise<StateResult> | StateResult {
    if (this.#refusal !== undefined) return this.#refusal;
    if (!this.#options.partition.hasChanges) return succeeded;
    if (this.#next === undefined) {
      this.#next = Promise.withResolvers();
      // All requests of this turn share the write.
      if (this.#inFlight === undefined)
        this.#options.dependencies.timers.atEndOfTurn(() => void this.#writeAll());
    }
    return this.#next.promise;
  }

  async #writeAll(): Promise<void> {
    const { dependencies, partition, target, onCommitted, onFailed } = this.#options;
    const isOpen = (): boolean => this.#refusal === undefined;
    while (this.#next !== undefined) {
      const confirmation = this.#next;
      this.#inFlight = confirmation;
      this.#next = undefined;
      const write = partition.beginWrite();
      const result = await dependencies.shareStates.write({ ...target, ...write }, isOpen);
      if (result.errorCode !== errorCode.NONE) {
        if (isOpen()) onFailed(result);
        return confirmation.resolve(this.#refusal!);
      }
      confirmation.resolve(succeeded);
      if (!isOpen()) return;
      this.committed = { startOffset: write.startOffset, deliveryCompleteCount: write.deliveryCompleteCount };
      partition.commitWrite();
      onCommitted();
    }
    this.#inFlight = undefined;
  }

  /**
   * Refuses those who wait. If the leader epoch has ended, the write in flight can still be confirmed: the next leader either reads it or
   * fences it. Within one epoch, nothing orders it before the next load.
   */
  close(refusal: StateResult, hasEpochEnded: boolean): void {
    this.#refusal = refusal;
    this.#next?.resolve(refusal);
    this.#next = undefined;
    if (!hasEpochEnded) this.#inFlight?.resolve(refusal);
  }
}
