/**
 * Decides how many brokers join or leave a group. A group is a BrokerPool, or the brokers outside of pools.
 *
 * - Missing brokers get the lowest free ids. Before that, brokers return whose volumes were kept.
 * - While no broker serves, all of those return, even too many: the others may need their votes and their replicas.
 * - If there are too many brokers, some of them leave (leaving-choice.ts).
 * - With `spec.storage.migrate`, brokers with a wrong volume are replaced one after the other. As long as there are any, the group has one
 *   broker more than its `replicas`.
 */
import type { KubeObject } from '../../runtime/kubernetes.ts';
import type { BrokerCluster, BrokerPool } from '../../runtime/resources.ts';
import { type ClusterFacts, serves } from '../facts.ts';
import { mustMigrate } from './storage-plan.ts';

export interface BrokerGroup {
  /** Undefined for the brokers outside of pools. */
  readonly pool: BrokerPool | undefined;
  readonly replicas: number;
  /** The cluster with the spec of this group. */
  readonly cluster: BrokerCluster;
  /** Ids of the brokers that exist. */
  readonly present: readonly number[];
  /** Ids of missing brokers whose volumes have data, in ascending order. */
  readonly returning: readonly number[];
}

export interface SizedGroup extends BrokerGroup {
  /** Ids of the brokers that exist or return. */
  readonly ids: readonly number[];
  /** Ids of the brokers whose volumes must be replaced. */
  readonly migrating: readonly number[];
  /** Number of new brokers. */
  readonly missing: number;
  /** Number of brokers that leave. */
  readonly surplus: number;
}

/** A claim with an owner is deleted with that StatefulSet. */
const isKept = ({ metadata }: KubeObject): boolean =>
  metadata.deletionTimestamp === undefined && metadata.ownerReferences === undefined;

export function sizedGroup(
  group: BrokerGroup,
  { claims, brokers }: Pick<ClusterFacts, 'claims' | 'brokers'>,
): SizedGroup {
  const { replicas, present, returning, cluster } = group;
  const mustMove = (id: number): boolean => {
    const claim = claims.get(id);
    return claim !== undefined && mustMigrate(claim, cluster.spec.storage);
  };
  const migrating = replicas === 0 ? [] : present.filter(mustMove);
  const wanted = replicas + (migrating.length > 0 ? 1 : 0);
  const needsAll = cluster.spec.replicas > 0 && !brokers.some(serves);
  const ids = [
    ...present,
    ...returning.filter((id, at) => present.length + at < wanted || (needsAll && isKept(claims.get(id)!))),
  ];
  const missing = Math.max(0, wanted - ids.length);
  // A cluster that is off keeps its brokers.
  const surplus = cluster.spec.replicas === 0 ? 0 : ids.length + missing - replicas;
  return { ...group, ids, migrating, missing, surplus };
}
