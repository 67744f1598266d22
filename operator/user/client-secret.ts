/** The content of the Secret of a User: everything that a client needs, as single values and as a ready `client.properties`. */
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import type { StringMap } from '../api/schema.ts';
import type { ListenerStatus } from '../api/v1alpha1/listener.ts';
import type { KeyPair } from '../runtime/cryptography.ts';

export interface ClientSecretParts {
  readonly name: string;
  readonly listener: ListenerStatus;
  /** In PEM. Empty if clients trust the issuer anyway. */
  readonly trusted: string;
  /** The password, or the certificate with its key. */
  readonly credential: string | KeyPair;
}

const mechanism = 'SCRAM-SHA-512';

export function clientSecretTexts({ name, listener, trusted, credential }: ClientSecretParts): StringMap {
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
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${escaped(value)}\n`);
  return { ...values, username: name, 'client.properties': lines.join('') };
}

/** Java reads properties as ISO 8859-1, so all other characters than printable ASCII are escaped. */
const escaped = (value: string): string =>
  value
    .replaceAll('\\', '\\\\')
    .replaceAll('\n', '\\n')
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
