/**
 * Detects lost data by the cluster id. Pods get the first id that a broker reports as an annotation. A single broker that finds an empty
 * volume or data of another cluster then refuses to start, instead of starting without data. One of several brokers copies its data from
 * the others again. If none of them has data, all of them wait. recovery.ts has the ways out.
 *
 * The status keeps the id. A status goes with its resource, and backups leave it out. So the StatefulSets and the claims keep the id too.
 */
import type { KubeObject } from '../../runtime/kubernetes.ts';
import { type BrokerCluster, volumeClaims } from '../../runtime/resources.ts';
import {
  annotationOf,
  type BrokerFacts,
  brokerContainerOf,
  claimsOf,
  type ClusterFacts,
  type Failure,
  failureOf,
  isTerminating,
} from '../facts.ts';
import * as names from '../objects/names.ts';
import type { StatefulSet } from '../objects/objects.ts';
import { hasLabels } from '../ownership.ts';
import { consentToBeginAnew } from './consents.ts';
import type { Step } from './steps.ts';

export type Pods = Pick<ClusterFacts, 'statefulSets' | 'brokers' | 'claims'>;

/**
 * After `kubectl delete` and `kubectl apply`, Kubernetes may still delete the StatefulSets of the former cluster with their pods and
 * volumes. While it has not decided, that cluster is named as an owner.
 */
const isOfCluster = ({ metadata }: StatefulSet, cluster: BrokerCluster): boolean =>
  metadata.deletionTimestamp === undefined &&
  metadata.ownerReferences?.some(({ uid }) => uid !== cluster.metadata.uid) !== true;

const setsOfCluster = (cluster: BrokerCluster, { statefulSets }: Pods): readonly StatefulSet[] =>
  [...statefulSets.values()].filter((set) => isOfCluster(set, cluster));

/** Returns the brokers whose data belongs to this cluster. */
function brokersOfCluster(cluster: BrokerCluster, { statefulSets, brokers }: Pods): readonly BrokerFacts[] {
  return brokers.filter(({ id, pod }) => {
    const statefulSet = statefulSets.get(id);
    if (statefulSet === undefined || !isOfCluster(statefulSet, cluster) || isTerminating(pod)) return false;
    const controller = pod.metadata.ownerReferences?.find((owner) => owner.controller === true);
    return controller === undefined || controller.uid === statefulSet.metadata.uid;
  });
}

const firstId = (ids: readonly (string | undefined)[]): string | undefined =>
  ids.find((id) => id !== undefined && id !== '');

/** The id that a running broker has found on its volume. */
export const reportedIdOf = (cluster: BrokerCluster, facts: Pods): string | undefined =>
  firstId(brokersOfCluster(cluster, facts).map(({ identity }) => identity?.clusterId));

/** The id that the cluster has had so far, also if its loss is accepted. */
export const recordedIdOf = (cluster: BrokerCluster, facts: Pods): string | undefined =>
  cluster.status?.clusterId ??
  firstId(
    setsOfCluster(cluster, facts).map(
      ({ spec }) => spec.template.metadata.annotations[names.clusterIdAnnotation],
    ),
  );

/** The objects that remember the used values of annotations (consents.ts). The stores keep no annotations of claims without our labels. */
export const holdersOf = (cluster: BrokerCluster, facts: Pods): readonly KubeObject[] => [
  ...setsOfCluster(cluster, facts),
  ...[...facts.claims.values()].filter(
    (claim) => hasLabels(claim, cluster) && claim.metadata.deletionTimestamp === undefined,
  ),
];

export const isLossAccepted = (cluster: BrokerCluster, facts: Pods, clusterId: string): boolean =>
  consentToBeginAnew(cluster, holdersOf(cluster, facts), clusterId).isGiven;

/** Returns the id of the cluster. Undefined before the first start, and after an accepted loss until the next start. */
export function clusterIdOf(cluster: BrokerCluster, facts: Pods): string | undefined {
  const recorded = recordedIdOf(cluster, facts);
  return recorded === undefined || isLossAccepted(cluster, facts, recorded)
    ? reportedIdOf(cluster, facts)
    : recorded;
}

