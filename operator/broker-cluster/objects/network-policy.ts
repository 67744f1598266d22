/**
 * Builds the NetworkPolicy of a cluster. Listeners are open to everyone, or to the peers that the spec names. The brokers reach each other
 * on all ports. Only the operator and Prometheus reach the admin port. With TLS between the brokers, the operator uses their listener.
 * The console reaches the one listener that it uses. The schema registry is open to the peers of its listener, and to the console.
 *
 * The policy needs to know the pods of the operator, so there is none if the operator does not run in Kubernetes.
 */
import type { JsonObject } from '../../api/schema.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { consoleListener } from '../console/listener-choice.ts';
import * as names from './names.ts';
import type { NetworkPolicy, NetworkPolicyRule } from './objects.ts';
import { registryOf, registryPorts } from './schema-registry.ts';

/** Peers of a NetworkPolicy that may connect to the admin port. */
export interface AdminClients {
  readonly operator: JsonObject;
  readonly prometheus?: JsonObject;
}

const tcp = (port: number): { port: number; protocol: 'TCP' } => ({ port, protocol: 'TCP' });

export function networkPolicy(
  cluster: BrokerCluster,
  clients: AdminClients,
  hasNodeTls: boolean,
): NetworkPolicy {
  const { metadata, spec } = cluster;
  const podSelector = { matchLabels: names.selectorLabels(metadata.name) };
  const { operator, prometheus } = clients;
  const registry = registryOf(cluster);
  const forClients = [
    ...spec.listeners,
    ...(registry ? [{ ...registry.listener, port: registry.port }] : []),
  ];
  const listenerRules = forClients.map(
    ({ port, networkPolicyPeers }): NetworkPolicyRule => ({
      ports: [tcp(port)],
      ...(networkPolicyPeers === undefined ? {} : { from: networkPolicyPeers }),
    }),
  );
  const forOperator = [
    names.adminPort,
    ...spec.listeners.map(({ port }) => port),
    ...(hasNodeTls ? [names.interBrokerPort] : []),
  ];
  const ofConsole = consoleListener(cluster);
  const forConsole = ofConsole && [ofConsole, ...registryPorts(cluster)].map(({ port }) => tcp(port));
  const consolePods = { podSelector: { matchLabels: names.consoleSelector(metadata.name) } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: names.metadataFor(cluster, metadata.name),
    spec: {
      podSelector,
      policyTypes: ['Ingress'],
      ingress: [
        ...listenerRules,
        { from: [{ podSelector }] },
        { ports: forOperator.map(tcp), from: [operator] },
        ...(prometheus === undefined ? [] : [{ ports: [tcp(names.adminPort)], from: [prometheus] }]),
        ...(forConsole === undefined ? [] : [{ ports: forConsole, from: [consolePods] }]),
      ],
    },
  };
}
