/**
 * Builds the bootstrap and advertised addresses of each listener. A pod reads its name and the address of its node from its environment,
 * so it can move between nodes.
 *
 * Clients outside reach all brokers through one Service for each listener. It has a port for each broker, and one port for any of them.
 * With routes, each broker has a host name instead.
 *
 * The address of a load balancer is known later and then changes the template, which costs one restart. Changing it in the running
 * broker instead would not be safe: a dynamic setting outlives the pod and overrides its environment. After a move to another node,
 * the broker would advertise the old node until the operator corrects it.
 */
import { addressOf } from '../../../common/port/network.ts';
import type { ListenerSpec, ListenerStatus } from '../../api/v1alpha1/listener.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type ClusterFacts, type Member, ownTrustOf, serves } from '../facts.ts';
import * as names from './names.ts';
import { nodeAddressOf, nodeAddressReference } from './node-addresses.ts';
import type { Service, ServicePort } from './objects.ts';
import { portListeners } from './services.ts';
import { brokerHostOf } from '../routes/route-objects.ts';
import { protocolOf } from '../security/security-settings.ts';
import { listenerName } from '../settings/settings.ts';

/** Maximum number of nodes in a bootstrap address. */
const bootstrapNodesMax = 3;

export const serviceOf = (
  cluster: BrokerCluster,
  listener: ListenerSpec,
  services: readonly Service[],
): Service | undefined =>
  services.find(
    ({ metadata }) => metadata.name === names.listenerServiceName(cluster.metadata.name, listener.name),
  );

/** Returns the port of the Service that leads to this broker, or to the only one. */
function portOf(listener: ListenerSpec, service: Service | undefined, id: number): ServicePort | undefined {
  const ports = service?.spec.ports ?? [];
  return (
    ports.find(({ name }) => name === names.brokerPortName(listener.name, id)) ??
    (ports.length === 1 ? ports[0] : undefined)
  );
}

/** Returns an address for clients outside, or undefined if it is not known yet. `node` is the address of a node. */
function externalAddress(
  listener: ListenerSpec,
  service: Service | undefined,
  { port, node }: { readonly port: ServicePort | undefined; readonly node: string | undefined },
): string | undefined {
  const { type, advertisedHost, advertisedPort } = listener;
  const ingress = service?.status?.loadBalancer?.ingress?.[0];
  const host = advertisedHost ?? (type === 'LoadBalancer' ? (ingress?.hostname ?? ingress?.ip) : node);
  if (host === undefined || port === undefined) return undefined;
  if (advertisedPort !== undefined)
    return addressOf({ host, port: advertisedPort + port.port - listener.port });
  const number = type === 'LoadBalancer' ? port.port : port.nodePort;
  return number === undefined ? undefined : addressOf({ host, port: number });
}

/** Returns `advertised.listeners` for the environment of a pod. It refers to other variables of the pod. */
export function advertisedListeners(
  cluster: BrokerCluster,
  { services, nodeTls }: Pick<ClusterFacts, 'services' | 'nodeTls'>,
  { id }: Pick<Member, 'id'>,
): string {
  const { name, namespace = '' } = cluster.metadata;
  const host = names.podHost(name, '$(POD_NAME)', namespace);
  const advertised = cluster.spec.listeners.flatMap((listener) => {
    const { route } = listener;
    if (route !== undefined) return [`${listenerName(listener)}://${brokerHostOf(route, id)}:${route.port}`];
    const service = serviceOf(cluster, listener, services);
    const address =
      listener.type === 'Internal'
        ? addressOf({ host: names.withDomain(cluster, host), port: listener.port })
        : externalAddress(listener, service, {
            port: portOf(listener, service, id),
            node: nodeAddressReference(listener),
          });
    return address === undefined ? [] : [`${listenerName(listener)}://${address}`];
  });
  const own = (listener: string, port: number): string => `${listener}://${addressOf({ host, port })}`;
  return [
    ...advertised,
    ...(nodeTls === undefined ? [] : [own(names.interBrokerListener, names.interBrokerPort)]),
    own(names.controllerListener, names.controllerPort),
  ].join(',');
}

/** Returns the addresses of all controllers. A single broker needs none, and founds its cluster at once. */
export function peersOf(cluster: BrokerCluster, members: readonly Member[]): string {
  const { name, namespace = '' } = cluster.metadata;
  if (members.length < 2) return '';
  return members
    .map((member) => names.podHost(name, names.podName(member.name), namespace))
    .map((host) => addressOf({ host, port: names.controllerPort }))
    .join(',');
}

/**
 * Returns true if the Services have the ports of all brokers, and Kubernetes has assigned their node ports. A broker that started earlier
 * would advertise the port that leads to any broker, and would have to restart.
 */
export const hasPorts = (cluster: BrokerCluster, { services, members }: ClusterFacts): boolean =>
  portListeners(cluster).every((listener) => {
    const service = serviceOf(cluster, listener, services);
    // Brokers do not wait for a load balancer that Kubernetes may reject.
    if (service === undefined) return listener.type === 'LoadBalancer';
    return members.every(({ id }) => {
      const port = portOf(listener, service, id);
      if (port === undefined || (members.length > 1 && port.name === listener.name)) return false;
      return listener.type === 'LoadBalancer' || port.nodePort !== undefined;
    });
  });

function bootstrapServers(cluster: BrokerCluster, listener: ListenerSpec, facts: ClusterFacts): string {
  const { name, namespace = '' } = cluster.metadata;
  if (listener.type === 'Internal') {
    const exists = facts.services.some(({ metadata }) => metadata.name === names.bootstrapName(name));
    const host = names.withDomain(cluster, `${names.bootstrapName(name)}.${namespace}.svc`);
    return exists ? addressOf({ host, port: listener.port }) : '';
  }
  if (listener.route !== undefined) return addressOf(listener.route);
  const service = serviceOf(cluster, listener, facts.services);
  const [port] = service?.spec.ports ?? [];
  const known = facts.brokers
    .filter(serves)
    .map(({ pod }) => externalAddress(listener, service, { port, node: nodeAddressOf(pod, listener) }))
    .filter((address) => address !== undefined);
  return [...new Set(known)].slice(0, bootstrapNodesMax).join(',');
}

export const listenerStatuses = (cluster: BrokerCluster, facts: ClusterFacts): ListenerStatus[] =>
  cluster.spec.listeners.map((listener) => ({
    name: listener.name,
    type: listener.type,
    bootstrapServers: bootstrapServers(cluster, listener, facts),
    ...(protocolOf(listener) === 'PLAINTEXT' ? {} : { securityProtocol: protocolOf(listener) }),
    ...(listener.authentication === undefined ? {} : { authentication: listener.authentication }),
    ...ownTrustOf(cluster, facts.secrets, listener),
  }));
