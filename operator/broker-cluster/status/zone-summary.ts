/** Explains problems with the zones of brokers (zones.ts) for the conditions of a cluster. */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { stalled, type Summary, working } from '../../runtime/summary.ts';
import { annotationOf, type BrokerFacts, type ClusterFacts, failureOf } from '../facts.ts';
import { claimName, zoneAnnotation } from '../objects/names.ts';
import { clusterFor } from '../plan/pools.ts';
import { isUnbound } from '../plan/storage-plan.ts';
import { isAllowedZone, zoneOfNode, zonesOfVolume, zonesWithNodes } from '../plan/zones.ts';

/** Returns why a pod gets no node, if the reason is its zone. */
function summaryOfPod(
  whole: BrokerCluster,
  { id, pod }: BrokerFacts,
  facts: ClusterFacts,
): Summary | undefined {
  if (failureOf(pod)?.kind !== 'unschedulable') return undefined;
  const cluster = clusterFor(whole, facts.members.find((member) => member.id === id)?.pool);
  const { name } = pod.metadata;
  const zone = annotationOf(pod, zoneAnnotation);
  const ofVolume = zonesOfVolume(id, facts);
  if (ofVolume.length > 0 && !ofVolume.some((each) => each === zone || isAllowedZone(cluster, each)))
    return stalled(
      'Unschedulable',
      `The volume of claim ${claimName(name)} is in zone ${ofVolume.join(' or ')}, which spec.zones or spec.template excludes. Allow this zone. ` +
        'To get volumes in the zones of their brokers, use a storage class with volumeBindingMode: WaitForFirstConsumer.',
    );
  const claim = facts.claims.get(id);
  const isNew = claim !== undefined && isUnbound(claim) && cluster.spec.zones?.includes(zone) === true;
  if (!isNew || facts.nodes.size === 0 || zonesWithNodes(cluster, facts).includes(zone)) return undefined;
  return working(
    'Unschedulable',
    `Pod ${name} waits for a node in zone ${zone}. If no autoscaler adds one, add it yourself, or remove the zone from spec.zones.`,
  );
}

export const zoneSummary = (cluster: BrokerCluster, facts: ClusterFacts): Summary | undefined =>
  facts.brokers.flatMap((broker) => summaryOfPod(cluster, broker, facts) ?? [])[0];

/** Names a broker whose rack is not the zone of its node. Empty if there is none. */
export function wrongRackWords({ brokers, nodes }: ClusterFacts): string {
  for (const { id, pod } of brokers) {
    const rack = annotationOf(pod, zoneAnnotation);
    const zone = zoneOfNode(nodes.get(pod.spec?.nodeName ?? ''));
    if (rack !== '' && zone !== undefined && zone !== rack)
      return ` Broker ${id} has the rack ${rack}, but runs in zone ${zone}; its next restart corrects the rack.`;
  }
  return '';
}
