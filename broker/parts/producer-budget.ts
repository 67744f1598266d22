// The budget of producers: the gate for new ones, and the early expiry of idle ones. It has no timer while the budget has room.

import { RecentHolders } from '../budget/recent-holders.ts';
import { expireEarly } from '../log/producers/early-expiry.ts';
import { NewProducerGate } from '../server/api/produce/new-producer-gate.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

const passIntervalMs = 60_000;

/** It must follow the parts whose gates redirect batches. */
export function producerBudgetPart(context: BrokerContext, { replicas: { store } }: PartitionsPart): Part {
  const { budgets, logger } = context.ports;
  const budget = budgets.producers;
  const memory = store.producerMemory;
  const tasks = context.tasks.child('producer-budget');
  const holders = new RecentHolders(budget);
  const nextPassMs = (): number => (budget.isTight || memory.evicted > 0 ? passIntervalMs : Infinity);
  const pass = async (): Promise<number> => {
    if (memory.evicted > 0)
      logger.warn('producers evicted for lack of memory; their partitions refuse them for a while', {
        producers: memory.evicted,
      });
    memory.evicted = 0;
    await expireEarly(store, budget, () => tasks.isStopped);
    holders.shrink();
    return nextPassMs();
  };
  return {
    gate: new NewProducerGate(budget, holders, tasks),
    onListening: () => {
      const loop = tasks.repeat(nextPassMs(), pass);
      memory.onTight = () => loop.wake(passIntervalMs);
    },
  };
}
