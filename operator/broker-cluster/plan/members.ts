/**
 * Decides which brokers a cluster has. Each broker keeps its id and its volume until it is removed. The ids are unique in the cluster, also
 * with pools.
 *
 * If no broker is wanted, the cluster is off, and nobody leaves.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { leavingIds } from '../removal/leaving-choice.ts';
import { type BrokerGroup, sizedGroup } from './broker-group.ts';
import { lostNodeOf } from './lost-volumes.ts';
import { isUnwanted } from './storage-plan.ts';
import { type ClusterFacts, hasAnnotation, isTerminating, lastingCount, type Member } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { StatefulSet } from '../objects/objects.ts';
import { clusterFor, deletedPool, replicasOutside } from './pools.ts';
import { isAllowedZone, type ZoneFacts, zonesOf, zonesOfVolume } from './zones.ts';

type ChosenMember = Pick<Member, 'id' | 'isLeaving' | 'isReplaced' | 'pool'>;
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
  const groups = groupsOf(cluster, { present, returning }, facts).map((group) => sizedGroup(group, facts));
  const known = groups.flatMap(({ ids, pool }) => ids.map((id) => ({ id, pool, isLeaving: false })));
  const leaving = leavingIds(groups, zonesOf(cluster, known, facts), facts);
  const chosen = groups.flatMap(({ ids, pool, migrating }): ChosenMember[] => {
    const replaced = migrating.length === 0 ? undefined : leaving.findLast((id) => ids.includes(id));
    return ids.map((id) => ({ id, pool, isLeaving: leaving.includes(id), isReplaced: id === replaced }));
  });
  for (const { pool, missing } of groups)
    for (let count = 0; count < missing; count++) {
      const member = { id: 1, pool, isLeaving: false, isReplaced: false };
      while (taken.has(member.id) || !hasFittingClaim(cluster, member, chosen, facts)) member.id++;
      taken.add(member.id);
      chosen.push(member);
    }
  return chosen.toSorted((left, right) => left.id - right.id);
}

/**
 * Returns false if a new broker would get the volume of a removed one, and a new volume would be better. That
 * of another pool may be on other machines.
 */
function hasFittingClaim(
  whole: BrokerCluster,
  member: ChosenMember,
  others: readonly ChosenMember[],
  facts: MemberFacts,
): boolean {
  const { id, pool } = member;
  const claim = facts.claims.get(id);
  if (claim === undefined) return true;
  const cluster = clusterFor(whole, pool);
  if (names.poolOf(claim) !== pool?.metadata.name || isUnwanted(claim, cluster.spec.storage)) return false;
  if (lostNodeOf(id, facts) !== undefined) return false;
  const ofVolume = zonesOfVolume(id, facts);
  // No broker has the id 0, so it gets the zone of a broker without a volume.
  const zones = zonesOf(whole, [...others, { ...member, id: 0 }], facts);
  const countOf = (zone: string | undefined): number =>
    others.filter((other) => !other.isLeaving && zones.get(other.id) === zone).length;
  if (ofVolume.length === 0) {
    // The scheduler would choose the zone. That is not enough for the successor of a zone's last broker.
    const best = zones.get(0);
    return best === undefined || countOf(best) > 0 || others.every((other) => zones.get(other.id) !== best);
  }
  return ofVolume.some(
    (zone) => isAllowedZone(cluster, zone) && countOf(zone) <= countOf(zones.get(0) ?? zone),
  );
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
