/**
 * Decides the zone of each broker. The zone is its rack, so that replicas are spread too, and its pod must run there. The first of these
 * rules that applies decides:
 *
 * 1. The zone of the node on which its pod is. The rack must name the zone in which the broker really runs.
 * 2. A zone of its volume. A storage class with `volumeBindingMode: Immediate` creates volumes without regard to the pod.
 * 3. The zone that was chosen before. A broker without a volume loses it if the zone is no longer possible.
 * 4. The possible zone with the fewest brokers that stay. A zone in which its pool has none comes first, since other pools may leave later.
 *    Among equal zones, it takes that of a leaving broker. `spec.zones` also counts zones without nodes, since an autoscaler may add them.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { ClusterFacts, Member } from '../facts.ts';
import { zoneAnnotation, zoneLabel } from '../objects/names.ts';
import { isMet, matchesTerms, requiredTermsOf, requirementsOf } from '../objects/node-affinity.ts';
import type { Node, PodSpec } from '../objects/objects.ts';
import { isCordoned, whenHealthy } from '../removal/cordons.ts';
import { clusterFor } from './pools.ts';
import { isUnbound } from './storage-plan.ts';

export type ZoneFacts = Pick<
  ClusterFacts,
  'statefulSets' | 'brokers' | 'claims' | 'volumes' | 'nodes' | 'overview'
>;

export const zoneOfNode = (node: Node | undefined): string | undefined => node?.metadata.labels?.[zoneLabel];

const zonesOfNodes = ({ nodes }: ZoneFacts, fits: (node: Node) => boolean): readonly string[] =>
  [...new Set([...nodes.values()].filter(fits).flatMap((node) => zoneOfNode(node) ?? []))].toSorted();

const templateOf = ({ spec }: BrokerCluster): Partial<PodSpec> => spec.template?.spec ?? {};

/** Returns true if the brokers of the cluster may run on the node. */
function isUsable(cluster: BrokerCluster, node: Node): boolean {
  const { metadata, spec } = node;
  const { nodeSelector, tolerations } = templateOf(cluster);
  const isTainted = spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule') === true;
  return (
    !isCordoned(node) &&
    (!isTainted || (tolerations?.length ?? 0) > 0) &&
    Object.entries(nodeSelector ?? {}).every(([name, value]) => metadata.labels?.[name] === value) &&
    matchesTerms(node, requiredTermsOf(cluster.spec.template?.spec))
  );
}

/** Returns the zones that have a node for the brokers of the cluster. */
export const zonesWithNodes = (cluster: BrokerCluster, facts: ZoneFacts): readonly string[] =>
  zonesOfNodes(facts, (node) => isUsable(cluster, node));

/** Returns true if neither `spec.zones` nor the template excludes the zone. */
export function isAllowedZone(cluster: BrokerCluster, zone: string): boolean {
  const { zones = [], template } = cluster.spec;
  const terms = requiredTermsOf(template?.spec).map(requirementsOf);
  return (
    (zones.length === 0 || zones.includes(zone)) &&
    (templateOf(cluster).nodeSelector?.[zoneLabel] ?? zone) === zone &&
    (terms.length === 0 ||
      terms.some((term) => term.every((each) => each.key !== zoneLabel || isMet(each, zone))))
  );
}

/** Returns the zones for a broker without a volume, first those that have a node. */
function possibleZones(cluster: BrokerCluster, facts: ZoneFacts): readonly string[] {
  const all = new Set([...zonesWithNodes(cluster, facts), ...(cluster.spec.zones ?? []).toSorted()]);
  return [...all].filter((zone) => isAllowedZone(cluster, zone));
}

/** Voters and replicas in so many zones survive the loss of one. */
export const safeZoneCount = 3;

