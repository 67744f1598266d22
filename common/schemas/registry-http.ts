/**
 * GET requests to a schema registry, with the settings of Confluent's clients. No redirect is followed, so requests and credentials
 * go only to the configured addresses. After a failure of all addresses, requests fail at once for a short time.
 */
import { Agent, get, type IncomingMessage } from 'node:http';
import { get as getTls, Agent as TlsAgent } from 'node:https';

import type { SecuritySettings } from '../base/security-protocol.ts';
import { avoidCertificateCrash } from '../os/tls/peer-certificate.ts';
import { loadIdentity, loadTrusted, readStoreBytes, settingOf } from '../os/tls/stores.ts';
import { SchemaError } from './codec.ts';
import { schemaBytesMax } from './limits.ts';

export interface RegistryTiming {
  readonly timeoutMs: number;
  /** The time for which a failure is remembered. */
  readonly retryAfterMs: number;
  readonly now: () => number;
}

const prefix = 'schema.registry.';
const socketsMax = 8;

function urlOf(text: string): URL {
  const url = URL.parse(text.trim());
  // The text may contain a password.
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new SchemaError(
      'the address of the schema registry must start with http:// or https://',
      'settings',
    );
  return url;
}

const authSetting = (settings: SecuritySettings, name: string): string | undefined =>
  settingOf(settings, prefix + name) ?? settingOf(settings, name);

/** Confluent Cloud needs these headers beside an OAuth token. */
const bearerHeaders: Readonly<Record<string, string>> = {
  'bearer.auth.logical.cluster': 'target-sr-cluster',
  'bearer.auth.identity.pool.id': 'confluent-identity-pool-id',
};

function bearerHeadersOf(settings: SecuritySettings): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [name, header] of Object.entries(bearerHeaders)) {
    const value = authSetting(settings, name);
    if (value === undefined) continue;
    if (!/^[ -~]+$/.test(value)) throw new Error(`${name} has a character that is not allowed`);
    headers[header] = value;
  }
  return headers;
}

const credentialSources = [
  { name: 'bearer.auth.credentials.source', supported: ['STATIC_TOKEN'], instead: 'bearer.auth.token' },
  { name: 'basic.auth.credentials.source', supported: ['URL', 'USER_INFO'], instead: 'basic.auth.user.info' },
] as const;

/** A file for Confluent's clients can name a source of credentials that Caudal lacks. That matters only if the registry refuses. */
function refusalHintOf(settings: SecuritySettings): string {
  for (const { name, supported, instead } of credentialSources) {
    const source = authSetting(settings, name);
    const isSupported = source === undefined || supported.some((one) => one === source);
    if (!isSupported && authSetting(settings, instead) === undefined)
      return `; ${name}=${source} is not supported: set ${instead}`;
  }
  return '';
}

function authorizationOf(settings: SecuritySettings, url: URL): Readonly<Record<string, string>> {
  const token = authSetting(settings, 'bearer.auth.token');
  const inUrl = url.username === '' ? undefined : decodeURIComponent(`${url.username}:${url.password}`);
  const userInfo = inUrl ?? authSetting(settings, 'basic.auth.user.info');
  if (token !== undefined && userInfo !== undefined) throw new Error('set a token or a password, not both');
  if (token !== undefined && !/^[!-~]+$/.test(token))
    throw new Error('the token has a character that is not allowed');
  if (token !== undefined) return { authorization: `Bearer ${token}`, ...bearerHeadersOf(settings) };
  return userInfo === undefined ? {} : { authorization: `Basic ${Buffer.from(userInfo).toString('base64')}` };
}

function tlsAgentOf(settings: SecuritySettings): Agent {
  const ssl = new Map(
    [...settings]
      .filter(([name]) => name.startsWith(`${prefix}ssl.`))
      .map(([name, text]) => [name.slice(prefix.length), text]),
  );
  const stores = readStoreBytes(ssl);
  const identity = loadIdentity(ssl, stores);
  avoidCertificateCrash();
  return new TlsAgent({
    maxSockets: socketsMax,
    ca: loadTrusted(ssl, stores)?.map(String),
    key: identity?.key.export({ type: 'pkcs8', format: 'pem' }),
    cert: identity?.chain.join(''),
  });
}

