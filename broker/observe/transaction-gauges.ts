// Metrics of transactions, computed when they are read.

import type { MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import { isOpen, type Transaction } from '../core/txn/transaction.ts';
import type { Replica } from '../host/replication/replica.ts';
import type { Transactions } from '../host/transactions/transactions.ts';
import type { Clock } from '../../common/port/clock.ts';
import { transactionMetrics as metrics } from './tables/transaction-metrics.ts';
import type { PartitionSources } from './partition-gauges.ts';

/** Time that the markers of an expired transaction may need. The same as in Apache Kafka. */
const graceMs = 300_000;

export interface TransactionSources extends Pick<PartitionSources, 'replicas' | 'configs' | 'metadata'> {
  readonly transactions: Pick<Transactions, 'loaded'>;
}

export function observeTransactions(
  sources: TransactionSources,
  registry: MetricRegistry,
  clock: Clock,
): void {
  const { transactions } = sources;
  const all = function* (): Generator<Transaction> {
    for (const { machine } of transactions.loaded?.shards() ?? [])
      if (machine !== undefined) yield* machine.transactions();
  };
  registry.observe(metrics.transactionalIds, (): MetricSample[] => {
    const counts = new Map<string, number>();
    for (const { state } of all()) counts.set(state, (counts.get(state) ?? 0) + 1);
    return [...counts].map(([state, count]) => [[state], count]);
  });
  registry.observe(metrics.openSeconds, () => {
    const now = clock.wall();
    let oldest: number = now;
    for (const one of all()) if (isOpen(one)) oldest = Math.min(oldest, one.startMs);
    return [[[], (now - oldest) / 1000]];
  });
  registry.observe(metrics.markersWaiting, () => [[[], transactions.loaded?.markersWaiting ?? 0]]);
  observeLatePartitions(sources, registry, clock);
}

/**
 * Finds transactions that no coordinator ends, for example because `__transaction_state` has lost records. Their age counts from the
 * first reading that saw them, because a producer can give its records any timestamp.
 */
function observeLatePartitions(
  { replicas, configs, metadata }: TransactionSources,
  registry: MetricRegistry,
  clock: Clock,
): void {
  const oldest = new WeakMap<Replica, { readonly firstOpen: number; readonly since: number }>();
  registry.observe(metrics.latePartitions, () => {
    const now = clock.monotonic();
    const limitMs = configs.brokerConfig(metadata.image()).transactionMaxTimeoutMs + graceMs;
    let late = 0;
    for (const replica of replicas.visibleReplicas()) {
      const { firstOpen } = replica.stored.log.producers.transactions;
      // The open transactions of a mirrored partition end in the source cluster.
      if (firstOpen === undefined || replica.leader?.isReserved === true) continue;
      const seen = oldest.get(replica);
      if (seen?.firstOpen !== firstOpen) oldest.set(replica, { firstOpen, since: now });
      else if (replica.leader !== undefined && now - seen.since > limitMs) late++;
    }
    return [[[], late]];
  });
}
