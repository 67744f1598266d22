// Removes superseded transactional ids while their budget is tight: the oldest first, and only until it has some room again.
// No client is refused below that level, so dead ids go before a living client does.

import type { Budget } from '../../budget/budget.ts';
import { SupersededIds } from '../../core/txn/superseded-ids.ts';
import { transactionalIdBytes } from '../../core/txn/transaction-memory.ts';
import type { Transaction } from '../../core/txn/transaction.ts';
import type { TxnConfig } from '../../core/txn/txn-view.ts';
import type { Loop, Tasks } from '../../../common/flow/tasks.ts';
import { type Clock, expiryTime } from '../../../common/port/clock.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Timers } from '../../../common/port/timers.ts';
import type { CoordinatorShards } from '../coordinator/coordinator-shards.ts';
import { TxnShard } from './txn-shard.ts';

export interface EarlyExpiryOptions {
  readonly budget: Budget;
  /** The amount that the budget is charged for these bytes of ids. */
  readonly planned: (bytes: number) => number;
  readonly shards: () => Pick<CoordinatorShards<TxnShard>, 'all' | 'of'>;
  readonly config: TxnConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly tasks: Tasks;
  readonly logger: Logger;
}

/** A pass reads all ids. It ends this far below "tight", so that the next one is many new ids away. */
const targetShare = 0.7;
/** The limit falls without notice when other budgets grow. */
const checkIntervalMs = 1_000;
/** After a pass that has left the budget tight, the next one waits for this time, or for this further share of the budget. */
const retryMs = 60_000;
const retryShare = 0.02;
const idsPerStep = 64;
/** The next portion waits until this one is committed, so a slow disk slows the pass. */
const portionBytes = 64 * 1024;
const portionTimeoutMs = 5_000;

export class EarlyExpiry {
  readonly #options: EarlyExpiryOptions;
  readonly #loop: Loop;
  #retry = { at: 0, share: 0 };

  constructor(options: EarlyExpiryOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, async () => {
      const shards = [...options.shards().all()];
      // A partition that is loading may have the oldest ids.
      if (this.#isDue() && shards.every(({ state }) => state !== 'loading')) await this.#pass(shards);
      return options.budget.used > 0 ? checkIntervalMs : Infinity;
    });
  }

  onGrown(): void {
    this.#loop.wake(this.#isDue() ? 0 : checkIntervalMs);
  }

  #isDue(): boolean {
    const { budget, clock } = this.#options;
    const { at, share } = this.#retry;
    return budget.isTight && (clock.monotonic() >= at || budget.used >= share * budget.limit);
  }

  async #pass(shards: readonly TxnShard[]): Promise<void> {
    const { budget, config, clock, timers, tasks, logger, planned } = this.#options;
    const ids = new SupersededIds(config, expiryTime(clock), budget.used);
    let steps = 0;
    const mustPause = (): boolean => ++steps % idsPerStep === 0 && timers.budget.isSpent();
    for (const shard of shards)
      for (const transaction of shard.machine?.transactions() ?? []) {
        if (mustPause()) await timers.budget.nextSlice();
        if (tasks.isStopped) return;
        ids.add(transaction);
      }
    const left = ids.oldestFirst();
    let count = 0;
    let newest: Transaction | undefined;
    while (!tasks.isStopped && budget.used > targetShare * budget.limit) {
      const bytesMax = Math.min(portionBytes, budget.used - targetShare * budget.limit);
      const portion: Transaction[] = [];
      for (let bytes = 0; bytes < bytesMax; ) {
        if (mustPause()) await timers.budget.nextSlice();
        const { value: next } = left.next();
        if (next === undefined) break;
        if (!ids.mayExpire(next)) continue;
        portion.push(next);
        bytes += planned(transactionalIdBytes(next.transactionalId));
      }
      if (portion.length === 0 || tasks.isStopped) break;
      count += await this.#remove(portion);
      newest = portion.at(-1);
    }
    const at = budget.isTight ? clock.monotonic() + retryMs : 0;
    this.#retry = { at, share: budget.used / budget.limit + retryShare };
    if (count > 0)
      logger.warn('transactional ids expire early, because their budget is nearly full', {
        count,
        newest: newest!.transactionalId.slice(0, 200),
        newestIdleSeconds: Math.floor((expiryTime(clock) - newest!.lastUpdateMs) / 1000),
      });
  }

  /** Resolves to the number of removals that are known to be committed. */
  async #remove(portion: readonly Transaction[]): Promise<number> {
    const { shards, tasks } = this.#options;
    const byShard = Map.groupBy(portion, ({ transactionalId }) => shards().of(transactionalId));
    let count = 0;
    const removals = Array.from(byShard, async ([shard, transactions]) => {
      const answer = shard instanceof TxnShard && (await shard.ask('removeSuperseded', transactions));
      if (typeof answer === 'number') count += answer;
    });
    await tasks.withTimeout(Promise.all(removals), portionTimeoutMs);
    return count;
  }
}
