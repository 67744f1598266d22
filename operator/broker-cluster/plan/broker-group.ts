/**
 * Decides which brokers a group has. A group is a BrokerPool, or the brokers outside of pools.
 *
 * - Missing brokers get the lowest free ids. Before that, brokers return whose volumes were kept.
 * - While no broker serves, all of those return, even too many: the others may need their votes and their replicas.
 * - If there are too many brokers, some of them leave: those that already do, then those in `spec.remove`, then the highest ids.
 * - With `spec.storage.migrate`, brokers with a wrong volume are replaced one after the other. As long as there are any, the group has one
 *   broker more than its `replicas`.
 */
import type { KubeObject } from '../../runtime/kubernetes.ts';
import type { BrokerCluster, BrokerPool } from '../../runtime/resources.ts';
import { type ClusterFacts, hasAnnotation, type Member, serves } from '../facts.ts';
import * as names from '../objects/names.ts';
import { isUnwanted, mustMigrate } from './storage-plan.ts';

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

type GroupFacts = Pick<ClusterFacts, 'statefulSets' | 'claims' | 'brokers'>;
export type ChosenMember = Pick<Member, 'id' | 'isLeaving' | 'isReplaced' | 'pool'>;

/** `taken`: ids that no new broker may get. */
export function membersOfGroup(
  group: BrokerGroup,
  facts: GroupFacts,
  taken: ReadonlySet<number>,
): readonly ChosenMember[] {
  const { pool, replicas, present, cluster } = group;
  const mustMove = (id: number): boolean => {
    const claim = facts.claims.get(id);
    return claim !== undefined && mustMigrate(claim, cluster.spec.storage);
  };
  const migrating = new Set(replicas === 0 ? [] : present.filter(mustMove));
  const extra = migrating.size > 0 ? 1 : 0;
  const ids = [...present, ...newIds(group, { count: replicas + extra - present.length, taken }, facts)];
  // A cluster that is off keeps its brokers.
  const surplus = cluster.spec.replicas === 0 ? 0 : Math.max(0, ids.length - replicas);
  const isLeaving = (id: number): boolean =>
    hasAnnotation(facts.statefulSets.get(id), names.leavingAnnotation);
  const rank = (id: number): number =>
    [isLeaving(id), cluster.spec.remove?.includes(id), migrating.has(id), true].indexOf(true);
  const leaving = ids.toSorted((left, right) => rank(left) - rank(right) || right - left).slice(0, surplus);
  const replaced = extra === 0 ? undefined : leaving.at(-1);
  return ids.map((id) => ({ id, pool, isLeaving: leaving.includes(id), isReplaced: id === replaced }));
}

/** A claim with an owner is deleted with that StatefulSet. */
const isKept = ({ metadata }: KubeObject): boolean =>
  metadata.deletionTimestamp === undefined && metadata.ownerReferences === undefined;

function newIds(
  { pool, cluster, returning }: BrokerGroup,
  { count, taken }: { readonly count: number; readonly taken: ReadonlySet<number> },
  { claims, brokers }: GroupFacts,
): readonly number[] {
  const needsAll = cluster.spec.replicas > 0 && !brokers.some(serves);
  const ids = returning.filter((id, at) => at < count || (needsAll && isKept(claims.get(id)!)));
  /** The volume of a removed broker is used again if it is as in the spec. That of another pool may be on other machines. */
  const isFree = (id: number): boolean => {
    const claim = claims.get(id);
    if (taken.has(id)) return false;
    return (
      claim === undefined ||
      (names.poolOf(claim) === pool?.metadata.name && !isUnwanted(claim, cluster.spec.storage))
    );
  };
  for (let id = 1; ids.length < count; id++) if (isFree(id)) ids.push(id);
  return ids;
}
