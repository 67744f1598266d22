/**
 * Builds the Deployment of the console. It has one pod, because sessions are in its memory. The pod meets the restricted profile of the
 * Pod Security Standards, and has no credentials of the cluster or of Kubernetes.
 */
import { addressOf } from '../../../common/port/network.ts';
import type { JsonObject } from '../../api/schema.ts';
import type { ConsoleRegistry, ConsoleSpec, ConsoleStatus } from '../../api/v1alpha1/console.ts';
import type { ListenerSpec } from '../../api/v1alpha1/listener.ts';
import type { KubeObject } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { ClusterDefaults } from '../objects/desired.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import { mergeOver } from '../objects/merge.ts';
import * as names from '../objects/names.ts';
import type { PodCondition, PodTemplate } from '../objects/objects.ts';
import { containerSecurity, podSecurity, withRequests } from '../objects/pod-template.ts';
import { protocolOf } from '../security/security-settings.ts';
import { callbackPath, signOnMounts, signOnVariables } from './sign-on.ts';

export interface ConsoleDeployment extends KubeObject {
  readonly spec: { readonly replicas: number; readonly selector: JsonObject; readonly template: PodTemplate };
  readonly status?: { readonly conditions?: readonly PodCondition[] };
}

export interface ConsoleParts {
  readonly cluster: BrokerCluster;
  /** `spec.console` of the cluster. */
  readonly wanted: ConsoleSpec;
  readonly listener: ListenerSpec;
  /** The authorities of the listeners, in PEM. Empty if clients trust the issuer anyway. */
  readonly trusted: string;
  readonly defaults: ClusterDefaults;
  /** The versions of the Secrets for single sign-on. */
  readonly secretVersions?: readonly string[];
  /** True: the console listens on both IP families. That would fail on a kernel without IPv6. */
  readonly usesIpv6?: boolean;
}

export const consolePort = 8080;
const container = 'console';
const configFolder = '/etc/caudal-console';
const registryFolder = '/etc/caudal-schema-registry';
/** The client.properties is an annotation of the pod. So a new authority starts a new pod. */
const configAnnotation = 'caudal.dev/client-properties';
const secretsAnnotation = 'caudal.dev/secret-versions';
const defaultRequests = { cpu: '50m', memory: '192Mi' };

export const consoleImage = ({ cluster, wanted, defaults }: ConsoleParts): string =>
  wanted.image ?? cluster.spec.image ?? defaults.defaultImage;

export function consoleAddresses({ cluster, wanted }: ConsoleParts): ConsoleStatus {
  const { name, namespace = '' } = cluster.metadata;
  const { ingress, httpRoute, pathPrefix = '' } = wanted;
  const host = names.withDomain(cluster, `${names.consoleName(name)}.${namespace}.svc`);
  const url = `http://${host}:${consolePort}${pathPrefix}/`;
  const publicHost = (ingress ?? httpRoute)?.host;
  const scheme = httpRoute?.scheme ?? (ingress?.tlsSecretName === undefined ? 'http' : 'https');
  if (publicHost === undefined) return { url };
  const publicUrl = `${scheme}://${publicHost}${pathPrefix}/`;
  return { url, publicUrl, ...(wanted.oidc && { redirectUri: publicUrl + callbackPath }) };
}

function clientProperties({ listener, trusted }: ConsoleParts): string {
  const lines = [`security.protocol=${protocolOf(listener)}`];
  if (listener.tls === true && trusted !== '')
    lines.push(
      'ssl.truststore.type=PEM',
      `ssl.truststore.certificates=${trusted.replaceAll(/\r?\n/g, '\\n')}`,
    );
  return `${lines.join('\n')}\n`;
}

function registryVariables({ url, basicAuthSecretName, tokenSecretName, caSecretName }: ConsoleRegistry) {
  const fromSecret = (name: string, secret: string, key: string): JsonObject => ({
    name,
    valueFrom: { secretKeyRef: { name: secret, key } },
  });
  const variables: JsonObject[] = [{ name: 'CAUDAL_SCHEMA_REGISTRY_URL', value: url }];
  if (basicAuthSecretName !== undefined)
    variables.push(
      fromSecret('REGISTRY_USERNAME', basicAuthSecretName, 'username'),
      fromSecret('REGISTRY_PASSWORD', basicAuthSecretName, 'password'),
      { name: 'CAUDAL_SCHEMA_REGISTRY_USER_INFO', value: '$(REGISTRY_USERNAME):$(REGISTRY_PASSWORD)' },
    );
  if (tokenSecretName !== undefined)
    variables.push(fromSecret('CAUDAL_SCHEMA_REGISTRY_TOKEN', tokenSecretName, 'token'));
  if (caSecretName !== undefined)
    variables.push({ name: 'CAUDAL_SCHEMA_REGISTRY_CA', value: `${registryFolder}/ca.crt` });
  return variables;
}

/** Kubernetes would replace `$(NAME)` in a value by another variable, and `$$` by `$`. */
const literal = (value: string): string => value.split('$').join('$$');

