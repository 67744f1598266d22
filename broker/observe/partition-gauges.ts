// Metrics of the cluster's topics and of this broker's partitions. Names and meanings are those of the JMX exporter and of
// kafka_exporter. Samples are generated one by one, so that the reader can pause between them: there may be ten thousand
// partitions.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import type { ConfigCache } from '../core/config/config-cache.ts';
import { listedCount } from '../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import type { PartitionImage } from '../core/metadata/partition-image.ts';
import { noLeader, originalReplicas } from '../core/metadata/partition-image.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { QuorumMetadata } from '../host/quorum/quorum-metadata.ts';
import type { Replica } from '../host/replication/replica.ts';
import type { ReplicaManager } from '../host/replication/replica-manager.ts';
import type { Storage } from '../host/storage.ts';
import { partitionMetrics as metrics } from './tables/broker-metrics.ts';

export interface PartitionSources {
  readonly metadata: MetadataView;
  readonly configs: ConfigCache;
  readonly replicas: ReplicaManager;
  readonly storage: Storage;
  /** Undefined if this broker is a cluster of its own. */
  readonly quorum: QuorumMetadata | undefined;
}

function* images({ metadata }: PartitionSources): Generator<PartitionImage> {
  for (const topic of metadata.image().topics.visibleByName.values()) yield* topic.partitions;
}

export function countPartitions(
  sources: PartitionSources,
  matches: (image: PartitionImage) => boolean,
): number {
  let total = 0;
  for (const image of images(sources)) if (matches(image)) total++;
  return total;
}

/** Replicas that a reassignment adds are not expected to be in sync yet. */
const isUnderReplicated = (image: PartitionImage): boolean =>
  image.isr.length < originalReplicas(image).length;

function underMinIsr({ replicas }: PartitionSources): number {
  let total = 0;
  for (const topic of replicas.visibleTopics())
    for (const replica of topic.replicas)
      if (replica?.leader?.isUnderMinIsr(topic.config.minInsyncReplicas) === true) total++;
  return total;
}

function countReplicas({ replicas }: PartitionSources, matches: (replica: Replica) => boolean): number {
  let total = 0;
  for (const replica of replicas.visibleReplicas()) if (matches(replica)) total++;
  return total;
}

function observeTotals(sources: PartitionSources, registry: MetricRegistry): void {
  const { metadata, configs, storage } = sources;
  const here = storage.identity.nodeId;
  const topics = (): MetadataImage['topics'] => metadata.image().topics;
  const values: [MetricDefinition, () => number][] = [
    [
      metrics.underReplicated,
      () => countPartitions(sources, (image) => image.leader === here && isUnderReplicated(image)),
    ],
    [metrics.underMinIsr, () => underMinIsr(sources)],
    [metrics.leaders, () => countReplicas(sources, ({ leader }) => leader !== undefined)],
    [metrics.partitions, () => countPartitions(sources, (image) => image.replicas.includes(here))],
    [metrics.partitionsMax, () => configs.brokerConfig(metadata.image()).maxBrokerPartitions],
    [
      metrics.offlineReplicas,
      () => (storage.store.state === 'offline' ? countReplicas(sources, () => true) : storage.damaged.size),
    ],
    [metrics.offlinePartitions, () => countPartitions(sources, (image) => image.leader === noLeader)],
    [metrics.topics, () => topics().visibleByName.size],
    [metrics.allPartitions, () => countPartitions(sources, () => true)],
    [metrics.brokers, () => [...metadata.image().brokers.values()].filter(({ fenced }) => !fenced).length],
  ];
  // A single broker is always the controller. In a cluster, cluster-gauges.ts has these values.
  if (sources.quorum === undefined)
    values.push([metrics.activeController, () => 1], [metrics.uncleanElections, () => 0]);
  for (const [definition, value] of values) registry.observe(definition, () => [[[], value()]]);
  registry.observe(metrics.brokerInfo, function* (): Generator<MetricSample> {
    for (const { id, endpoints } of metadata.image().brokers.values()) {
      const endpoint = endpoints[0];
      if (endpoint !== undefined) yield [[String(id), `${endpoint.host}:${endpoint.port}`], 1];
    }
  });
  registry.observe(metrics.topicPartitions, function* (): Generator<MetricSample> {
    for (const topic of topics().visibleByName.values()) yield [[topic.name], listedCount(topic)];
  });
}

function observeImages(sources: PartitionSources, registry: MetricRegistry): void {
  const values: [MetricDefinition, (image: PartitionImage) => number][] = [
    [metrics.inSyncReplicas, ({ isr }) => isr.length],
    [metrics.leader, ({ leader }) => leader],
    [metrics.leaderIsPreferred, ({ leader, replicas }) => (leader === replicas[0] ? 1 : 0)],
    [metrics.replicas, ({ replicas }) => replicas.length],
    [metrics.isUnderReplicated, ({ isr, replicas }) => (isr.length < replicas.length ? 1 : 0)],
  ];
  for (const [definition, value] of values)
    registry.observe(definition, function* (): Generator<MetricSample> {
      for (const { name, partitions } of sources.metadata.image().topics.visibleByName.values())
        for (const [index, image] of partitions.entries()) yield [[name, String(index)], value(image)];
    });
}

function observeLogs(sources: PartitionSources, registry: MetricRegistry): void {
  const values: [MetricDefinition, (replica: Replica) => number][] = [
    [metrics.currentOffset, ({ highWatermark }) => highWatermark],
    [metrics.oldestOffset, ({ stored }) => stored.log.logStartOffset],
    [metrics.logSize, ({ stored }) => stored.log.size],
    [metrics.logSegments, ({ stored }) => stored.log.segments.length],
  ];
  for (const [definition, value] of values)
    registry.observe(definition, function* (): Generator<MetricSample> {
      for (const replica of sources.replicas.visibleReplicas())
        yield [[replica.topic, String(replica.partition)], value(replica)];
    });
}

export function observePartitions(sources: PartitionSources, registry: MetricRegistry): void {
  observeTotals(sources, registry);
  observeImages(sources, registry);
  observeLogs(sources, registry);
}
