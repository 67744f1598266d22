/**
 * The files of the Secret that all brokers of a cluster mount:
 *
 * - `broker.crt`, `broker.key`: their identity towards each other and the operator. Always from the cluster authority: other people may be
 *   allowed to use an issuer of cert-manager, and could then pass as a broker.
 * - `listeners.crt`, `listeners.key`: the server certificate for clients. `listeners-ca.crt` has the authorities that they must trust.
 * - `cluster-ca.crt`, `clients-ca.crt`: the authorities that the brokers trust.
 */
import type { StringMap } from '../../api/schema.ts';
import type { ListenerSpec } from '../../api/v1alpha1/listener.ts';
import {
  type Authorities,
  type Issuing,
  keptCertificate,
  pairIn,
  pairTexts,
  type Subject,
  trustedOf,
} from '../../runtime/authority.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { serviceOf } from '../objects/addresses.ts';
import type { TlsIdentity } from '../broker-admin.ts';
import type { ClusterFacts } from '../facts.ts';
import * as names from '../objects/names.ts';
import { nodeAddressOf } from '../objects/node-addresses.ts';
import { brokerHostOf } from '../routes/route-objects.ts';

export type Places = Pick<ClusterFacts, 'services' | 'brokers' | 'nodes' | 'members'>;

/**
 * Up to this size of the Kubernetes cluster, the certificate for a NodePort has the addresses of all nodes. Beyond it, a broker that
 * moves to another node gets that address a few seconds after its start.
 */
const nodesMax = 100;

function podNames({ metadata: { name, namespace = '' } }: BrokerCluster): readonly string[] {
  const wildcard = names.podHost(name, '*', namespace);
  return [wildcard, `${wildcard}.cluster.local`];
}

function namesOfListener(
  cluster: BrokerCluster,
  listener: ListenerSpec,
  { services, brokers, nodes, members }: Places,
): readonly string[] {
  const { name, namespace = '' } = cluster.metadata;
  const { type, route, advertisedHost, nodeAddressType = 'InternalIP' } = listener;
  if (type === 'Internal') {
    const endings = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`];
    const hosts = [...endings.map((ending) => names.bootstrapName(name) + ending), ...podNames(cluster)];
    const full = hosts.filter((host) => host.endsWith('.svc')).map((host) => names.withDomain(cluster, host));
    return [...hosts, ...full];
  }
  if (route !== undefined) return [route.host, ...members.map(({ id }) => brokerHostOf(route, id))];
  if (advertisedHost !== undefined) return [advertisedHost];
  if (type === 'LoadBalancer') {
    const ingress = serviceOf(cluster, listener, services)?.status?.loadBalancer?.ingress ?? [];
    return ingress.flatMap(({ hostname, ip }) => hostname ?? ip ?? []);
  }
  const addresses =
    nodes.size > nodesMax ? [] : [...nodes.values()].flatMap(({ status }) => status?.addresses ?? []);
  return [
    ...brokers.flatMap(({ pod }) => nodeAddressOf(pod, listener) ?? []),
    ...addresses.flatMap((each) => (each.type === nodeAddressType ? [each.address] : [])),
  ];
}

/** Returns the host names and addresses at which clients reach the listeners with TLS. */
export const listenerNames = (cluster: BrokerCluster, places: Places): readonly string[] =>
  [
    ...new Set(
      cluster.spec.listeners.flatMap((listener) =>
        listener.tls === true
          ? [...namesOfListener(cluster, listener, places), ...(listener.alternativeNames ?? [])]
          : [],
      ),
    ),
  ].toSorted();

/** Returns the names that clients of a listener are given now. A certificate of the user needs only these. */
export function requiredNames(
  cluster: BrokerCluster,
  listener: ListenerSpec,
  places: Places,
): readonly string[] {
  const { name, namespace = '' } = cluster.metadata;
  const { type, alternativeNames = [] } = listener;
  if (type !== 'Internal')
    return [...namesOfListener(cluster, listener, { ...places, nodes: new Map() }), ...alternativeNames];
  const hosts = [
    `${names.bootstrapName(name)}.${namespace}.svc`,
    ...places.members.map((member) => names.podHost(name, names.podName(member.name), namespace)),
  ];
  return [...hosts.map((host) => names.withDomain(cluster, host)), ...alternativeNames];
}

export interface CertificateSources {
  readonly cluster: BrokerCluster;
  readonly authorities: Authorities;
  /** The files that the Secret has now. */
  readonly present: StringMap;
  readonly listenerNames: readonly string[];
  /** The certificate of cert-manager. While it is `pending`, the listeners keep the one that they have. */
  readonly issued: TlsIdentity | 'pending' | undefined;
}

export async function certificateFiles(deps: Issuing, sources: CertificateSources): Promise<StringMap> {
  const { cluster, authorities, present, issued } = sources;
  const trusted = trustedOf(authorities, 'cluster');
  const own = async (
    file: string,
    content: Pick<Subject, 'alternativeNames' | 'usages'>,
  ): Promise<TlsIdentity> => {
    const subject = { commonName: file, organization: names.organization, ...content };
    const from = { authority: authorities.current.cluster, present: pairIn(present, file) };
    return { ...(await keptCertificate(deps, subject, from)), trusted };
  };
  const inUse = pairIn(present, 'listeners');
  const given = issued === 'pending' ? inUse && { ...inUse, trusted: trustedIn(present) } : issued;
  const listeners =
    given ?? (await own('listeners', { alternativeNames: sources.listenerNames, usages: ['server'] }));
  const broker = await own(names.brokerSubject, {
    alternativeNames: podNames(cluster),
    usages: ['server', 'client'],
  });
  return {
    ...pairTexts(names.brokerSubject, broker),
    ...pairTexts('listeners', listeners),
    'listeners-ca.crt': listeners.trusted,
    'cluster-ca.crt': trusted,
    'clients-ca.crt': trustedOf(authorities, 'clients'),
  };
}

/** Returns the authorities that clients must trust. */
export const trustedIn = (files: StringMap): string => files['listeners-ca.crt'] ?? '';
