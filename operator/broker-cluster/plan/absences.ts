/**
 * Tells the cluster what Kubernetes knows about a broker that is away. This decides when other brokers replace its replicas.
 *
 * - `volume-lost`: its volume was on a node that no longer exists.
 * - `restarting`: its node works, but its pod fails to start.
 * - `gone`, the default: anything else, such as a node without power.
 */
import type { BrokerOverview } from '../../../common/admin-api/cluster-overview.ts';
import { type ClusterFacts, failureOf } from '../facts.ts';
import { lostVolumes } from './lost-volumes.ts';
import type { PersistentVolumeClaim } from '../objects/objects.ts';
import type { Step } from './steps.ts';
import { isUnbound } from './storage-plan.ts';

function reasonOf({ id, state, absence }: BrokerOverview, facts: ClusterFacts): BrokerOverview['absence'] {
  // A running broker gets the default again. A report may have arrived after its return.
  if (state !== 'fenced') return 'gone';
  if (absence === 'volume-lost' || absence === 'expired') return absence;
  if (lostVolumes(facts).some((lost) => lost.id === id)) return 'volume-lost';
  const pod = facts.brokers.find((broker) => broker.id === id)?.pod;
  const failure = pod && failureOf(pod);
  return failure === undefined || failure.kind === 'unschedulable' ? absence : 'restarting';
}

export const absenceSteps = (facts: ClusterFacts): Step[] =>
  (facts.overview?.brokers ?? []).flatMap((broker): Step[] => {
    const reason = reasonOf(broker, facts);
    // Older brokers do not tell the present reason.
    if (reason === undefined || broker.absence === undefined || reason === broker.absence) return [];
    return [{ do: 'report-absence', id: broker.id, reason }];
  });

const isNewAndEmpty = (claim: PersistentVolumeClaim | undefined): boolean =>
  claim !== undefined && isUnbound(claim) && !('dataSource' in claim.spec);

/** An Event for each broker that had replicas, and whose claim is new. */
export const emptyVolumeSteps = ({ overview, claims }: ClusterFacts): Step[] =>
  (overview?.brokers ?? [])
    .filter(({ id, state, replicas }) => state === 'fenced' && replicas > 0 && isNewAndEmpty(claims.get(id)))
    .map(({ id }) => ({ do: 'tell-empty-volume', id, why: 'its volume claim is new' }));