/** The id on the claims that a former BrokerCluster has left. Claims with an owner are deleted with it. */
export function idOfKeptClaims(
  cluster: BrokerCluster,
  facts: Pods & Pick<ClusterFacts, 'members'>,
): string | undefined {
  const kept = claimsOf(facts).filter(
    ({ metadata }) =>
      metadata.deletionTimestamp === undefined && (metadata.ownerReferences ?? []).length === 0,
  );
  const id = firstId(kept.map(({ metadata }) => metadata.annotations?.[names.clusterIdAnnotation]));
  return id === undefined || isLossAccepted(cluster, facts, id) ? undefined : id;
}

/** Writes the id on the claim of each broker that has data of the cluster. The stores keep no annotations of claims without our labels. */
export function claimIdSteps(cluster: BrokerCluster, facts: Pods): Step[] {
  const clusterId = clusterIdOf(cluster, facts);
  if (clusterId === undefined) return [];
  return brokersOfCluster(cluster, facts).flatMap(({ id, identity }): Step[] => {
    const object = facts.claims.get(id);
    if (identity?.clusterId !== clusterId || object === undefined || !hasLabels(object, cluster)) return [];
    const { deletionTimestamp, annotations } = object.metadata;
    return deletionTimestamp !== undefined || annotations?.[names.clusterIdAnnotation] === clusterId
      ? []
      : [{ do: 'mark', type: volumeClaims, object, annotations: { [names.clusterIdAnnotation]: clusterId } }];
  });
}

/** The start of the error message of a broker that found the wrong data (`broker/log/files/log-dir.ts`). */
const lossPattern = /^log directory \S+ (?:has no data of cluster|belongs to cluster) /;
/** The reason for which a broker waits if no broker has data (`broker/host/formation/formation-decision.ts`). */
const commonLossPattern = /no node of the list has data of cluster \S+/;

const isLoss = (failure: Failure | undefined): failure is Failure =>
  failure?.kind === 'crash' && failure.container === undefined && lossPattern.test(failure.message);

/** Returns what a broker says about lost data, or undefined if it has lost none. */
function lossMessage({ pod, identity }: BrokerFacts): string | undefined {
  const failure = failureOf(pod);
  return isLoss(failure) ? failure.message : commonLossPattern.exec(identity?.health ?? '')?.[0];
}

/** Returns true if a broker has last ended because its volume belongs to another cluster. It stays true while the container starts again. */
export const hasForeignVolume = (cluster: BrokerCluster, facts: Pods): boolean =>
  brokersOfCluster(cluster, facts).some(({ pod }) => {
    const { state, lastState } = brokerContainerOf(pod) ?? {};
    return /log directory \S+ belongs to cluster /.test(
      (state?.terminated ?? lastState?.terminated)?.message ?? '',
    );
  });

export interface Loss {
  readonly pod: string;
  readonly clusterId: string;
  /** The error message of the broker, or a description of the wrong cluster id. */
  readonly message: string;
}

export function lossOf(cluster: BrokerCluster, facts: Pods): Loss | undefined {
  const clusterId = clusterIdOf(cluster, facts);
  if (clusterId === undefined) return undefined;
  for (const broker of brokersOfCluster(cluster, facts)) {
    const lost = { pod: broker.pod.metadata.name, clusterId };
    const message = lossMessage(broker);
    if (message !== undefined) return { ...lost, message };
    const found = broker.identity?.clusterId ?? '';
    if (found !== '' && found !== clusterId) return { ...lost, message: `its cluster id is ${found}` };
  }
  return undefined;
}

/**
 * Returns true if a pod still lacks the annotation with the cluster id. This is normal after the first start. Without it, a
 * restarted container would not detect lost data.
 */
export const lacksClusterId = ({ pod, identity }: BrokerFacts, clusterId: string | undefined): boolean =>
  clusterId !== undefined &&
  identity?.clusterId === clusterId &&
  annotationOf(pod, names.clusterIdAnnotation) !== clusterId;
