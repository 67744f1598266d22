// Loads the transaction coordinator of this broker with the first transactional request, or as soon as `__transaction_state` exists. So
// a broker without transactions does not load its code.

import type { MetadataDelta } from '../../core/metadata/delta.ts';
import { transactionTopicName } from '../coordinator/internal-topics.ts';
import type { TransactionCoordinator, TransactionCoordinatorOptions } from './transaction-coordinator.ts';

export class Transactions {
  readonly #options: TransactionCoordinatorOptions;
  #loading: Promise<TransactionCoordinator> | undefined;
  #coordinator: TransactionCoordinator | undefined;
  #isStopped = false;

  constructor(options: TransactionCoordinatorOptions) {
    this.#options = options;
  }

  /** Call it when the replicas are ready. */
  start(): void {
    if (this.#options.metadata.image().topics.visibleByName.has(transactionTopicName))
      void this.coordinator();
  }

  coordinator(): Promise<TransactionCoordinator> {
    this.#loading ??= this.#load();
    return this.#loading;
  }

  async #load(): Promise<TransactionCoordinator> {
    const { TransactionCoordinator: Coordinator } = await import('./transaction-coordinator.ts');
    const coordinator = new Coordinator(this.#options);
    this.#coordinator = coordinator;
    if (this.#isStopped) coordinator.stop();
    return coordinator;
  }

  /** For metrics. Undefined while the broker has no transactions. */
  get loaded(): TransactionCoordinator | undefined {
    return this.#coordinator;
  }

  /** Call it after `ReplicaManager` has applied the same delta. */
  onMetadata(delta: MetadataDelta): void {
    if (this.#coordinator === undefined) this.start();
    else this.#coordinator.onMetadata(delta);
  }

  /** This broker became the leader of a partition later than the metadata says, because its replica was not ready. */
  onLateLeader(topic: string): void {
    if (topic === transactionTopicName) this.#coordinator?.reconcile();
  }

  stop(): void {
    this.#isStopped = true;
    this.#coordinator?.stop();
  }
}