interface RegistryAddress {
  /** Has no credentials, and no slash at the end. */
  readonly base: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly agent: Agent;
}

function addressOf(text: string, settings: SecuritySettings): RegistryAddress {
  const url = urlOf(text);
  const base = url.origin + url.pathname.replace(/\/$/, '');
  try {
    const accept = 'application/vnd.schemaregistry.v1+json, application/json';
    const agent = url.protocol === 'https:' ? tlsAgentOf(settings) : new Agent({ maxSockets: socketsMax });
    return { base, url: new URL(base), headers: { accept, ...authorizationOf(settings, url) }, agent };
  } catch (error) {
    throw new SchemaError(`schema registry ${base}: ${(error as Error).message}`, 'settings');
  }
}

async function jsonOf(response: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > schemaBytesMax)
      throw new SchemaError(`a response of the schema registry exceeds ${schemaBytesMax} bytes`);
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    throw new Error('its response is not JSON; check the address');
  }
}

export class RegistryHttp {
  readonly #addresses: readonly RegistryAddress[];
  readonly #timing: RegistryTiming;
  readonly #refusalHint: string;
  #outage: { readonly error: SchemaError; readonly untilMs: number } | undefined;

  constructor(settings: SecuritySettings, timing: RegistryTiming) {
    this.#addresses = (settings.get(`${prefix}url`) ?? '')
      .split(',')
      .map((text) => addressOf(text, settings));
    this.#timing = timing;
    this.#refusalHint = refusalHintOf(settings);
  }

  get url(): string {
    return this.#addresses.map(({ base }) => base).join();
  }

  /** `what` names the resource in errors. */
  async get(path: string, what: string): Promise<unknown> {
    const { now, retryAfterMs, timeoutMs } = this.#timing;
    if (this.#outage !== undefined && now() < this.#outage.untilMs) throw this.#outage.error;
    const failures: string[] = [];
    for (const address of this.#addresses) {
      const signal = AbortSignal.timeout(timeoutMs);
      try {
        return await this.#request(address, { path, what, signal });
      } catch (error) {
        if (error instanceof SchemaError) throw error;
        const { message, code } = error as NodeJS.ErrnoException;
        const reason = signal.aborted ? `no response in ${timeoutMs / 1000} s` : message || code;
        failures.push(`the schema registry ${address.base} is not available: ${reason}`);
      }
    }
    this.#outage = {
      error: new SchemaError(failures.join('; '), 'unavailable'),
      untilMs: now() + retryAfterMs,
    };
    throw this.#outage.error;
  }

  async #request(
    { url, headers, agent }: RegistryAddress,
    { path, what, signal }: { readonly path: string; readonly what: string; readonly signal: AbortSignal },
  ): Promise<unknown> {
    // The path is not parsed as a URL, which would resolve a subject with the name `..`.
    const options = { path: `${url.pathname.replace(/\/$/, '')}/${path}`, headers, agent, signal };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (url.protocol === 'https:' ? getTls : get)(url, options, resolve).on('error', reject);
    });
    const status = response.statusCode ?? 0;
    if (status === 200) return jsonOf(response);
    response.destroy();
    if (status === 404 || status === 422)
      throw new SchemaError(`the schema registry has no ${what}`, 'unknown');
    if (status === 401) throw new Error(`it needs other credentials (HTTP 401)${this.#refusalHint}`);
    if (status >= 300 && status < 400)
      throw new Error(`it redirects (HTTP ${status}); give the final address`);
    // A status below 502, except 429, may concern only one schema, so other requests go on.
    if (status < 502 && status !== 429)
      throw new SchemaError(`the schema registry answers HTTP ${status} for ${what}`, 'unavailable');
    throw new Error(`HTTP ${status}`);
  }
}
