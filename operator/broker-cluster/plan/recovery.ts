/**
 * The two ways out of lost data that a user can choose with an annotation. Each one holds until a broker runs with data again:
 *
 * - `begin-anew` has the lost cluster id. The brokers start with what their volumes have, and never restore from the bucket.
 * - `restore-from-bucket` has the request id of the condition. The brokers restore the lost cluster, and never begin empty.
 *
 * A restore keeps the cluster id, so that id cannot tell one loss from the next. A request id can: it depends on the last finished
 * request, which the StatefulSets remember. So an annotation that stays on the resource has no effect on a later loss.
 */
import { restoreAnnotation } from '../../api/v1alpha1/group.ts';
import { type BrokerCluster, statefulSets } from '../../runtime/resources.ts';
import type { ClusterFacts } from '../facts.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import { restoredAnnotation } from '../objects/names.ts';
import {
  clusterIdOf,
  hasForeignVolume,
  idOfKeptClaims,
  isLossAccepted,
  type Pods,
  recordedIdOf,
  reportedIdOf,
  setsOfCluster,
} from './cluster-identity.ts';
import type { Step } from './steps.ts';

export interface Recovery {
  readonly kind: 'begin-anew' | 'restore';
  readonly lostId: string;
}

/** Returns the value of the annotation that asks for the next restore. */
export function nextRestoreRequest(cluster: BrokerCluster, facts: Pods): string {
  const asked = cluster.metadata.annotations?.[restoreAnnotation];
  const finished = setsOfCluster(cluster, facts).flatMap(
    ({ metadata }) => metadata.annotations?.[restoredAnnotation] ?? [],
  );
  // The StatefulSets get their mark one after the other.
  const last = finished.find((request) => request === asked) ?? finished[0] ?? '';
  return fingerprintOf([cluster.metadata.uid, last]);
}

const isRestoreAsked = (cluster: BrokerCluster, facts: Pods): boolean =>
  cluster.metadata.annotations?.[restoreAnnotation] === nextRestoreRequest(cluster, facts);

/** Returns the way out that the user has chosen, until a broker has data. */
export function recoveryOf(cluster: BrokerCluster, facts: Pods): Recovery | undefined {
  const lostId = recordedIdOf(cluster, facts);
  if (lostId === undefined || reportedIdOf(cluster, facts) !== undefined) return undefined;
  if (isLossAccepted(cluster, lostId)) return { kind: 'begin-anew', lostId };
  // Without the expected id, a broker would serve the data of another cluster.
  const canRestore = cluster.spec.bucket !== undefined && !hasForeignVolume(cluster, facts);
  return canRestore && isRestoreAsked(cluster, facts) ? { kind: 'restore', lostId } : undefined;
}

/** Returns the cluster with the value of `restoreFromBucket` that its new pods get. */
export function withRestoreSource(cluster: BrokerCluster, facts: Pods): BrokerCluster {
  const recovery = recoveryOf(cluster, facts);
  if (recovery === undefined) return cluster;
  // Neither way out makes a clone. The other fields of `cloneFrom` stay, because its Secret is part of the pod template.
  const { cloneFrom } = cluster.spec;
  const spec = { ...cluster.spec, ...(cloneFrom && { cloneFrom: { ...cloneFrom, url: '' } }) };
  if (spec.bucket === undefined) return { ...cluster, spec };
  const namesPoint = spec.restoreFromBucket?.startsWith(`${recovery.lostId}@`) === true;
  if (recovery.kind === 'restore' && namesPoint) return { ...cluster, spec };
  const restoreFromBucket = recovery.kind === 'restore' ? recovery.lostId : '';
  return { ...cluster, spec: { ...spec, restoreFromBucket } };
}

/** Returns the cluster id that the volumes of new pods must have. `keepsSettings`: these pods do not get the settings of the spec yet. */
export function expectedIdOf(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  keepsSettings: boolean,
): string | undefined {
  const recovery = recoveryOf(cluster, facts);
  if (recovery === undefined) return clusterIdOf(cluster, facts) ?? idOfKeptClaims(cluster, facts);
  // With the former source of a restore, the brokers might do the opposite of what the user has chosen.
  return keepsSettings && cluster.spec.bucket !== undefined ? recovery.lostId : undefined;
}

/** Marks a request for a restore as finished when a broker has data. */
export function restoreEndSteps(cluster: BrokerCluster, facts: Pods): Step[] {
  if (!isRestoreAsked(cluster, facts) || reportedIdOf(cluster, facts) === undefined) return [];
  const annotations = { [restoredAnnotation]: nextRestoreRequest(cluster, facts) };
  return setsOfCluster(cluster, facts).map((object) => ({
    do: 'mark',
    type: statefulSets,
    object,
    annotations,
  }));
}