/** Returns the zones without a broker in which one could run that now shares its zone. Empty if the brokers are in enough zones. */
export function betterZones(
  whole: BrokerCluster,
  members: readonly Member[],
  facts: ZoneFacts,
): readonly string[] {
  const used = members.flatMap(({ zone }) => zone ?? []);
  if (new Set(used).size >= safeZoneCount) return [];
  const crowded = members.filter(({ zone }) => used.filter((each) => each === zone).length > 1);
  const found = [...new Set(crowded.map(({ pool }) => pool))].flatMap((pool) => {
    const cluster = clusterFor(whole, pool);
    const withNodes = zonesOfNodes(facts, (node) => isUsable(cluster, whenHealthy(node)));
    return withNodes.filter((zone) => !used.includes(zone) && isAllowedZone(cluster, zone));
  });
  return [...new Set(found)];
}

/** Returns the zones that can use the volume of a broker. Empty if it has no such limit, or if they are unknown. */
export function zonesOfVolume(id: number, facts: ZoneFacts): readonly string[] {
  const volume = facts.volumes.get(facts.claims.get(id)?.spec.volumeName ?? '');
  const terms = volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  if (terms.length === 0) return [];
  // A zone may have no node now. The CSI drivers of clouds name it with keys of their own, such as topology.gke.io/zone.
  const named = terms
    .flatMap(requirementsOf)
    .flatMap(({ key, operator, values = [] }) => (key.endsWith('/zone') && operator === 'In' ? values : []))
    .filter((zone) => zone !== '');
  return [...new Set([...zonesOfNodes(facts, (node) => matchesTerms(node, terms)), ...named])];
}

/** Returns the zones among which a broker gets one. Empty if the scheduler must decide. */
function choicesOf(cluster: BrokerCluster, id: number, facts: ZoneFacts): readonly string[] {
  const { statefulSets, brokers, claims, nodes, overview } = facts;
  const pod = brokers.find((broker) => broker.id === id)?.pod;
  const running = zoneOfNode(nodes.get(pod?.spec?.nodeName ?? ''));
  if (running !== undefined) return [running];
  // The StatefulSet is missing for a moment when its volume template changes.
  const chosen = [statefulSets.get(id)?.spec.template, pod]
    .flatMap((object) => object?.metadata.annotations?.[zoneAnnotation] ?? [])
    .slice(0, 1);
  const keepsChosen = (zones: readonly string[]): boolean => chosen.some((zone) => zones.includes(zone));
  const claim = claims.get(id);
  if (claim !== undefined && !isUnbound(claim)) {
    const ofVolume = zonesOfVolume(id, facts);
    const allowed = ofVolume.filter((zone) => isAllowedZone(cluster, zone));
    return keepsChosen(ofVolume) || allowed.length === 0 ? chosen : allowed;
  }
  // A broker that has lost its volume with the last node of its zone waits for a new node there.
  const hasRun = overview?.brokers.some((broker) => broker.id === id) === true;
  if (hasRun && chosen.some((zone) => isAllowedZone(cluster, zone))) return chosen;
  const possible = possibleZones(cluster, facts);
  return keepsChosen(possible) || possible.length === 0 ? chosen : possible;
}

/** Returns the zones by the ids of the brokers. It is empty if neither the nodes nor the spec have zones. */
export function zonesOf(
  cluster: BrokerCluster,
  members: readonly Pick<Member, 'id' | 'pool' | 'isLeaving'>[],
  facts: ZoneFacts,
): ReadonlyMap<number, string> {
  const zones = new Map<number, string>();
  const countOf = (among: typeof members, zone: string): number =>
    among.filter(({ id }) => zones.get(id) === zone).length;
  const staying = members.filter(({ isLeaving }) => !isLeaving);
  const all = members.map(({ id, pool }) => ({
    id,
    pool,
    choices: choicesOf(clusterFor(cluster, pool), id, facts),
  }));
  // Brokers with few choices come first, so that the others can even out the zones.
  for (const { id, pool, choices } of all.toSorted(
    (left, right) => left.choices.length - right.choices.length,
  )) {
    const ofPool = staying.filter((member) => member.pool === pool);
    const [zone] = choices.toSorted(
      (left, right) =>
        Math.sign(countOf(ofPool, left)) - Math.sign(countOf(ofPool, right)) ||
        countOf(staying, left) - countOf(staying, right) ||
        countOf(members, right) - countOf(members, left),
    );
    if (zone !== undefined) zones.set(id, zone);
  }
  return zones;
}
