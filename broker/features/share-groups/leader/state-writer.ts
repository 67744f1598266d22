// Sends the changes of a share partition to its share coordinator. At most one write is in flight. The changes that are made
// meanwhile form the next one.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { DeliveryTracker, StateWrite } from '../rules/partition/delivery-tracker.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';

export interface StateWriterOptions {
  readonly dependencies: Pick<ShareLeaderDependencies, 'shareStates' | 'timers'>;
  /** Has the delivery state in memory. `beginWrite` takes its unwritten changes, and `commitWrite` confirms them. */
  readonly tracker: DeliveryTracker;
  /** The share partition, and the epochs with which the share coordinator fences an outdated writer. */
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
  /** Resolves with the result of the write in flight. */
  #inFlight: Confirmation | undefined;
  /** Resolves with the result of the next write. Undefined while none is requested. */
  #next: Confirmation | undefined;
  /** The error for all further callers, once the writer is closed. */
  #refusal: StateResult | undefined;

  constructor(options: StateWriterOptions) {
    this.#options = options;
    const { startOffset, deliveryCompleteCount } = options.tracker;
    this.committed = { startOffset, deliveryCompleteCount };
  }

  /** Requests a write of the changes that are in no write yet. Resolves when it is committed, or with an error if it may never be. */
  store(): Promise<StateResult> | StateResult {
    if (this.#refusal !== undefined) return this.#refusal;
    if (!this.#options.tracker.hasChanges) return succeeded;
    if (this.#next === undefined) {
      this.#next = Promise.withResolvers();
      // The write waits for the end of this turn of the event loop, so that all requests of the turn share it.
      if (this.#inFlight === undefined)
        this.#options.dependencies.timers.atEndOfTurn(() => void this.#writeAll());
    }
    return this.#next.promise;
  }

  async #writeAll(): Promise<void> {
    const { dependencies, tracker, target, onCommitted, onFailed } = this.#options;
    const isOpen = (): boolean => this.#refusal === undefined;
    while (this.#next !== undefined) {
      const confirmation = this.#next;
      this.#inFlight = confirmation;
      this.#next = undefined;
      const write = tracker.beginWrite();
      const result = await dependencies.shareStates.write({ ...target, ...write }, isOpen);
      if (result.errorCode !== errorCode.NONE) {
        if (isOpen()) onFailed(result);
        return confirmation.resolve(this.#refusal!);
      }
      confirmation.resolve(succeeded);
      if (!isOpen()) return;
      this.committed = { startOffset: write.startOffset, deliveryCompleteCount: write.deliveryCompleteCount };
      tracker.commitWrite();
      onCommitted();
    }
    this.#inFlight = undefined;
  }

  /**
   * Answers the waiting callers with `refusal`. If the leader epoch has ended, the write in flight still gets its real result:
   * the next leader either reads that write or fences it. A reload in the same epoch fences nothing and may miss the write, so
   * the write must not be confirmed then.
   */
  close(refusal: StateResult, hasEpochEnded: boolean): void {
    this.#refusal = refusal;
    this.#next?.resolve(refusal);
    this.#next = undefined;
    if (!hasEpochEnded) this.#inFlight?.resolve(refusal);
  }
}
