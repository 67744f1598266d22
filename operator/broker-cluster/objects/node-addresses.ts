/**
 * Tells a broker the addresses of its node. A pod can only read the primary one by itself. For `nodeAddressType`, the operator copies the
 * address from the node to an annotation of the pod, and an init container waits for it. So brokers need no right to read nodes.
 */
import type { JsonObject } from '../../api/schema.ts';
import type { ListenerSpec, NodeAddressType } from '../../api/v1alpha1/listener.ts';
import { type BrokerCluster, pods } from '../../runtime/resources.ts';
import { type ClusterFacts, hasAnnotation, isTerminating } from '../facts.ts';
import { mergeOver } from './merge.ts';
import * as names from './names.ts';
import type { Pod } from './objects.ts';
import type { Step } from '../plan/steps.ts';

/** Name of the init container and of its volume. */
const name = 'node-address';

const annotationFor = (type: NodeAddressType): string => `caudal.dev/node-${type}`;
const variableFor = (type: NodeAddressType): string => `NODE_${type.toUpperCase()}`;
const sourceOf = (type: NodeAddressType): JsonObject => ({
  fieldRef: { apiVersion: 'v1', fieldPath: `metadata.annotations['${annotationFor(type)}']` },
});
const typesOf = ({ spec }: BrokerCluster): readonly NodeAddressType[] => [
  ...new Set(spec.listeners.flatMap(({ nodeAddressType }) => nodeAddressType ?? [])),
];

/** The address of the node, for the environment of a pod. */
export const nodeAddressReference = ({ nodeAddressType: type }: ListenerSpec): string =>
  `$(${type === undefined ? 'HOST_IP' : variableFor(type)})`;

export const nodeAddressOf = (
  { metadata, status }: Pod,
  { nodeAddressType: type }: ListenerSpec,
): string | undefined => (type === undefined ? status?.hostIP : metadata.annotations?.[annotationFor(type)]);

export const nodeAddressVariables = (cluster: BrokerCluster): readonly JsonObject[] =>
  typesOf(cluster).map((type) => ({ name: variableFor(type), valueFrom: sourceOf(type) }));

/** Adds the init container to the spec of a pod. It is like the container of the broker, so it meets the same policies and quotas. */
export function withNodeAddressWait(cluster: BrokerCluster, spec: JsonObject): JsonObject {
  // All annotations are set at once.
  const [type] = typesOf(cluster);
  if (type === undefined) return spec;
  const { image, imagePullPolicy, resources, securityContext } = (
    spec['containers'] as readonly JsonObject[]
  ).find((container) => container['name'] === names.brokerContainer)!;
  const container = {
    name,
    image,
    ...(imagePullPolicy === undefined ? {} : { imagePullPolicy }),
    command: ['sh', '-c', `trap exit TERM; until [ -s /${name}/value ]; do sleep 1; done`],
    resources,
    securityContext,
    volumeMounts: [{ name, mountPath: `/${name}` }],
  };
  const volume = { name, downwardAPI: { items: [{ path: 'value', ...sourceOf(type) }] } };
  return mergeOver(spec, { initContainers: [container], volumes: [volume] });
}

/** Annotates the pods that have got a node. */
export function nodeAddressSteps(cluster: BrokerCluster, { brokers, nodes }: ClusterFacts): Step[] {
  return brokers.flatMap(({ pod }): Step[] => {
    const missing = typesOf(cluster).filter((type) => !hasAnnotation(pod, annotationFor(type)));
    const addresses = nodes.get(pod.spec?.nodeName ?? '')?.status?.addresses;
    const primary = pod.status?.hostIP;
    if (missing.length === 0 || addresses === undefined || primary === undefined || isTerminating(pod))
      return [];
    const annotations = Object.fromEntries(
      missing.map((type) => [
        annotationFor(type),
        addresses.find((each) => each.type === type)?.address ?? primary,
      ]),
    );
    return [{ do: 'mark', type: pods, object: pod, annotations }];
  });
}
