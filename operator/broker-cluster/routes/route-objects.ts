/**
 * Builds the routes of listeners that share one port of a proxy. The proxy chooses a Service by the host name in the TLS handshake, and
 * passes the encrypted bytes through. A listener has one route for bootstrapping, and one for each broker.
 */
import type { JsonObject, StringMap } from '../../api/schema.ts';
import type { ListenerRoute, ListenerSpec } from '../../api/v1alpha1/listener.ts';
import type { KubeObject, ResourceType } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { Member } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { PodCondition } from '../objects/objects.ts';

export interface RouteTarget {
  readonly listener: ListenerSpec;
  readonly route: ListenerRoute;
  /** The name of the route and of its Service. */
  readonly name: string;
  readonly host: string;
  /** The broker. Undefined for bootstrapping. */
  readonly id?: number;
}

interface ProxyVerdict {
  readonly conditions?: readonly (PodCondition & { readonly observedGeneration?: number })[];
}

export interface RouteObject extends KubeObject {
  readonly spec: JsonObject;
  /** A TLSRoute has `parents`. A Route has `ingress`, which may be null. */
  readonly status?: {
    readonly parents?: readonly ProxyVerdict[];
    readonly ingress?: readonly ProxyVerdict[] | null;
  };
}

export const brokerHostOf = ({ brokerHost }: ListenerRoute, id: number): string =>
  brokerHost.replace('{id}', String(id));

export function routeTargets(cluster: BrokerCluster, members: readonly Member[]): readonly RouteTarget[] {
  return cluster.spec.listeners.flatMap((listener) => {
    const { route } = listener;
    if (route === undefined) return [];
    const name = names.listenerServiceName(cluster.metadata.name, listener.name);
    return [
      { listener, route, name, host: route.host },
      ...members.map(({ id }) => ({
        listener,
        route,
        name: `${name}-${id}`,
        host: brokerHostOf(route, id),
        id,
      })),
    ];
  });
}

/** An Ingress has no field for passthrough. Controllers other than ingress-nginx may need their own annotation. */
const ingressDefaults: StringMap = { 'nginx.ingress.kubernetes.io/ssl-passthrough': 'true' };

function specOf({ listener: { type, port }, route, name, host }: RouteTarget): JsonObject {
  if (type === 'TLSRoute')
    return { parentRefs: [route.parentRef], hostnames: [host], rules: [{ backendRefs: [{ name, port }] }] };
  if (type === 'Route')
    return {
      host,
      to: { kind: 'Service', name },
      port: { targetPort: port },
      tls: { termination: 'passthrough' },
    };
  const backend = { service: { name, port: { number: port } } };
  return {
    ...(route.className === undefined ? {} : { ingressClassName: route.className }),
    tls: [{ hosts: [host] }],
    rules: [{ host, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
  };
}

/** The Service owns its route. So Kubernetes deletes both together, and the operator need not list routes. */
export function routeObject(
  { apiVersion, kind }: ResourceType,
  cluster: BrokerCluster,
  target: RouteTarget,
  service: KubeObject,
): RouteObject {
  const { name, route } = target;
  const metadata = names.metadataFor(cluster, name);
  return {
    apiVersion,
    kind,
    metadata: {
      ...metadata,
      labels: { ...route.labels, ...metadata.labels },
      annotations: { ...(kind === 'Ingress' && ingressDefaults), ...route.annotations },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Service', name, uid: service.metadata.uid ?? '' }],
    },
    spec: specOf(target),
  };
}
