/** SASL for tests: an identity provider with one key, the settings of a listener, and our own client with a login. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type CryptoKey,
  exportJWK,
  generateKeyPair,
  type JWK,
  type JWSHeaderParameters,
  type JWTPayload,
  SignJWT,
} from 'jose';
import { systemClientPorts } from '../../common/os/client-ports.ts';
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import type { SaslMechanism } from '../../common/peer/sasl/mechanisms.ts';
import { secureNetwork } from '../../common/peer/secure-network.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ownClient } from './own-client.ts';

export type Settings = Readonly<Record<string, string>>;

export interface ServedProvider {
  readonly url: string;
  /** The path of each request. */
  readonly requests: readonly string[];
  close(): void;
}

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
  token(claims: JWTPayload, header: JWSHeaderParameters = { kid: this.publicKey.kid! }): Promise<string> {
    const now = Math.floor(Date.now() / 1000);
    const usual = { iss: IdentityProvider.issuer, aud: IdentityProvider.audience, iat: now, exp: now + 3600 };
    return new SignJWT({ ...usual, ...claims })
      .setProtectedHeader({ ...header, alg: 'RS256' })
      .sign(this.#privateKey);
  }

  /** Serves `/keys`, and `/token` for clients whose secret is their id with `-secret`. The caller closes it. */
  async serve(tls?: ServerOptions): Promise<ServedProvider> {
    const requests: string[] = [];
    const answer: RequestListener = (request, response) => {
      requests.push(request.url ?? '');
      const send = (body: object): void =>
        void response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
      const [sub, secret] = atob(request.headers.authorization?.slice('Basic '.length) ?? '').split(':');
      if (request.url === '/keys') send({ keys: [this.publicKey] });
      else if (request.url === '/moved') response.writeHead(302, { location: '/keys' }).end();
      else if (sub === undefined || secret !== `${sub}-secret`) response.writeHead(401).end('{}');
      else void this.token({ sub }).then((token) => send({ access_token: token, expires_in: 3600 }));
    };
    const server = tls === undefined ? createServer(answer) : createSecureServer(tls, answer);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return { url, requests, close: () => server.close().closeAllConnections() };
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

/** Arguments of a broker that give a new cluster this user, for both mechanisms. */
export const scramArguments = (name: string, password: string): string[] =>
  [256, 512].flatMap((bits) => ['--add-scram', `SCRAM-SHA-${bits}=[name=${name},password=${password}]`]);

/** The sum of the series of `caudal_logins_total` with these labels, at the admin endpoint `admin`. */
export async function loginCount(admin: string, labels: Settings): Promise<number> {
  const lines = (await (await fetch(`http://${admin}/metrics`)).text()).split('\n');
  const parts = [
    'caudal_logins_total{',
    ...Object.entries(labels).map(([name, value]) => `${name}="${value}"`),
  ];
  return lines
    .filter((line) => parts.every((part) => line.includes(part)))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
