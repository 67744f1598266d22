/**
 * Decides whether an object with a name or labels of a cluster belongs to it. Server-side apply would take over any object with the
 * same name, and the operator might even delete and recreate a foreign StatefulSet. So foreign objects are neither applied, counted
 * nor deleted.
 *
 * An object belongs to the cluster that owns it. An object without an owner is adopted if its labels show that the operator created
 * it for a cluster with this name. Such objects remain after `--cascade=orphan`, or from a former cluster with the same name.
 * Adoption is limited to names that the cluster needs. Labels alone never lead to a deletion, since they may come from a copied
 * manifest.
 */
import { clusterLabel } from '../api/v1alpha1/group.ts';
import type { KubeObject } from '../runtime/kubernetes.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import { brokerIdOf, brokerIdOfPod, componentLabel, consoleComponent } from './objects/names.ts';
import type { Pod } from './objects/objects.ts';

export const isOwned = ({ metadata }: KubeObject, cluster: BrokerCluster): boolean =>
  metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;

export const hasLabels = ({ metadata: { labels } }: KubeObject, cluster: BrokerCluster): boolean =>
  labels?.[clusterLabel] === cluster.metadata.name &&
  labels['app.kubernetes.io/managed-by'] === 'caudal-operator';

export const isOfConsole = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[componentLabel] === consoleComponent;

/** Returns true if the object must not be changed, even if the cluster needs its name. */
export function isForeign(object: KubeObject, cluster: BrokerCluster): boolean {
  if (isOwned(object, cluster)) return false;
  const controller = object.metadata.ownerReferences?.find((owner) => owner.controller === true);
  const strange = controller !== undefined && controller.kind !== cluster.kind;
  return strange || !hasLabels(object, cluster);
}

/**
 * Returns the id of the broker in a pod that a StatefulSet of the cluster created, or undefined for other pods. Includes orphaned pods
 * that the next StatefulSet will adopt.
 */
export function brokerIdIn(pod: Pod, cluster: BrokerCluster): number | undefined {
  const { name: clusterName } = cluster.metadata;
  const { name, labels, ownerReferences } = pod.metadata;
  const id = brokerIdOfPod(clusterName, name);
  const controller = ownerReferences?.find((owner) => owner.controller === true);
  const isOurs =
    controller === undefined ||
    (controller.kind === 'StatefulSet' && brokerIdOf(clusterName, controller.name) === id);
  const component = labels?.[componentLabel];
  return isOurs && component === 'broker' && hasLabels(pod, cluster) ? id : undefined;
}

/** Returns true for an object that belongs to another cluster, whoever has created it. */
export const isOfOtherCluster = ({ metadata: { labels } }: KubeObject, cluster: BrokerCluster): boolean =>
  labels?.[clusterLabel] !== undefined && labels[clusterLabel] !== cluster.metadata.name;

/** Formats an object as `Kind name`, for messages and as a key. */
export const kindAndName = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;
