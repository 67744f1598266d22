// Metrics of the log cleaner: dirty ratio of compacted logs, completed cleanings, and logs that cannot be cleaned.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import type { Storage } from '../host/storage.ts';
import type { LogCleaner } from '../log/cleaner/log-cleaner.ts';
import { dirtyRatio } from '../log/cleaner/cleaning-facts.ts';
import { isCompacted } from '../log/log-config.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { cleanerMetrics as metrics } from './tables/broker-metrics.ts';
import { idInHiddenName } from '../../common/protocol/hidden-name.ts';

export interface CleanerSources {
  readonly storage: Storage;
  readonly cleaner: LogCleaner;
}

function* compacted({ storage }: CleanerSources): Generator<PartitionLog> {
  for (const { log } of storage.store.partitions())
    if (isCompacted(log.config) && idInHiddenName(log.topic) === undefined) yield log;
}

function maxDirty(sources: CleanerSources): number {
  let most = 0;
  for (const log of compacted(sources)) most = Math.max(most, dirtyRatio(log));
  return most;
}

function uncleanableBytes({ cleaner }: CleanerSources): number {
  let bytes = 0;
  for (const { log } of cleaner.uncleanable().keys()) bytes += log.size * dirtyRatio(log);
  return bytes;
}

export function observeCleaner(sources: CleanerSources, registry: MetricRegistry): void {
  const { cleaner, storage } = sources;
  const { statistics } = cleaner;
  const { directory, clock } = storage.store.context;
  const values: [MetricDefinition, () => number][] = [
    [metrics.maxDirtyPercent, () => 100 * maxDirty(sources)],
    [
      metrics.sinceLastRun,
      () => (statistics.lastRunAt < 0 ? 0 : (clock.monotonic() - statistics.lastRunAt) / 1000),
    ],
    [metrics.bufferUtilization, () => 100 * statistics.lastMapUtilization],
    [metrics.cleanings, () => statistics.cleanings],
    [metrics.cleaningSeconds, () => statistics.lastCleaningMs / 1000],
    [metrics.failures, () => statistics.failures],
    [metrics.lastCleaning, () => Math.max(0, statistics.lastCleaningAt) / 1000],
    [metrics.bytesRead, () => statistics.bytesRead],
    [metrics.bytesWritten, () => statistics.bytesWritten],
    [metrics.recordsRemoved, () => statistics.recordsRemoved],
  ];
  for (const [definition, value] of values) registry.observe(definition, () => [[[], value()]]);
  registry.observe(metrics.dirtyRatio, function* (): Generator<MetricSample> {
    for (const log of compacted(sources)) yield [[log.topic, String(log.partition)], dirtyRatio(log)];
  });
  registry.observe(metrics.uncleanable, function* (): Generator<MetricSample> {
    for (const { log } of cleaner.uncleanable().keys()) yield [[log.topic, String(log.partition)], 1];
  });
  registry.observe(metrics.uncleanablePartitions, () => [[[directory], cleaner.uncleanable().size]]);
  registry.observe(metrics.uncleanableBytes, () => [[[directory], uncleanableBytes(sources)]]);
}
