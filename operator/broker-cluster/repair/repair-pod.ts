/**
 * Builds the pod in which a person repairs the volume of a stopped broker. It has the image, the user and the
 * constraints of the broker, but only waits. Like a preflight pod, it is owned by the BrokerCluster, and no
 * Service or disruption budget selects it.
 */
import type { JsonObject } from '../../api/schema.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import * as names from '../objects/names.ts';
import type { Pod, PodSpec, StatefulSet } from '../objects/objects.ts';
import { dataVolume, preflightPod, runtimeFields, without } from '../objects/preflight-pod.ts';
import { withFingerprint } from '../plan/drift.ts';

const suffix = '-repair';

export const repairPodName = ({ metadata }: StatefulSet): string => metadata.name + suffix;
export const isRepairPod = ({ metadata }: Pod): boolean => metadata.name.endsWith(suffix);

export function repairPod(cluster: BrokerCluster, set: StatefulSet): Pod {
  const { template } = set.spec;
  const claim = names.claimName(names.podName(set.metadata.name));
  const { containers, volumes = [] } = template.spec as unknown as PodSpec;
  const broker = containers.find(({ name }) => name === names.brokerContainer)!;
  // A repair needs no settings or Secrets, and must not wait for missing ones. Another volume may have a backup.
  const kept = [
    ...volumes.filter((volume) => !('secret' in volume || 'configMap' in volume)),
    dataVolume(claim),
  ];
  const container = {
    ...without(broker as unknown as JsonObject, [...runtimeFields, 'args', 'env', 'envFrom']),
    command: ['sh', '-c', 'trap exit TERM; while :; do sleep 1; done'],
    volumeMounts: broker.volumeMounts?.filter(({ name }) => kept.some((volume) => volume.name === name)),
  };
  return withFingerprint<Pod>({
    ...preflightPod(cluster, template, { name: repairPodName(set), claim, beside: undefined }),
    spec: {
      ...without(template.spec, ['initContainers', 'topologySpreadConstraints', 'readinessGates']),
      containers: [container],
      volumes: kept,
    } as unknown as PodSpec,
  });
}
