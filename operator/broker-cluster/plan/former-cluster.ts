/**
 * After `kubectl delete` and `kubectl apply`, Kubernetes may still delete the objects of the former cluster. The new cluster waits for
 * that. If it adopted them, it would keep only those that the garbage collector has not reached yet, and start with a part of the volumes.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { working } from '../../runtime/summary.ts';
import type { ClusterFacts } from '../facts.ts';
import { isOwned, kindAndName } from '../ownership.ts';
import type { Prerequisite } from './steps.ts';

export function formerClusterPlan(
  cluster: BrokerCluster,
  { statefulSets, claims }: ClusterFacts,
): Prerequisite | undefined {
  const sets = [...statefulSets.values()];
  if (sets.some((set) => isOwned(set, cluster))) return undefined;
  // Claims belong to their StatefulSet under `deletionPolicy: Delete`.
  const [objects, ownerKind] = sets.length > 0 ? [sets, cluster.kind] : [[...claims.values()], 'StatefulSet'];
  const left = objects.filter(({ metadata }) =>
    metadata.ownerReferences?.some(({ kind }) => kind === ownerKind),
  );
  if (left.length === 0) return undefined;
  const message = `The brokers start when Kubernetes has deleted the former ${left.map(kindAndName).join(', ')}.`;
  return { steps: [], summary: working('Creating', message) };
}
