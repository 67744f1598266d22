/** SASL for tests: an identity provider with one key, the settings of a listener, and our own client with a login. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CryptoKey, exportJWK, generateKeyPair, type JWK, type JWTPayload, SignJWT } from 'jose';
import { systemClientPorts } from '../../broker/os/client-ports.ts';
import { jaasLine } from '../../broker/peer/sasl/jaas.ts';
import type { SaslMechanism } from '../../broker/peer/sasl/mechanisms.ts';
import { secureNetwork } from '../../broker/peer/secure-network.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ownClient } from './own-client.ts';

export type Settings = Readonly<Record<string, string>>;

export class IdentityProvider {
  static readonly issuer = 'https://login.example';
  static readonly audience = 'caudal';
  readonly publicKey: JWK;
  readonly #privateKey: CryptoKey;

  private constructor(publicKey: JWK, privateKey: CryptoKey) {
    this.publicKey = publicKey;
    this.#privateKey = privateKey;
  }

  static async create(kid = 'first'): Promise<IdentityProvider> {
    const { publicKey, privateKey } = await generateKeyPair('RS256');
    return new IdentityProvider({ ...(await exportJWK(publicKey)), kid }, privateKey);
  }

  /** Returns a token that is valid for an hour, unless `claims` say otherwise. */
  token(claims: JWTPayload): Promise<string> {
    const now = Math.floor(Date.now() / 1000);
    const usual = { iss: IdentityProvider.issuer, aud: IdentityProvider.audience, iat: now, exp: now + 3600 };
    return new SignJWT({ ...usual, ...claims })
      .setProtectedHeader({ alg: 'RS256', kid: this.publicKey.kid! })
      .sign(this.#privateKey);
  }

  /** Writes the public key into `folder`, and returns the settings of a broker that trusts it. */
  async brokerSettings(folder: string): Promise<Settings> {
    const file = join(folder, 'jwks.json');
    await writeFile(file, JSON.stringify({ keys: [this.publicKey] }));
    return {
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(file).href,
      'sasl.oauthbearer.expected.issuer': IdentityProvider.issuer,
      'sasl.oauthbearer.expected.audience': IdentityProvider.audience,
    };
  }
}

/** The settings of a client that logs in with a password. */
export const passwordLogin = (mechanism: SaslMechanism, username: string, password: string): Settings => ({
  'sasl.mechanism': mechanism,
  'sasl.jaas.config': jaasLine(mechanism, { username, password }),
});

/** Our own client for a SASL_PLAINTEXT listener. The caller closes it. */
export async function saslClient(bootstrap: string, login: Settings): Promise<Cluster> {
  const ports = systemClientPorts();
  const settings = new Map(Object.entries(login));
  const network = await secureNetwork(ports, {
    protocol: 'SASL_PLAINTEXT',
    settings: () => settings,
    role: 'client',
  });
  return ownClient(bootstrap, { ports: { ...ports, network } });
}
