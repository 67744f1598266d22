/**
 * Builds the preflight pod, a short-lived pod that tests a pod template. Its images are pulled, its settings and secrets are
 * mounted, and the scheduler must find a node for its requests, its constraints and the volume of the broker. The broker does not
 * start: its container only prints the version. The other containers get a command that no image contains, so they fail after the
 * pull.
 *
 * Invariants:
 * - No container mounts a volume that a running broker may write to.
 * - No Service, disruption budget or StatefulSet selects the pod.
 * - Its owner is the BrokerCluster. Pods of brokers never have this owner.
 */
import type { JsonObject } from '../../api/schema.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { withFingerprint } from '../plan/drift.ts';
import * as names from './names.ts';
import type { Pod, PodContainer, PodSpec, PodTemplate } from './objects.ts';
import { amountsBeyond, type Amounts } from '../pod-resources.ts';

export interface PreflightPlace {
  readonly name: string;
  /** The volume claim of the broker that will use the template. */
  readonly claim: string;
  /**
   * The running pod that will be replaced. The preflight pod must fit on its node, and its resources count as free. Undefined: any
   * node.
   */
  readonly beside: Pod | undefined;
  /** True: each container has the resources of the template, and nothing counts as free. */
  readonly isFullSize?: boolean;
}

/** A command that does not exist. Its name appears in the error message of the container. */
const noCommand = '/caudal-preflight';
/** Read-only volume sources. */
const readOnlySources = ['configMap', 'secret', 'projected', 'downwardAPI'] as const;
/** Fields that only apply to running containers or init containers. */
export const runtimeFields: readonly string[] = [
  'startupProbe',
  'livenessProbe',
  'readinessProbe',
  'lifecycle',
  'ports',
  'restartPolicy',
];

export const without = (object: JsonObject, fields: readonly string[]): JsonObject =>
  Object.fromEntries(Object.entries(object).filter(([name]) => !fields.includes(name)));

const isBroker = ({ name }: PodContainer): boolean => name === names.brokerContainer;

function testContainer(
  container: PodContainer,
  mounted: ReadonlySet<string>,
  extraResources: Amounts | undefined,
): JsonObject {
  const { command, resources, volumeMounts = [] } = container;
  const tried = {
    ...without(container as unknown as JsonObject, [...runtimeFields, 'command', 'args', 'resources']),
    volumeMounts: volumeMounts.filter(({ name }) => mounted.has(name)),
    ...(extraResources === undefined && resources !== undefined ? { resources } : {}),
  };
  if (!isBroker(container)) return { ...tried, command: [noCommand] };
  const program = command?.slice(0, 1);
  return {
    ...tried,
    ...(program === undefined ? {} : { command: program }),
    args: ['--version'],
    ...(extraResources && { resources: extraResources }),
  };
}

/**
 * Binds `spec` to the node of `beside`. Anti-affinity and spread constraints are removed, since the old pod is deleted before the
 * new one starts.
 */
function onNodeOf(beside: Pod, spec: JsonObject): JsonObject {
  const { nodeAffinity = {} } = (spec['affinity'] ?? {}) as { readonly nodeAffinity?: JsonObject };
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const { nodeSelectorTerms = [{}] } = (nodeAffinity[required] ?? {}) as {
    readonly nodeSelectorTerms?: readonly JsonObject[];
  };
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [beside.spec?.nodeName] }];
  const terms = nodeSelectorTerms.map((term) => ({ ...term, matchFields }));
  return {
    ...without(spec, ['topologySpreadConstraints']),
    affinity: { nodeAffinity: { [required]: { nodeSelectorTerms: terms } } },
  };
}

export const dataVolume = (claimName: string): JsonObject => ({
  name: names.dataVolume,
  persistentVolumeClaim: { claimName },
});

export function preflightPod(
  cluster: BrokerCluster,
  { metadata, spec }: PodTemplate,
  { name, claim, beside, isFullSize = false }: PreflightPlace,
): Pod {
  const { containers, initContainers = [], volumes = [] } = spec as unknown as PodSpec;
  const mounted = new Set(
    volumes
      .filter((volume) => readOnlySources.some((source) => source in volume))
      .map((volume) => volume.name),
  );
  const extraResources = isFullSize ? undefined : amountsBeyond({ containers, initContainers }, beside?.spec);
  const constraints = beside === undefined ? spec : onNodeOf(beside, spec);
  const brokerLabels = {
    ...names.labelsOf(cluster.metadata.name),
    ...names.poolLabels(''),
    [names.brokerLabel]: '',
  };
  return withFingerprint<Pod>({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: cluster.metadata.namespace ?? '',
      labels: {
        ...Object.fromEntries(Object.entries(metadata.labels).filter(([label]) => !(label in brokerLabels))),
        'app.kubernetes.io/managed-by': 'caudal-operator',
      },
      annotations: metadata.annotations,
      ownerReferences: [names.ownerOf(cluster)],
    },
    spec: {
      ...without(constraints, ['initContainers', 'resources']),
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      containers: [...containers, ...initContainers].map((each) =>
        testContainer(each, mounted, extraResources),
      ),
      // The scheduler considers the claim. The node does not attach the volume, because no container mounts it.
      volumes: [...volumes, dataVolume(claim)],
    } as unknown as PodSpec,
  });
}
