/**
 * Brokers use the image of the operator by default, so they also get its pull secrets. The secrets are defaults for
 * `spec.template`, in addition to those of the spec. Kubernetes looks them up in the namespace of the pod and ignores missing ones.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { mergeOver } from './merge.ts';

export function withPullSecrets(cluster: BrokerCluster, secrets: readonly string[]): BrokerCluster {
  if (secrets.length === 0) return cluster;
  const { template } = cluster.spec;
  const defaults = { imagePullSecrets: secrets.map((name) => ({ name })) };
  const spec = mergeOver(defaults, template?.spec);
  return { ...cluster, spec: { ...cluster.spec, template: { ...template, spec } } };
}
