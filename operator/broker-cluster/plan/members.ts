/**
 * Decides which brokers a cluster has. Each broker keeps its id and its volume until it is removed. The ids are unique in the cluster, also
 * with pools.
 *
 * If no broker is wanted, the cluster is off, and nobody leaves.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type BrokerGroup, type ChosenMember, membersOfGroup } from './broker-group.ts';
import { type ClusterFacts, hasAnnotation, isTerminating, lastingCount, type Member } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { StatefulSet } from '../objects/objects.ts';
import { clusterFor, deletedPool, replicasOutside } from './pools.ts';
import { type ZoneFacts, zonesOf } from './zones.ts';

type MemberFacts = ZoneFacts & Pick<ClusterFacts, 'pools'>;

const isDeleted = ({ metadata }: StatefulSet): boolean => metadata.deletionTimestamp !== undefined;
const ascending = (left: number, right: number): number => left - right;

/** `cluster` has the number of all brokers. */
export function membersOf(cluster: BrokerCluster, facts: MemberFacts): readonly Member[] {
  const { metadata } = cluster;
  const chosen = chosenMembers(cluster, facts);
  // A single broker may run in any zone, so that it can follow a volume that several zones can use. While it is replaced, it counts as
  // one, so that it does not restart for a zone.
  const zones = lastingCount(chosen) < 2 ? undefined : zonesOf(cluster, chosen, facts);
  const isFromFirstRelease =
    facts.statefulSets.get(1)?.metadata.name === metadata.name ||
    facts.claims.get(1)?.metadata.name === names.claimName(names.podName(metadata.name));
  return chosen.map((member) => ({
    ...member,
    name: names.statefulSetName(metadata.name, member.id, isFromFirstRelease),
    zone: zones?.get(member.id),
  }));
}

function chosenMembers(cluster: BrokerCluster, facts: MemberFacts): readonly ChosenMember[] {
  const { claims, overview } = facts;
  const present = presentBrokers(facts);
  const returning = new Map(
    [...claims]
      .filter(([id, claim]) => !present.has(id) && !hasAnnotation(claim, names.drainedAnnotation))
      .map(([id, claim]) => [id, names.poolOf(claim)]),
  );
  // The cluster still has to forget a drained broker. Until then, a new one with its id would be drained too.
  const drained = overview?.brokers.filter(({ draining }) => draining).map(({ id }) => id) ?? [];
  const taken = new Set([...present.keys(), ...returning.keys(), ...(cluster.spec.remove ?? []), ...drained]);
  const chosen: ChosenMember[] = [];
  for (const group of groupsOf(cluster, { present, returning }, facts)) {
    const members = membersOfGroup(group, facts, taken);
    for (const { id } of members) taken.add(id);
    chosen.push(...members);
  }
  return chosen.toSorted((left, right) => left.id - right.id);
}

/** Names of pools by the ids of their brokers. Brokers outside of pools have undefined. */
type PoolNames = ReadonlyMap<number, string | undefined>;

/** Returns the brokers that exist. A pod without its StatefulSet waits for a new one. */
function presentBrokers({ statefulSets, brokers }: MemberFacts): PoolNames {
  const pods = brokers.filter(({ pod }) => !isTerminating(pod));
  const sets = [...statefulSets].filter(([, set]) => !isDeleted(set));
  return new Map([
    ...pods.map(({ id, pod }) => [id, names.poolOf(pod)] as const),
    ...sets.map(([id, set]) => [id, names.poolOf(set)] as const),
  ]);
}

function groupsOf(
  cluster: BrokerCluster,
  { present, returning }: { readonly present: PoolNames; readonly returning: PoolNames },
  { pools }: MemberFacts,
): readonly BrokerGroup[] {
  const known = new Set([undefined, ...pools.map(({ metadata }) => metadata.name)]);
  const deleted = [...new Set(present.values())].flatMap((name) =>
    name === undefined || known.has(name) ? [] : [deletedPool(cluster, name)],
  );
  return [undefined, ...pools, ...deleted].map((pool) => {
    const idsIn = (all: PoolNames): readonly number[] =>
      [...all].filter(([, name]) => name === pool?.metadata.name).map(([id]) => id);
    return {
      pool,
      replicas: pool?.spec.replicas ?? replicasOutside(cluster, pools),
      cluster: clusterFor(cluster, pool),
      present: idsIn(present),
      returning: idsIn(returning).toSorted(ascending),
    };
  });
}
