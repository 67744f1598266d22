/** Converts a KafkaNodePool. A pool of controllers has no counterpart, because the brokers of Caudal are the controllers too. */
import { brokerPoolKind } from '../../../operator/api/v1alpha1/kinds.ts';
import { brokerIdOf, claimName, podName } from '../../../operator/broker-cluster/objects/names.ts';
import type { SourceResource } from '../manifests.ts';
import type { ConversionResult } from '../result.ts';
import { type SourceField, UnconvertibleError, type Values } from '../source-field.ts';
import { clusterNameOf, convertMetadata, labelsIn, requiredClusterName } from './metadata.ts';
import { convertPodTemplate, convertResources } from './pod-template.ts';
import { convertStorage } from './storage.ts';

export function hasBrokers({ source }: ConversionResult): boolean {
  const roles = source.root.at('spec', 'roles');
  if (roles.items().length === 0) throw new UnconvertibleError(roles, 'is required');
  return roles
    .items()
    .map((role) => role.choice(['broker', 'controller']))
    .includes('broker');
}

export function requiredReplicas(spec: SourceField): number {
  const replicas = spec.at('replicas').number();
  if (replicas === undefined) throw new UnconvertibleError(spec.at('replicas'), 'is required');
  return replicas;
}

/**
 * Strimzi names a pod CLUSTER-POOL-ID, and Caudal names it CLUSTER-ID-0. Both put `data-` before that for the volume claim. So a new broker
 * could take the volume of a pool with a name such as `1`. Throws UnconvertibleError about the name of `subject` in that case.
 */
export function requireDistinctNames(subject: SourceResource, cluster: string, pool: SourceResource): void {
  const podPrefix = `${String(clusterNameOf(pool))}-${pool.name}`;
  if (brokerIdOf(cluster, podPrefix) === undefined) return;
  const pod = podName(podPrefix);
  throw new UnconvertibleError(
    subject.root.at('metadata', 'name'),
    `Caudal could take the pod ${pod} and the volume claim ${claimName(pod)} of Strimzi's pool ${pool.name} for its own. In a copy of the input, rename the Kafka ${cluster} and that pool, and change the labels strimzi.io/cluster to match. It is not safe to rename only the pool`,
  );
}

/** `cluster` is undefined if the input lacks the Kafka of the pool. */
export function convertPool(
  result: ConversionResult,
  cluster: { readonly labels: Values } | undefined,
): { readonly deleteClaims: readonly SourceField[] } {
  const { source } = result;
  if (!hasBrokers(result)) {
    result.drop(source.root, 'the brokers of Caudal are the controllers too');
    return { deleteClaims: [] };
  }
  const metadata = convertMetadata(result);
  const spec = source.root.at('spec');
  const { volume, deleteClaims } = convertStorage(result, spec.at('storage'));
  for (const field of deleteClaims) {
    if (cluster === undefined) result.drop(field, 'storage.deletionPolicy of the BrokerCluster decides');
    else field.flag();
  }
  const labels = { ...cluster?.labels, ...labelsIn(metadata) };
  result.finish(brokerPoolKind, metadata, {
    clusterRef: { name: requiredClusterName(source) },
    replicas: requiredReplicas(spec),
    storage: volume,
    resources: convertResources(spec.at('resources')),
    template: convertPodTemplate(result, spec.at('template'), labels),
  });
  return { deleteClaims };
}
