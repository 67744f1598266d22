/** Converts a KafkaTopic. The Topic keeps the defaults `deletionPolicy: Retain` and `adoption: Forbid`, so it changes no existing topic. */
import { topicKind } from '../../../operator/api/v1alpha1/kinds.ts';
import type { ConversionResult } from '../result.ts';
import { clusterRefOf, type ConvertedCluster } from './cluster.ts';
import { annotationOf, convertMetadata, isPaused } from './metadata.ts';
import { topicSettings } from './settings.ts';

/** Older versions of Strimzi create a KafkaTopic for each topic, also for those of Kafka and for their own. */
const internalTopic =
  /^(__consumer_offsets|__transaction_state|__share_group_state|__strimzi[-_].*|strimzi\.cruisecontrol\..*)$/;

export function convertTopic(result: ConversionResult, cluster: ConvertedCluster | undefined): void {
  const { source } = result;
  const spec = source.root.at('spec');
  const topicName = spec.at('topicName').text();
  if (internalTopic.test(topicName ?? source.name)) {
    result.drop(source.root, 'it is an internal topic of Kafka or Strimzi');
    return;
  }
  const metadata = convertMetadata(result);
  const managed = annotationOf(source, 'managed');
  const isUnmanaged = managed.text()?.toLowerCase() === 'false';
  if (isUnmanaged)
    result.note(managed, 'became paused: true, so the operator neither creates nor changes the topic');
  let partitions = spec.at('partitions').number();
  if (partitions === undefined) {
    partitions = cluster?.defaultPartitions ?? 1;
    result.note(
      spec.at('partitions'),
      `is missing, so the Topic has ${partitions}. Compare that with the running topic`,
    );
  }
  result.finish(topicKind, metadata, {
    clusterRef: clusterRefOf(source, cluster),
    topicName,
    partitions,
    replicas: spec.at('replicas').number(),
    config: topicSettings(result, spec.at('config')),
    paused: isPaused(source) || isUnmanaged || undefined,
  });
}
