/**
 * The settings of the brokers for TLS, authentication and authorization. They only name files of a Secret, so certificates change without
 * a restart.
 */
import type { StringMap } from '../../api/schema.ts';
import type { ClientCaSecretRef, ListenerProtocol, ListenerSpec } from '../../api/v1alpha1/listener.ts';
import type { OidcSpec } from '../../api/v1alpha1/oidc.ts';
import type { NodeTls } from '../../api/v1alpha1/security.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import * as names from '../objects/names.ts';
import { allowedUrlSettings, takesTokens, tokenSettings } from './oidc-settings.ts';

type Entries = readonly (readonly [string, string])[];

export function protocolOf({ tls = false, authentication }: ListenerSpec): ListenerProtocol {
  if (authentication === 'scram-sha-512' || authentication === 'oauth')
    return tls ? 'SASL_SSL' : 'SASL_PLAINTEXT';
  return tls ? 'SSL' : 'PLAINTEXT';
}

/** `owner` and `trusted` are the names of files in the Secret (broker-certificates.ts). */
const tlsSettings = (owner: string, trusted?: string): Entries => [
  ['ssl.keystore.type', 'PEM'],
  ['ssl.keystore.location', `${names.certificatesFolder}/${owner}.crt`],
  ['ssl.keystore.key.location', `${names.certificatesFolder}/${owner}.key`],
  ['ssl.client.auth', trusted === undefined ? 'none' : 'required'],
  ...(trusted === undefined
    ? []
    : ([
        ['ssl.truststore.type', 'PEM'],
        ['ssl.truststore.location', `${names.certificatesFolder}/${trusted}.crt`],
      ] as const)),
];

const ofListener = (listener: string, entries: Entries): Entries =>
  entries.map(([name, value]) => [`listener.name.${listener.toLowerCase()}.${name}`, value]);

/** The schema allows no other character with a meaning in a regular expression. */
const patternOf = (name: string): string => name.replaceAll('.', '[.]').replace('*', '.*');

/**
 * An authority can sign any name, so the broker refuses each subject that this rule does not match. It never matches those of brokers
 * and the operator, which are super users. The principal stays the whole subject.
 */
function acceptedSubjects({ userNames }: ClientCaSecretRef): string {
  const unreserved = `(?!.*,O=${patternOf(names.organization)}$)`;
  const listed = userNames && `(?=(?:.*,)?CN=(?:${userNames.map(patternOf).join('|')})(?:,|$))`;
  return `RULE:^${unreserved}${listed ?? ''}(.+)$/$1/`;
}

function clientTlsSettings(listener: ListenerSpec): Entries {
  const { name, authentication, certificateSecretRef, clientCaSecretRef } = listener;
  const owner = certificateSecretRef === undefined ? 'listeners' : names.listenerFile(name);
  if (clientCaSecretRef === undefined)
    return tlsSettings(owner, authentication === 'tls' ? 'clients-ca' : undefined);
  return [
    ...tlsSettings(owner, `${names.listenerFile(name)}-clients`),
    ['ssl.principal.mapping.rules', acceptedSubjects(clientCaSecretRef)],
  ];
}

function clientSettings(listener: ListenerSpec, oidc: OidcSpec | undefined): Entries {
  const { name, tls, authentication } = listener;
  const mechanisms = [
    ...(authentication === 'scram-sha-512' ? ['SCRAM-SHA-512'] : []),
    ...(takesTokens(listener) ? ['OAUTHBEARER'] : []),
  ];
  return ofListener(name, [
    ...(tls === true ? clientTlsSettings(listener) : []),
    ...(mechanisms.length === 0 ? [] : ([['sasl.enabled.mechanisms', mechanisms.join()]] as const)),
    ...(oidc !== undefined && takesTokens(listener) ? tokenSettings(oidc) : []),
  ]);
}

function authorizationSettings({ spec: { security } }: BrokerCluster): Entries {
  if (security?.authorization !== true) return [];
  const own = [names.brokerSubject, names.operatorSubject].map(
    (name) => `CN=${name},O=${names.organization}`,
  );
  return [
    ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    ['super.users', [...own, ...(security.superUsers ?? [])].map((name) => `User:${name}`).join(';')],
  ];
}

/** The quorum keeps its port, since the addresses of the voters are in the metadata, and so in volumes and backups. */
const transitions: Readonly<Record<NodeTls, string>> = {
  Offered: 'accept',
  Used: 'connect',
  Required: 'off',
};

export const securitySettings = (cluster: BrokerCluster, nodeTls: NodeTls): Entries => [
  ...cluster.spec.listeners.flatMap((listener) => clientSettings(listener, cluster.spec.security?.oidc)),
  ...allowedUrlSettings(cluster.spec.security?.oidc, cluster.spec.config),
  ...ofListener(names.interBrokerListener, tlsSettings('broker', 'cluster-ca')),
  ...ofListener(names.controllerListener, [
    ...tlsSettings('broker', 'cluster-ca'),
    ['ssl.transition', transitions[nodeTls]],
  ]),
  ...ofListener('admin', tlsSettings('broker')),
  ['admin.ssl.enable', 'true'],
  // Access rules must wait until all brokers prove their identity.
  ...(nodeTls === 'Required' ? authorizationSettings(cluster) : []),
];

/** These settings change with the pod template, which also mounts their files. They are never changed in a running broker. */
export const isSecuritySetting = (name: string): boolean =>
  /^listener\.name\.[^.]+\..*\b(ssl|sasl|caudal\.oauthbearer)\.|^(super\.users|authorizer\.class\.name)$/.test(
    name,
  );

const markNames = [
  names.nodeTlsAnnotation,
  names.securityAnnotation,
  names.authorizationAnnotation,
  names.providerCaAnnotation,
];

/** Returns the annotations of a pod with these settings. */
export const securityMarks = (
  settings: ReadonlyMap<string, string>,
  nodeTls: NodeTls | undefined,
): StringMap => {
  const chosen = [...settings].filter(([name]) => isSecuritySetting(name)).toSorted();
  return {
    ...(nodeTls === undefined ? {} : { [names.nodeTlsAnnotation]: nodeTls }),
    ...(chosen.length === 0 ? {} : { [names.securityAnnotation]: fingerprintOf([nodeTls, chosen]) }),
    ...(settings.has('authorizer.class.name') ? { [names.authorizationAnnotation]: 'true' } : {}),
  };
};

/** Picks these marks from all annotations of a pod. */
export const securityMarksIn = (annotations: StringMap): StringMap =>
  Object.fromEntries(Object.entries(annotations).filter(([name]) => markNames.includes(name)));
