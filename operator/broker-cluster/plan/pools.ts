/**
 * Resolves the specs of brokers in pools. The controller otherwise works with one BrokerCluster, whose `spec.replicas` is the number of
 * all brokers. Only code that builds or compares the objects of a single broker needs the spec of its pool.
 */
import type { TemplateSpec } from '../../api/v1alpha1/broker-spec.ts';
import type { ObjectKey } from '../../runtime/kubernetes.ts';
import { type BrokerCluster, type BrokerPool, brokerPools } from '../../runtime/resources.ts';
import type { Stores } from '../../runtime/store.ts';
import { mergeOver } from '../objects/merge.ts';

/** Returns the pools of a cluster, sorted by name. The brokers of a pool that is being deleted leave at once. */
export const poolsOf = (stores: Stores, { namespace, name }: ObjectKey): readonly BrokerPool[] =>
  stores
    .of<BrokerPool>(brokerPools)
    .list(namespace)
    .filter(({ metadata, spec }) => spec.clusterRef.name === name && metadata.deletionTimestamp === undefined)
    .toSorted((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1));

const replicasIn = (pools: readonly BrokerPool[]): number =>
  pools.reduce((sum, { spec }) => sum + spec.replicas, 0);

/** Returns the cluster with the number of all brokers, also those in pools. */
export const withAllBrokers = (cluster: BrokerCluster, pools: readonly BrokerPool[]): BrokerCluster =>
  pools.length === 0
    ? cluster
    : { ...cluster, spec: { ...cluster.spec, replicas: cluster.spec.replicas + replicasIn(pools) } };

/** Returns the number of brokers outside of pools. `cluster` has the number of all brokers. */
export const replicasOutside = ({ spec }: BrokerCluster, pools: readonly BrokerPool[]): number =>
  spec.replicas - replicasIn(pools);

const mergedTemplate = (base: TemplateSpec = {}, over: TemplateSpec = {}): TemplateSpec => ({
  metadata: {
    labels: { ...base.metadata?.labels, ...over.metadata?.labels },
    annotations: { ...base.metadata?.annotations, ...over.metadata?.annotations },
  },
  spec: mergeOver(base.spec ?? {}, over.spec),
});

/** Returns the cluster with the spec for the brokers of this pool. */
export function clusterFor(cluster: BrokerCluster, pool: BrokerPool | undefined): BrokerCluster {
  if (pool === undefined) return cluster;
  const { storage, zones, resources, template } = pool.spec;
  return {
    ...cluster,
    spec: {
      ...cluster.spec,
      storage: { ...cluster.spec.storage, ...storage },
      ...(zones === undefined ? {} : { zones }),
      ...(resources === undefined ? {} : { resources }),
      ...(template === undefined ? {} : { template: mergedTemplate(cluster.spec.template, template) }),
    },
  };
}

/**
 * The pool of brokers whose BrokerPool was deleted. They leave, so it has no replicas. If they cannot leave, they get the spec of the
 * cluster.
 */
export const deletedPool = (
  { metadata: { namespace = '', name } }: BrokerCluster,
  pool: string,
): BrokerPool => ({
  apiVersion: '',
  kind: 'BrokerPool',
  metadata: { namespace, name: pool },
  spec: { clusterRef: { name }, replicas: 0 },
});
