/**
 * The schema registry of a cluster is a further port of its brokers. Clients reach it through the bootstrap Service, whose names are in
 * the certificate of each internal listener. A cluster without `spec.schemaRegistry` gets nothing from this file.
 */
import { addressOf } from '../../../common/port/network.ts';
import type { ListenerSpec } from '../../api/v1alpha1/listener.ts';
import type { SchemaRegistryStatus } from '../../api/v1alpha1/schema-registry.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type KeptSecrets, ownTrustOf } from '../facts.ts';
import * as names from './names.ts';

/** The name of the port, in pods and in the bootstrap Service. No listener has a hyphen in its name. */
const registryPortName = 'schema-registry';

export interface ClusterRegistry {
  readonly port: number;
  /** The registry has the TLS, the authentication and the peers of this listener. */
  readonly listener: ListenerSpec;
  readonly url: string;
}

/** Passwords come first, because every client of a registry can send them, and so can the console. Users have no tokens. */
const authenticationRanks = { 'scram-sha-512': 3, tls: 2, oauth: 1, none: 0 } as const;

const byProtection = (left: ListenerSpec, right: ListenerSpec): number =>
  authenticationRanks[right.authentication ?? 'none'] - authenticationRanks[left.authentication ?? 'none'] ||
  Number(right.allowTokens === true) - Number(left.allowTokens === true) ||
  Number(right.tls === true) - Number(left.tls === true);

/** Returns undefined if the cluster has no registry. */
export function registryOf(cluster: BrokerCluster): ClusterRegistry | undefined {
  const { schemaRegistry, listeners } = cluster.spec;
  if (schemaRegistry === undefined) return undefined;
  const listener = listeners
    .filter(({ type, name }) => type === 'Internal' && name === (schemaRegistry.listener ?? name))
    .toSorted(byProtection)[0];
  if (listener === undefined) return undefined;
  const { name, namespace = '' } = cluster.metadata;
  const { port } = schemaRegistry;
  const host = names.withDomain(cluster, `${names.bootstrapName(name)}.${namespace}.svc`);
  return {
    port,
    listener,
    url: `${listener.tls === true ? 'https' : 'http'}://${addressOf({ host, port })}`,
  };
}

/** Returns the port of the registry as a list, which is empty without a registry. */
export function registryPorts(cluster: BrokerCluster): readonly Pick<ListenerSpec, 'name' | 'port'>[] {
  const registry = registryOf(cluster);
  return registry === undefined ? [] : [{ name: registryPortName, port: registry.port }];
}

export function registryStatus(
  cluster: BrokerCluster,
  secrets: KeptSecrets,
): { readonly schemaRegistry?: SchemaRegistryStatus } {
  const registry = registryOf(cluster);
  if (registry === undefined) return {};
  const { authentication } = registry.listener;
  return {
    schemaRegistry: {
      url: registry.url,
      ...(authentication && { authentication }),
      ...ownTrustOf(cluster, secrets, registry.listener),
    },
  };
}
