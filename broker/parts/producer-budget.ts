// The budget of producers: the gate for new ones, and the early expiry of idle ones. It has no timer while all logs have few producers.

import { expiryTime, unknownTime } from '../../common/port/clock.ts';
import { RecentHolders } from '../budget/recent-holders.ts';
import { expireEarly } from '../log/producers/early-expiry.ts';
import { NewProducerGate } from '../server/api/produce/new-producer-gate.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

/** Other budgets can lower the limit at any time. A look at it costs nothing. */
const watchMs = 2_000;
/** The pause after a pass that has found no idle producer. */
const restMs = 60_000;

/** It must follow the parts whose gates redirect batches. */
export function producerBudgetPart(context: BrokerContext, { replicas: { store } }: PartitionsPart): Part {
  const { budgets, logger, clock } = context.ports;
  const budget = budgets.producers;
  const memory = store.producerMemory;
  const tasks = context.tasks.child('producer-budget');
  const holders = new RecentHolders(budget);
  let isResting = false;
  const pass = async (): Promise<number> => {
    const canExpire = budget.isTight && expiryTime(clock) !== unknownTime;
    if (canExpire) await expireEarly(store, () => tasks.isStopped);
    const { evicted, expired } = memory;
    memory.evicted = 0;
    memory.expired = 0;
    if (expired > 0) logger.warn('idle producers expired early for lack of memory', { producers: expired });
    if (evicted > 0)
      logger.warn('producers evicted for lack of memory; their partitions refuse them for a while', {
        producers: evicted,
      });
    holders.shrink();
    isResting = canExpire && expired === 0;
    if (isResting) return restMs;
    return memory.hasLargeLog ? watchMs : Infinity;
  };
  return {
    gate: new NewProducerGate(budget, holders, tasks),
    onListening: () => {
      const loop = tasks.repeat(memory.hasLargeLog ? 0 : Infinity, pass);
      memory.onLargeLogGrown = () => {
        if (!isResting) loop.wake(watchMs);
      };
    },
  };
}
