/** Recognizes nodes that are being drained. Autoscalers set a taint where `kubectl drain` sets a cordon. */
import type { Node } from '../objects/objects.ts';

/** Karpenter since and before its release 1.0, and the Cluster Autoscaler. */
const drainTaints: ReadonlySet<string | undefined> = new Set([
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
  'ToBeDeletedByClusterAutoscaler',
]);

export const drainTaintOf = (node: Node | undefined): string | undefined =>
  node?.spec?.taints?.find(({ key }) => drainTaints.has(key))?.key;

export const isCordoned = (node: Node | undefined): boolean =>
  node?.spec?.unschedulable === true || drainTaintOf(node) !== undefined;

/** Returns the node as it will be after a drain or a failure, which Kubernetes shows with taints of its own. */
export function whenHealthy(node: Node): Node {
  const taints = (node.spec?.taints ?? []).filter(
    ({ key = '' }) => !drainTaints.has(key) && !key.startsWith('node.kubernetes.io/'),
  );
  return { ...node, spec: { taints } };
}
