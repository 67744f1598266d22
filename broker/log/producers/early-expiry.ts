// Expires idle producers before `producer.id.expiration.ms` while their budget is tight. The longest idle ones go first.

import { DiskError } from '../../../common/port/disk.ts';
import type { Budget } from '../../budget/budget.ts';
import { unlessSpared } from '../../core/partition/producer-eviction.ts';
import { fewProducers, retryWindowMs } from '../../core/partition/producer-state.ts';
import type { LogStore } from '../log-store.ts';
import { expireProducers } from './producer-expiry.ts';

const idleTimesMs = [36 * retryWindowMs, 6 * retryWindowMs, retryWindowMs];

export async function expireEarly(store: LogStore, budget: Budget, isStopped: () => boolean): Promise<void> {
  const large = [...store.partitions()]
    .filter(({ log }) => log.producers.size > fewProducers)
    .sort((a, b) => b.log.producers.size - a.log.producers.size);
  try {
    for (const idleMs of idleTimesMs) {
      if (!budget.isTight) return;
      let producers = 0;
      for (const stored of large) {
        if (store.context.budget.isSpent()) await store.context.budget.nextSlice();
        if (isStopped() || budget.used < budget.limit / 2) break;
        if (stored.log.closed || store.truncator.isTruncating(stored)) continue;
        producers += await expireProducers(store, stored, idleMs, unlessSpared());
      }
      if (producers > 0)
        store.context.logger.warn('idle producers expired early for lack of memory', { producers, idleMs });
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    store.onWriteFailure(error);
  }
}
