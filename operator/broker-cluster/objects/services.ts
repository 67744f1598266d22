/**
 * Builds the Services of a cluster:
 * - A headless Service gives each pod a DNS name, even before it is ready, since brokers and the operator must reach it then.
 * - The bootstrap Service is for clients inside the Kubernetes cluster. It also has the port of the schema registry.
 * - Each external listener has its own Service. Its first port leads to any broker. If there are several brokers, each one has a further
 *   port, whose target is a named port that only this broker has. So one address serves all brokers.
 * - A listener with routes has a Service for each route instead, because not every proxy can use such ports.
 */
import type { IpFamilySpec, ListenerSpec } from '../../api/v1alpha1/listener.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { Member } from '../facts.ts';
import { type RouteTarget, routeTargets } from '../routes/route-objects.ts';
import * as names from './names.ts';
import type { Service, ServicePort } from './objects.ts';
import { registryPorts } from './schema-registry.ts';

const portOf = ({ name, port }: Pick<ListenerSpec, 'name' | 'port'>): ServicePort => ({
  name,
  port,
  targetPort: port,
  protocol: 'TCP',
});

const internal = ({ spec }: BrokerCluster): readonly ListenerSpec[] =>
  spec.listeners.filter(({ type }) => type === 'Internal');

/** The external listeners whose brokers differ by their ports. */
export const portListeners = ({ spec }: BrokerCluster): readonly ListenerSpec[] =>
  spec.listeners.filter(({ type }) => type === 'NodePort' || type === 'LoadBalancer');

/** The two fields depend on each other. So a listener that has one of them takes neither from the cluster. */
export function ipFamiliesOf({ spec }: BrokerCluster, listener: IpFamilySpec = {}): IpFamilySpec {
  const { ipFamilyPolicy, ipFamilies } =
    (listener.ipFamilyPolicy ?? listener.ipFamilies) === undefined ? spec : listener;
  return { ...(ipFamilyPolicy && { ipFamilyPolicy }), ...(ipFamilies && { ipFamilies }) };
}

export function headlessService(cluster: BrokerCluster): Service {
  const { name } = cluster.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: names.metadataFor(cluster, names.headlessName(name)),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      ...ipFamiliesOf(cluster),
      publishNotReadyAddresses: true,
      selector: names.selectorLabels(name),
      ports: [
        ...internal(cluster).map(portOf),
        { name: 'admin', port: names.adminPort, targetPort: names.adminPort, protocol: 'TCP' },
        { name: 'quorum', port: names.controllerPort, targetPort: names.controllerPort, protocol: 'TCP' },
      ],
    },
  };
}

export function bootstrapService(cluster: BrokerCluster): Service {
  const { name } = cluster.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: names.metadataFor(cluster, names.bootstrapName(name)),
    spec: {
      type: 'ClusterIP',
      ...ipFamiliesOf(cluster),
      selector: names.selectorLabels(name),
      ports: [...internal(cluster), ...registryPorts(cluster)].map(portOf),
    },
  };
}

/** The port of a broker is the port of the listener plus its id, so it never changes. */
const brokerPortOf = ({ name, port }: ListenerSpec, { id }: Member): ServicePort => ({
  name: names.brokerPortName(name, id),
  port: port + id,
  targetPort: names.brokerPortName(name, id),
  protocol: 'TCP',
});

function listenerService(
  cluster: BrokerCluster,
  listener: ListenerSpec,
  members: readonly Member[],
): Service {
  const { name } = cluster.metadata;
  const { nodePort, annotations, externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges } =
    listener;
  const metadata = names.metadataFor(cluster, names.listenerServiceName(name, listener.name));
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: annotations === undefined ? metadata : { ...metadata, annotations },
    spec: {
      type: listener.type === 'NodePort' ? 'NodePort' : 'LoadBalancer',
      ...ipFamiliesOf(cluster, listener),
      ...(externalTrafficPolicy === undefined ? {} : { externalTrafficPolicy }),
      ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
      ...(loadBalancerSourceRanges === undefined ? {} : { loadBalancerSourceRanges }),
      // A broker that still catches up is not ready, but may already lead partitions.
      ...(members.length < 2 ? {} : { publishNotReadyAddresses: true }),
      selector: names.selectorLabels(name),
      ports: [
        nodePort === undefined ? portOf(listener) : { ...portOf(listener), nodePort },
        ...(members.length < 2 ? [] : members.map((member) => brokerPortOf(listener, member))),
      ],
    },
  };
}

function routeService(cluster: BrokerCluster, { listener, name, id }: RouteTarget): Service {
  const annotations = { ...listener.annotations, [names.routeKindAnnotation]: listener.type };
  const selector = names.selectorLabels(cluster.metadata.name);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...names.metadataFor(cluster, name), annotations },
    spec: {
      type: 'ClusterIP',
      ...ipFamiliesOf(cluster, listener),
      ...(id === undefined
        ? { selector }
        : { selector: { ...selector, [names.brokerLabel]: String(id) }, publishNotReadyAddresses: true }),
      ports: [portOf(listener)],
    },
  };
}

export const listenerServices = (cluster: BrokerCluster, members: readonly Member[]): readonly Service[] => [
  ...portListeners(cluster).map((listener) => listenerService(cluster, listener, members)),
  ...routeTargets(cluster, members).map((target) => routeService(cluster, target)),
];
