// Metrics of quotas, computed when they are read.

import type { MetricRegistry, MetricSample, MetricSource } from '../../common/base/metrics.ts';
import { quotaAccountsShownMax } from '../limits.ts';
import { quotaMetrics as metrics } from './tables/quota-metrics.ts';
import type { KafkaEndpoint } from '../server/kafka-endpoint.ts';
import type { ClientQuotas } from '../server/quota/client-quotas.ts';
import type { QuotaAccount } from '../server/quota/quota-ledger.ts';
import type { PartitionSources } from './partition-gauges.ts';

export interface QuotaSources extends Pick<PartitionSources, 'metadata'> {
  readonly quotas: ClientQuotas;
  readonly endpoint: KafkaEndpoint;
}

export function observeQuotas({ quotas, endpoint, metadata }: QuotaSources, registry: MetricRegistry): void {
  const ofAccounts = (valueOf: (account: QuotaAccount) => number): MetricSource =>
    function* (): Generator<MetricSample> {
      quotas.follow(metadata.image());
      for (const ledger of quotas.ledgers) {
        for (const account of ledger.accounts().take(quotaAccountsShownMax).toArray()) {
          const { user = '', clientId = '' } = account.match;
          const names = ledger === quotas.connection ? ['', '', user] : [user, clientId, ''];
          yield [[ledger.key, ...names], valueOf(account)];
        }
      }
    };
  registry.observe(
    metrics.limit,
    ofAccounts(({ match }) => match.rate),
  );
  registry.observe(
    metrics.used,
    ofAccounts(({ used }) => used),
  );
  registry.observe(
    metrics.throttled,
    ofAccounts(({ throttledMs }) => throttledMs / 1_000),
  );
  registry.observe(metrics.connections, () => [
    [['delayed'], endpoint.rates?.delayedCount ?? 0],
    [['refused'], endpoint.rates?.refusedCount ?? 0],
  ]);
}
