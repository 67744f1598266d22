/** How a client secures its connections, and the same as the properties of the Java client and of librdkafka. */
import type { SecurityProtocol } from '../../../common/base/security-protocol.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import type { SaslMechanism } from '../../../common/peer/sasl/mechanisms.ts';

export interface ClientSecurity {
  readonly protocol: SecurityProtocol;
  /** All files are PEM. */
  readonly authorityFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
  /** The key and the certificate in one file. */
  readonly pemFile?: string;
  readonly mechanism?: SaslMechanism;
  readonly username?: string;
  readonly password?: string;
  /** For clients that get their token from the application. */
  readonly token?: string;
  /** For clients that fetch their token themselves, with the user and the password. */
  readonly tokenUrl?: string;
}

export const noSecurity: ClientSecurity = { protocol: 'PLAINTEXT' };

export function javaProperties(security: ClientSecurity): Record<string, string> {
  const {
    protocol,
    authorityFile,
    pemFile,
    mechanism,
    username = '',
    password = '',
    tokenUrl = '',
  } = security;
  return {
    'security.protocol': protocol,
    ...(authorityFile && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': authorityFile }),
    ...(pemFile && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': pemFile }),
    ...(mechanism && {
      'sasl.mechanism': mechanism,
      'sasl.jaas.config': jaasLine(mechanism, { username, password }),
    }),
    ...(mechanism === 'OAUTHBEARER' && {
      'sasl.jaas.config': jaasLine(mechanism, { clientId: username, clientSecret: password }),
      'sasl.oauthbearer.token.endpoint.url': tokenUrl,
      'sasl.login.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
    }),
  };
}

export function librdkafkaProperties(security: ClientSecurity): Record<string, string> {
  const { protocol, authorityFile, certificateFile = '', keyFile, mechanism } = security;
  const { username = '', password = '', tokenUrl = '' } = security;
  return {
    'security.protocol': protocol,
    ...(authorityFile && { 'ssl.ca.location': authorityFile }),
    ...(keyFile && { 'ssl.key.location': keyFile, 'ssl.certificate.location': certificateFile }),
    ...(mechanism && { 'sasl.mechanism': mechanism, 'sasl.username': username, 'sasl.password': password }),
    ...(mechanism === 'OAUTHBEARER' && {
      'sasl.oauthbearer.method': 'oidc',
      'sasl.oauthbearer.client.id': username,
      'sasl.oauthbearer.client.secret': password,
      'sasl.oauthbearer.token.endpoint.url': tokenUrl,
    }),
  };
}
