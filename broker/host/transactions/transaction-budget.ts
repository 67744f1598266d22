// Charges the transactional ids of this coordinator to their budget, and decides whether they may grow.
//
// The charge includes the partitions that this broker may inherit: it assumes that it leads at least two thirds of those that it stores.
// That is the share of a survivor among three replicas. Ids are spread by a hash, so all partitions have about the same size.

import type { BudgetAnswer, Budget } from '../../budget/budget.ts';
import type { Budgets } from '../../budget/budgets.ts';
import type { ClientKey } from '../../budget/client-key.ts';
import { RecentHolders } from '../../budget/recent-holders.ts';
import { seriesOf } from '../../core/txn/superseded-ids.ts';
import { transactionalIdBytes } from '../../core/txn/transaction-memory.ts';
import type { Producer } from '../../core/txn/transaction.ts';
import type { Loop } from '../../../common/flow/tasks.ts';
import { transactionTopicName } from '../coordinator/internal-topics.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import { type EarlyExpiryOptions, startEarlyExpiry } from './early-expiry.ts';
import type { ShardMemory } from './txn-shard.ts';

export interface TransactionBudgetOptions extends EarlyExpiryOptions {
  readonly budgets: Budgets;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicByName'>;
}

const plannedShare = 2 / 3;
/** Stored ids may exceed their budget, but not this share of the heap. */
const heapShareMax = 0.7;

export class TransactionBudget implements ShardMemory {
  readonly #options: TransactionBudgetOptions;
  readonly #budget: Budget;
  readonly #holders: RecentHolders;
  readonly #expiry: Loop;
  #bytes = 0;
  #openBytes = 0;
  #charged = 0;
  /** The number of planned partitions for each one that this broker leads. Below 1, it leads more than it has planned. */
  #plannedPerLed = 1;

  constructor(options: TransactionBudgetOptions) {
    this.#options = options;
    this.#budget = options.budgets.transactions;
    this.#holders = new RecentHolders(this.#budget);
    this.#expiry = startEarlyExpiry(options, this.#budget, () => this.#bytes);
  }

  onLeaders(): void {
    const replicas = this.#options.replicas.visibleTopicByName(transactionTopicName)?.replicas ?? [];
    const stored = replicas.filter((replica) => replica !== undefined);
    const led = stored.filter(({ leader }) => leader !== undefined);
    const isShared = led.some(({ leader }) => leader!.hasFollowers);
    this.#plannedPerLed = isShared ? Math.ceil(plannedShare * stored.length) / led.length : 1;
    this.onResized(0, 0);
  }

  onResized(addedBytes: number, addedOpenBytes: number): void {
    this.#bytes += addedBytes;
    this.#openBytes += addedOpenBytes;
    this.#budget.release(this.#charged);
    this.#charged = this.#planned(this.#bytes);
    this.#budget.charge(this.#charged);
    this.#holders.shrink();
    if (addedBytes > 0 && this.#budget.isTight) this.#expiry.wake();
  }

  #planned(bytes: number): number {
    return Math.ceil(bytes * Math.max(1, this.#plannedPerLed));
  }

  admitId(transactionalId: string, client: ClientKey): BudgetAnswer {
    const budget = this.#budget;
    const admission = budget.admit(this.#planned(transactionalIdBytes(transactionalId)), client);
    if (admission === 'go') return admission;
    // A broker that has inherited all partitions may be above its limit. Small clients still get in.
    const fitsPlan = this.#plannedPerLed < 1 && this.#bytes * this.#plannedPerLed < budget.limit;
    if (fitsPlan && budget.heldBy(client) < budget.limit / 1000) return 'go';
    return admission;
  }

  /** An early expiry leaves no note. But it ends well above half of the budget, also for the next coordinator. */
  mayHaveExpiredEarly(transactionalId: string, { producerEpoch }: Producer): boolean {
    const { used, limit } = this.#budget;
    return used > limit / 2 && producerEpoch <= 1 && seriesOf(transactionalId) !== undefined;
  }

  onAdmitted(transactionalId: string, client: ClientKey): void {
    this.#holders.add(this.#planned(transactionalIdBytes(transactionalId)), client);
  }

  /**
   * Idle ids alone never stop a transaction. If open ones have filled the budget, no more begin. Those that have begun get some
   * more room, so that they can end.
   */
  mayAddPartitions(isOngoing: boolean): boolean {
    const { used, limit } = this.#budget;
    const margin = isOngoing ? limit / 16 : 0;
    return used <= limit + margin || this.#planned(this.#openBytes) <= limit / 16 + margin;
  }

  checkLoad(expectedShardBytes: () => number): void {
    const { heapBytes, memoryBytes } = this.#options.budgets.table.limits;
    const bytesMax = heapShareMax * heapBytes;
    if (this.#bytes <= bytesMax) return;
    const expected = Math.max(this.#bytes, expectedShardBytes() * [...this.#options.shards().all()].length);
    const neededMiB = Math.ceil((1.5 * memoryBytes * expected) / bytesMax / 2 ** 20);
    throw new Error(`its transactional ids do not fit in memory; give this broker about ${neededMiB} MiB`);
  }
}
