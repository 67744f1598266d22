// Metrics of the disk, the write-ahead log and the memory for records, computed when they are read.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import { type Disk, DiskError } from '../../common/port/disk.ts';
import type { Storage } from '../host/storage.ts';
import { endpointMetrics, storageMetrics } from './tables/broker-metrics.ts';

const diskStates = ['online', 'full', 'offline'] as const;

export function observeStorage(storage: Storage, registry: MetricRegistry, disk: Disk): void {
  const { store, checkpointer, damaged, pool } = storage;
  const { wal } = store;
  const values: [MetricDefinition, () => number][] = [
    [storageMetrics.offlineDirectories, () => (store.state === 'online' ? 0 : 1)],
    [storageMetrics.walUsed, () => wal.usage().liveBytes],
    [storageMetrics.walSize, () => wal.usage().ringBytes],
    [storageMetrics.walPending, () => wal.pendingBytes() + store.bypass.pendingBytes],
    [storageMetrics.walBypassed, () => store.bypass.syncedBytes],
    [storageMetrics.checkpoints, () => checkpointer.completed],
    [storageMetrics.damaged, () => damaged.size],
    [storageMetrics.openFiles, () => store.context.files.openFiles],
    [endpointMetrics.tailCacheBytes, () => store.context.tail.bytes],
    [endpointMetrics.poolUsedBytes, () => pool.usedBytes],
    [endpointMetrics.poolFreeBytes, () => pool.freeBytes],
    [endpointMetrics.walBufferBytes, () => wal.buffers.freeBytes],
  ];
  for (const [definition, value] of values) registry.observe(definition, () => [[[], value()]]);
  observeSpace(storage, registry, disk);
  store.margin.onRefusal = () => registry.cell(storageMetrics.diskErrors, ['no-space']).add(1);
  registry.observe(storageMetrics.diskState, () =>
    diskStates.map((state) => [[store.context.directory, state], store.state === state ? 1 : 0]),
  );
  registry.observe(storageMetrics.quarantined, function* (): Generator<MetricSample> {
    for (const { log } of store.partitions())
      if (log.quarantined.size > 0) yield [[log.topic, String(log.partition)], log.quarantined.size];
  });
}

function observeSpace({ store }: Storage, registry: MetricRegistry, disk: Disk): void {
  const { directory } = store.context;
  const space = (field: 'freeBytes' | 'totalBytes') => (): MetricSample[] => {
    try {
      return [[[directory], disk.space(directory)[field]]];
    } catch (error) {
      // The size of a failed disk is unknown.
      if (error instanceof DiskError) return [];
      throw error;
    }
  };
  registry.observe(storageMetrics.diskFree, space('freeBytes'));
  registry.observe(storageMetrics.diskTotal, space('totalBytes'));
}
