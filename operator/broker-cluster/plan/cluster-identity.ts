/**
 * Detects lost data by the cluster id. The status keeps the first id that a broker reports, and pods get it as an annotation. A single
 * broker that finds an empty volume or data of another cluster then refuses to start, instead of starting without data. One of several
 * brokers copies its data from the others again. If none of them has data, all of them wait.
 *
 * The user accepts the loss with an annotation on the BrokerCluster that contains the lost id. After that, the cluster id on the
 * volume is used.
 */
import { beginAnewAnnotation } from '../../api/v1alpha1/group.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import {
  annotationOf,
  type BrokerFacts,
  type ClusterFacts,
  type Failure,
  failureOf,
  isTerminating,
} from '../facts.ts';
import * as names from '../objects/names.ts';

type Pods = Pick<ClusterFacts, 'statefulSets' | 'brokers'>;

/**
 * Returns the brokers whose data belongs to this cluster. After `kubectl delete` and `kubectl apply`, Kubernetes may still delete the
 * StatefulSets of the former cluster with their pods and volumes. While it has not decided, that cluster is named as an owner.
 */
function brokersOfCluster(
  { metadata }: BrokerCluster,
  { statefulSets, brokers }: Pods,
): readonly BrokerFacts[] {
  return brokers.filter(({ id, pod }) => {
    const statefulSet = statefulSets.get(id);
    if (statefulSet === undefined || statefulSet.metadata.deletionTimestamp !== undefined) return false;
    if (statefulSet.metadata.ownerReferences?.some(({ uid }) => uid !== metadata.uid) === true) return false;
    if (isTerminating(pod)) return false;
    const controller = pod.metadata.ownerReferences?.find((owner) => owner.controller === true);
    return controller === undefined || controller.uid === statefulSet.metadata.uid;
  });
}

/** Returns the expected cluster id. Undefined before the first start, and after an accepted loss until the next start. */
export function clusterIdOf(cluster: BrokerCluster, facts: Pods): string | undefined {
  const { metadata, status } = cluster;
  const known = status?.clusterId;
  if (known !== undefined && metadata.annotations?.[beginAnewAnnotation] !== known) return known;
  return brokersOfCluster(cluster, facts)
    .map(({ identity }) => identity?.clusterId ?? '')
    .find((id) => id !== '');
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
