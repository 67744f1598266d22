// Metrics of the state of a broker, computed when they are read.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import type { Storage } from '../host/storage.ts';
import { endpointMetrics, storageMetrics } from './tables/broker-metrics.ts';
import type { Clock } from '../../common/port/clock.ts';
import { type Disk, DiskError } from '../../common/port/disk.ts';
import type { CertificateInUse } from '../../common/port/network.ts';
import type { KafkaEndpoint } from '../server/kafka-endpoint.ts';
import type { FetchSessionCache } from '../server/api/fetch/fetch-session-cache.ts';
import { type CleanerSources, observeCleaner } from './cleaner-gauges.ts';
import { type FoldSources, observeFolds } from './fold-gauges.ts';
import { GroupGauges, type GroupSources } from './group-gauges.ts';
import { observePartitions, type PartitionSources } from './partition-gauges.ts';
import { observeQuotas, type QuotaSources } from './quota-gauges.ts';
import { observeTransactions, type TransactionSources } from './transaction-gauges.ts';
import type { TrafficMetrics } from './traffic-metrics.ts';

/** The parts of a broker that have metrics. */
export interface BrokerSources
  extends PartitionSources,
    CleanerSources,
    FoldSources,
    GroupSources,
    TransactionSources,
    QuotaSources {
  readonly replicas: PartitionSources['replicas'];
  readonly endpoint: KafkaEndpoint;
  readonly sessions: FetchSessionCache;
  certificates(): Iterable<readonly [listener: string, certificate: CertificateInUse]>;
}

export interface ObserveOptions {
  readonly registry: MetricRegistry;
  readonly traffic: TrafficMetrics;
  readonly disk: Disk;
  readonly clock: Clock;
}

const diskStates = ['online', 'full', 'offline'] as const;

const singleSample =
  (value: () => number): (() => MetricSample[]) =>
  () => [[[], value()]];

/** A store may have an old and a renewed certificate with the same subject. The later end counts. */
function certificateExpiries(broker: Pick<BrokerSources, 'certificates'>): MetricSample[] {
  const byExpiry = [...broker.certificates()].sort(([, one], [, other]) => one.expiresAt - other.expiresAt);
  const samples = byExpiry.map(
    ([listener, { store, subject, expiresAt }]): MetricSample => [
      [listener, store, subject],
      expiresAt / 1000,
    ],
  );
  return [...new Map(samples.map((sample) => [sample[0].join(), sample])).values()];
}

export function observeCertificates(
  broker: Pick<BrokerSources, 'certificates'>,
  registry: MetricRegistry,
): void {
  registry.observe(endpointMetrics.certificateExpiry, () => certificateExpiries(broker));
}

function observeEndpoint(broker: BrokerSources, registry: MetricRegistry): void {
  const { endpoint, sessions, storage } = broker;
  observeCertificates(broker, registry);
  const values: [MetricDefinition, () => number][] = [
    [endpointMetrics.requestsWaiting, () => endpoint.waitingRequests],
    [endpointMetrics.bytesInFlight, () => endpoint.receivedBytes],
    [endpointMetrics.fetchSessions, () => sessions.size],
    [endpointMetrics.fetchSessionPartitions, () => sessions.partitions],
    [endpointMetrics.tailCacheBytes, () => storage.store.context.tail.bytes],
    [endpointMetrics.poolUsedBytes, () => storage.pool.usedBytes],
    [endpointMetrics.poolFreeBytes, () => storage.pool.freeBytes],
    [endpointMetrics.walBufferBytes, () => storage.store.wal.buffers.freeBytes],
  ];
  for (const [definition, value] of values) registry.observe(definition, singleSample(value));
  registry.observe(endpointMetrics.connections, function* (): Generator<MetricSample> {
    for (const [listener, count] of endpoint.connectionCounts()) yield [[listener], count];
  });
}

function observeStorage({ store, checkpointer, damaged }: Storage, registry: MetricRegistry): void {
  const { wal } = store;
  const values: [MetricDefinition, () => number][] = [
    [storageMetrics.offlineDirectories, () => (store.state === 'online' ? 0 : 1)],
    [storageMetrics.walUsed, () => wal.usage().liveBytes],
    [storageMetrics.walSize, () => wal.usage().ringBytes],
    [storageMetrics.walPending, () => wal.pendingBytes()],
    [storageMetrics.checkpoints, () => checkpointer.completed],
    [storageMetrics.damaged, () => damaged.size],
    [storageMetrics.openFiles, () => store.context.files.openFiles],
  ];
  for (const [definition, value] of values) registry.observe(definition, singleSample(value));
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

/** Registers the metrics of a broker. */
export function observeBroker(
  sources: BrokerSources,
  { registry, traffic, disk, clock }: ObserveOptions,
): void {
  observePartitions(sources, registry);
  observeEndpoint(sources, registry);
  observeStorage(sources.storage, registry);
  observeQuotas(sources, registry);
  observeCleaner(sources, registry);
  observeSpace(sources.storage, registry, disk);
  new GroupGauges(sources, clock).observe(registry);
  observeTransactions(sources, registry, clock);
  observeFolds(sources, registry, clock);
  sources.metadata.subscribe((_, delta) => {
    for (const topic of delta.topics.deleted.values()) traffic.forget(topic.name);
  });
}