/** Variables instead of flags, so that the template of the spec can replace each of them. */
function variablesOf(parts: ConsoleParts): readonly JsonObject[] {
  const { cluster, wanted, listener } = parts;
  const { name, namespace = '' } = cluster.metadata;
  const bootstrap = names.withDomain(cluster, `${names.bootstrapName(name)}.${namespace}.svc`);
  const suffixes = ['', `.${namespace}`, `.${namespace}.svc`];
  const hosts = [...suffixes, `.${namespace}.svc.${cluster.spec.clusterDomain ?? 'cluster.local'}`].map(
    (suffix) => names.consoleName(name) + suffix,
  );
  const values = {
    CAUDAL_BOOTSTRAP_SERVERS: addressOf({ host: bootstrap, port: listener.port }),
    CAUDAL_CONSOLE_COMMAND_CONFIG: `${configFolder}/client.properties`,
    CAUDAL_CONSOLE_CLUSTER_NAME: wanted.clusterName ?? `${namespace}/${name}`,
    CAUDAL_CONSOLE_LISTEN: addressOf({ host: parts.usesIpv6 === true ? '::' : '0.0.0.0', port: consolePort }),
    CAUDAL_CONSOLE_ALLOWED_HOSTS: [...hosts, ...(wanted.allowedHosts ?? [])].join(),
    CAUDAL_CONSOLE_TRUSTED_PROXIES: wanted.trustedProxies?.join(),
    CAUDAL_CONSOLE_PATH_PREFIX: wanted.pathPrefix,
    CAUDAL_CONSOLE_PUBLIC_URL: consoleAddresses(parts).publicUrl,
    CAUDAL_CONSOLE_ALLOW_WRITES: wanted.allowWrites === true ? 'true' : undefined,
    CAUDAL_CONSOLE_READ_ONLY: wanted.allowWrites === false ? 'true' : undefined,
    ...signOnVariables(cluster),
  };
  return [
    ...Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [{ name: key, value: literal(value) }],
    ),
    ...(wanted.schemaRegistry === undefined ? [] : registryVariables(wanted.schemaRegistry)),
  ];
}

function podSpec(parts: ConsoleParts): JsonObject {
  const { cluster, wanted, defaults } = parts;
  const { imagePullPolicy, template } = cluster.spec;
  const imagePullSecrets = template?.spec?.['imagePullSecrets'];
  const secretName = wanted.schemaRegistry?.caSecretName;
  const fieldRef = { fieldPath: `metadata.annotations['${configAnnotation}']` };
  const mounts = [
    {
      name: 'config',
      mountPath: configFolder,
      downwardAPI: { items: [{ path: 'client.properties', fieldRef }] },
    },
    // The Secret may also have a private key.
    ...(secretName === undefined
      ? []
      : [
          {
            name: 'registry-ca',
            mountPath: registryFolder,
            secret: { secretName, items: [{ key: 'ca.crt', path: 'ca.crt' }] },
          },
        ]),
    ...signOnMounts(cluster),
  ];
  const probe = (path: string, periodSeconds: number, failureThreshold: number): JsonObject => ({
    httpGet: { path, port: consolePort },
    timeoutSeconds: 5,
    periodSeconds,
    failureThreshold,
  });
  return {
    automountServiceAccountToken: false,
    // Otherwise variables for Services in the namespace could be mistaken for settings.
    enableServiceLinks: false,
    securityContext: podSecurity(defaults),
    ...(imagePullSecrets === undefined ? {} : { imagePullSecrets }),
    containers: [
      {
        name: container,
        image: consoleImage(parts),
        ...(imagePullPolicy === undefined ? {} : { imagePullPolicy }),
        args: ['console'],
        env: variablesOf(parts),
        ports: [{ name: 'http', containerPort: consolePort, protocol: 'TCP' }],
        ...(wanted.resources === undefined ? {} : { resources: wanted.resources }),
        startupProbe: probe('/livez', 1, 120),
        livenessProbe: probe('/livez', 10, 6),
        readinessProbe: probe('/readyz', 5, 3),
        terminationMessagePolicy: 'FallbackToLogsOnError',
        securityContext: containerSecurity,
        volumeMounts: mounts.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
      },
    ],
    volumes: mounts.map(({ mountPath: _path, ...volume }) => volume),
  };
}

export function consoleDeployment(parts: ConsoleParts): ConsoleDeployment {
  const { cluster, wanted, secretVersions = [] } = parts;
  const { name } = cluster.metadata;
  const { metadata, spec: additions } = wanted.template ?? {};
  const labels = { ...metadata?.labels, ...names.labelsOf(name, names.consoleComponent) };
  const annotations = {
    ...metadata?.annotations,
    [configAnnotation]: clientProperties(parts),
    ...(secretVersions.length > 0 && { [secretsAnnotation]: secretVersions.join() }),
  };
  const spec = withRequests(mergeOver(podSpec(parts), additions), container, defaultRequests);
  const mark = { [names.templateAnnotation]: fingerprintOf([labels, annotations, spec]) };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: names.metadataFor(cluster, names.consoleName(name), names.consoleComponent),
    spec: {
      replicas: Math.min(cluster.spec.replicas, 1),
      selector: { matchLabels: names.consoleSelector(name) },
      template: { metadata: { labels, annotations: { ...annotations, ...mark } }, spec },
    },
  };
}
