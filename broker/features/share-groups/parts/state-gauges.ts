// Metrics of the share coordinator, computed when they are read.

import type { MetricRegistry, MetricSample } from '../../../../common/base/metrics.ts';
import type { ShareStateHost } from '../state/state-host.ts';
import type { StateShard } from '../state/state-shard.ts';
import { shareStateMetrics as metrics } from '../state-metrics.ts';

export function observeShareState(host: Pick<ShareStateHost, 'loaded'>, registry: MetricRegistry): void {
  const sum = (count: (shard: StateShard) => number): number =>
    [...(host.loaded?.shards() ?? [])].reduce((total, shard) => total + count(shard), 0);
  registry.observe(metrics.shards, () =>
    ['loading', 'active', 'failed'].map(
      (state): MetricSample => [[state], sum((shard) => Number(shard.state === state))],
    ),
  );
  registry.observe(metrics.sharePartitions, () => [[[], sum(({ machine }) => machine?.size ?? 0)]]);
  registry.observe(metrics.logRecords, () => [[[], sum(({ logRecords }) => logRecords)]]);
}
