// The bucket that tiering and backups share: its owner, its metrics, and the records that it keeps. Without a bucket, this part only
// declares the metrics.

import type { SharedKeptRecords } from '../../parts/kept.ts';
import type { BrokerContext, BrokerOptions, OpeningSteps } from '../../parts/context.ts';
import type { OpenBucket } from './open-bucket.ts';
import type { MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import { controllerIn } from '../../core/metadata/keyed-records.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import { metadataVersion, termFeature } from '../../core/metadata/features.ts';
import { remoteMetrics as metrics } from './metrics.ts';

export interface BucketPart extends Part {
  readonly keptInBucket: SharedKeptRecords | undefined;
}

/** The work of a node that becomes the active controller. Only the node of a cluster with a bucket has any. */
export const loadElectionStep = async ({ loaded }: BrokerOptions): Promise<OpeningSteps['onElected']> =>
  loaded.cluster === undefined || loaded.config.caudalRemoteUrl === ''
    ? undefined
    : (await import('./owner/skip-at-election.ts')).skipAtElection;

export function bucketPart(
  context: BrokerContext,
  { replicas }: PartitionsPart,
  bucket: OpenBucket | undefined,
): BucketPart {
  const { clusterId } = context.storage.identity;
  return {
    keptInBucket: bucket && {
      entries: () => bucket.review.entries,
      async importPlace() {
        const { KeptInBucket } = await import('./kept/kept-in-bucket.ts');
        return () => new KeptInBucket({ ...context, clusterId, replicas }, bucket);
      },
    },
    onMetadata: () => bucket?.link.onMetadata(),
    observe(registry) {
      for (const definition of Object.values(metrics)) registry.declare(definition);
      if (bucket) observeBucket(bucket, registry);
    },
  };
}

/** True if the active controller is another node that writes no terms and no heartbeats: its release is old, or it has no bucket. */
export function hasOldController({ node, image }: BrokerContext): boolean {
  const id = node?.quorum?.leaderId;
  if (id === undefined || id === node!.quorum!.node.self.id) return false;
  const { features, keyed } = image();
  // Controllers register only in a cluster that has this feature.
  if (!features.has(metadataVersion)) return true;
  return controllerIn(keyed, id)?.features.some(({ name }) => name === termFeature.name) === false;
}

function observeBucket({ link: { calls }, review, removed }: OpenBucket, registry: MetricRegistry): void {
  const labelled = (values: Iterable<readonly [string, number]>): MetricSample[] =>
    Array.from(values, ([labels, value]) => [labels.split(' '), value]);
  registry.observe(metrics.invalid, () => [[[], review.count]]);
  registry.observe(metrics.unknownPrefixes, () => [[[], removed.unknownPrefixes.length]]);
  registry.observe(metrics.requests, () => labelled(Object.entries(calls.requests)));
  registry.observe(metrics.errors, () => labelled(calls.errors));
  registry.observe(metrics.bytes, () => labelled(Object.entries(calls.bytes)));
}
