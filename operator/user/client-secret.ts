/** The content of the Secret of a User: everything that a client needs, as single values and as a ready `client.properties`. */
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import type { StringMap } from '../api/schema.ts';
import type { ListenerStatus } from '../api/v1alpha1/listener.ts';
import type { SchemaRegistryStatus } from '../api/v1alpha1/schema-registry.ts';
import type { KeyPair } from '../runtime/cryptography.ts';

export interface ClientSecretParts {
  readonly name: string;
  readonly listener: ListenerStatus;
  /** In PEM. Empty if clients trust the issuer anyway. A listener with its own certificate has other authorities. */
  readonly trusted: string;
  /** The password, or the certificate with its key. */
  readonly credential: string | KeyPair;
  readonly registry?: SchemaRegistryStatus | undefined;
}

interface Texts {
  /** Keys of the Secret. */
  readonly values: StringMap;
  /** Lines of `client.properties`. */
  readonly properties: StringMap;
}

const mechanism = 'SCRAM-SHA-512';

export function clientSecretTexts(parts: ClientSecretParts): StringMap {
  const { name, listener, credential } = parts;
  const trusted = listener.trustedCertificates ?? parts.trusted;
  const { bootstrapServers, securityProtocol = 'PLAINTEXT' } = listener;
  const values: Record<string, string> = {
    'bootstrap.servers': bootstrapServers,
    'security.protocol': securityProtocol,
  };
  if (typeof credential === 'string') {
    values['sasl.mechanism'] = mechanism;
    values['sasl.jaas.config'] = jaasLine(mechanism, { username: name, password: credential });
  }
  // The certificates are inline, so the file works wherever it is mounted.
  const properties = { ...values };
  if (securityProtocol.endsWith('SSL') && trusted !== '') {
    values['ca.crt'] = trusted;
    properties['ssl.truststore.type'] = 'PEM';
    properties['ssl.truststore.certificates'] = trusted;
  }
  if (typeof credential === 'string') values['password'] = credential;
  else {
    values['tls.crt'] = credential.certificate;
    values['tls.key'] = credential.key;
    properties['ssl.keystore.type'] = 'PEM';
    properties['ssl.keystore.certificate.chain'] = credential.certificate;
    properties['ssl.keystore.key'] = credential.key;
  }
  const registry = registryTexts(parts);
  const lines = Object.entries({ ...properties, ...registry.properties }).map(
    ([key, value]) => `${key}=${escaped(value)}\n`,
  );
  const authorities = [...new Set([values['ca.crt'], registry.values['ca.crt']])].join('');
  return {
    ...values,
    ...registry.values,
    ...(authorities !== '' && { 'ca.crt': authorities }),
    username: name,
    'client.properties': lines.join(''),
  };
}

/** The settings of Confluent's serializers. A User that cannot log in to the registry gets none. */
function registryTexts(parts: ClientSecretParts): Texts {
  const { name, credential, registry } = parts;
  const trusted = registry?.trustedCertificates ?? parts.trusted;
  const own = typeof credential === 'string' ? 'scram-sha-512' : 'tls';
  if (registry === undefined || (registry.authentication ?? own) !== own)
    return { values: {}, properties: {} };
  const hasLogin = registry.authentication !== undefined;
  const values: Record<string, string> = { 'schema.registry.url': registry.url };
  if (hasLogin && typeof credential === 'string') {
    values['basic.auth.credentials.source'] = 'USER_INFO';
    values['basic.auth.user.info'] = `${name}:${credential}`;
  }
  const properties = { ...values };
  if (registry.url.startsWith('https:') && trusted !== '') {
    values['ca.crt'] = trusted;
    properties['schema.registry.ssl.truststore.type'] = 'PEM';
    properties['schema.registry.ssl.truststore.certificates'] = trusted;
  }
  if (hasLogin && typeof credential !== 'string') {
    properties['schema.registry.ssl.keystore.type'] = 'PEM';
    properties['schema.registry.ssl.keystore.certificate.chain'] = credential.certificate;
    properties['schema.registry.ssl.keystore.key'] = credential.key;
  }
  return { values, properties };
}

/** Java reads properties as ISO 8859-1, so all other characters than printable ASCII are escaped. */
const escaped = (value: string): string =>
  value
    .replaceAll('\\', '\\\\')
    .replaceAll('\n', '\\n')
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
