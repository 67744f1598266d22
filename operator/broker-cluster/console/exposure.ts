/** Builds the objects that decide who reaches the console: its Service, NetworkPolicy, Ingress and HTTPRoute. */
import type { JsonObject, StringMap } from '../../api/schema.ts';
import type { KubeObject, ResourceType } from '../../runtime/kubernetes.ts';
import { httpRoutes, ingresses, networkPolicies, services } from '../../runtime/resources.ts';
import * as names from '../objects/names.ts';
import { ipFamiliesOf } from '../objects/services.ts';
import { type ConsoleParts, consolePort } from './deployment.ts';

function objectOf(
  { apiVersion, kind }: ResourceType,
  { cluster }: ConsoleParts,
  spec: JsonObject,
  annotations?: StringMap,
): KubeObject & { readonly spec: JsonObject } {
  const metadata = names.metadataFor(
    cluster,
    names.consoleName(cluster.metadata.name),
    names.consoleComponent,
  );
  return { apiVersion, kind, metadata: { ...metadata, ...(annotations && { annotations }) }, spec };
}

export const consoleService = (parts: ConsoleParts): KubeObject =>
  objectOf(services, parts, {
    type: 'ClusterIP',
    ...ipFamiliesOf(parts.cluster),
    selector: names.consoleSelector(parts.cluster.metadata.name),
    ports: [{ name: 'http', port: consolePort, targetPort: consolePort, protocol: 'TCP' }],
  });

/** By default, a pod that must not reach the listener cannot read its records through the console either. */
export function consolePolicy(parts: ConsoleParts): KubeObject | undefined {
  const from = parts.wanted.networkPolicyPeers ?? parts.listener.networkPolicyPeers;
  if (from === undefined || parts.defaults.adminClients === undefined) return undefined;
  return objectOf(networkPolicies, parts, {
    podSelector: { matchLabels: names.consoleSelector(parts.cluster.metadata.name) },
    policyTypes: ['Ingress'],
    ingress: [{ from }],
  });
}

/** The console takes requests of 8 MiB, and ingress-nginx passes only 1 MiB by default. Other controllers ignore the annotation. */
const ingressDefaults: StringMap = { 'nginx.ingress.kubernetes.io/proxy-body-size': '8m' };

export function consoleIngress(parts: ConsoleParts): KubeObject | undefined {
  const { ingress, pathPrefix = '/' } = parts.wanted;
  if (ingress === undefined) return undefined;
  const { host, className, tlsSecretName, annotations } = ingress;
  const service = { name: names.consoleName(parts.cluster.metadata.name), port: { number: consolePort } };
  const spec = {
    ...(className === undefined ? {} : { ingressClassName: className }),
    ...(tlsSecretName === undefined ? {} : { tls: [{ hosts: [host], secretName: tlsSecretName }] }),
    rules: [{ host, http: { paths: [{ path: pathPrefix, pathType: 'Prefix', backend: { service } }] } }],
  };
  return objectOf(ingresses, parts, spec, { ...ingressDefaults, ...annotations });
}

export function consoleRoute(parts: ConsoleParts): KubeObject | undefined {
  const { httpRoute, pathPrefix = '/' } = parts.wanted;
  if (httpRoute === undefined) return undefined;
  const spec = {
    parentRefs: [httpRoute.parentRef],
    hostnames: [httpRoute.host],
    rules: [
      {
        matches: [{ path: { type: 'PathPrefix', value: pathPrefix } }],
        backendRefs: [{ name: names.consoleName(parts.cluster.metadata.name), port: consolePort }],
        ...(httpRoute.requestTimeout === undefined
          ? {}
          : { timeouts: { request: httpRoute.requestTimeout } }),
      },
    ],
  };
  return objectOf(httpRoutes, parts, spec, httpRoute.annotations);
}
