/**
 * GET requests to the admin endpoint of a broker.
 *
 * In the container of a broker, its variables name the port and the file of tokens. That file is used only while no option names another
 * address, so a token never goes to another host by accident.
 */
import { existsSync } from 'node:fs';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';

import { readTextFile } from '../../common/os/text-file.ts';
import type { HttpAnswer, HttpCall } from '../../common/os/tls/https-request.ts';
import { clusterAccess } from '../commands/cluster-choice.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';

export interface AdminOptions {
  readonly admin?: string;
  readonly tokenFile?: string;
  readonly commandConfig?: string;
  readonly timeout: number;
}

function urlOf({ admin }: AdminOptions, path: string): URL {
  // A listener on all interfaces is reached through loopback.
  const own = (process.env['CAUDAL_ADMIN_LISTENER'] || ':9644').replace(
    /^(0\.0\.0\.0|\[::\]|):/,
    '127.0.0.1:',
  );
  const address = admin ?? own;
  const url = URL.parse(path, address.includes('://') ? address : `http://${address}`);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username + url.password !== '')
    throw new UsageError('--admin must be HOST:PORT, or an http or https URL without a password');
  return url;
}

/** A line of the file is a token, or ROLE NAME TOKEN as in admin.token.file. */
function tokenOf({ admin, tokenFile }: AdminOptions): string | undefined {
  const ofBroker =
    process.env['CAUDAL_ADMIN_TOKEN_FILE'] || process.env['BROKER_ADMIN_TOKEN_FILE'] || undefined;
  const file = tokenFile ?? (admin === undefined ? ofBroker : undefined);
  if (file === undefined) return undefined;
  const lines = readTextFile(file)
    .split('\n')
    .map((line) => line.trim());
  const token = lines
    .find((line) => line !== '' && !line.startsWith('#'))
    ?.split(/\s+/)
    .at(-1);
  if (token === undefined || !/^[!-~]+$/.test(token)) throw new CommandError(`${file} has no token`);
  return token;
}

/**
 * The TLS settings for the broker of this pod, if it has TLS. The operator then mounts the certificates
 * beside the tokens. They do not name loopback, but their authority signs only the servers of this cluster.
 */
function podTlsSettings({ admin }: AdminOptions): ReadonlyMap<string, string> | undefined {
  const tokens = process.env['BROKER_ADMIN_TOKEN_FILE'];
  if (admin !== undefined || !tokens) return undefined;
  const authority = join(dirname(tokens), '../caudal-certificates/cluster-ca.crt');
  if (!existsSync(authority)) return undefined;
  return new Map([
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.certificates', readTextFile(authority)],
    ['ssl.endpoint.identification.algorithm', ''],
  ]);
}

async function plainRequest(url: URL, { headers, timeoutMs }: HttpCall): Promise<HttpAnswer> {
  const options = { headers, agent: false, signal: AbortSignal.timeout(timeoutMs) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end();
  });
  return { status: response.statusCode ?? 0, body: await text(response) };
}

async function secureRequest(
  url: URL,
  call: HttpCall,
  commandConfig: string | undefined,
  defaults: ReadonlyMap<string, string> = new Map(),
): Promise<HttpAnswer> {
  const { httpsRequest } = await import('../../common/os/tls/https-request.ts');
  const { TlsContexts } = await import('../../common/os/tls/contexts.ts');
  const settings = commandConfig === undefined ? defaults : (await clusterAccess({ commandConfig })).settings;
  return httpsRequest(url, call, new TlsContexts({ side: 'client', settings: () => settings }).current());
}

async function ask(options: AdminOptions, path: string): Promise<HttpAnswer> {
  const url = urlOf(options, path);
  // Health and metrics are open, and must work while the file of tokens is broken.
  const token = path.startsWith('/v1/') ? tokenOf(options) : undefined;
  const podTls = token === undefined ? undefined : podTlsSettings(options);
  if (podTls !== undefined) url.protocol = 'https:';
  const call = {
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    timeoutMs: options.timeout,
  };
  try {
    return await (url.protocol === 'https:'
      ? secureRequest(url, call, options.commandConfig, podTls)
      : plainRequest(url, call));
  } catch (error) {
    const { name, message, code } = error as NodeJS.ErrnoException;
    const reason = name === 'AbortError' ? 'no response in time' : message || code;
    throw new CommandError(
      `cannot ask ${url.origin}: ${reason}; --admin names the admin endpoint of a broker`,
    );
  }
}

function fieldsOf(body: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(body) as object) };
  } catch {
    return {};
  }
}

function refusalOf({ status, body }: HttpAnswer): CommandError {
  const { detail } = fieldsOf(body);
  if (typeof detail !== 'string')
    return new CommandError(
      `the answer (status ${status}) is not that of a broker's admin endpoint; check --admin`,
    );
  const hint = status === 401 || status === 403 ? '; see --token-file and --admin' : '';
  return new CommandError(`${detail.replace(/\.$/, '')} (status ${status})${hint}`);
}

export async function adminText(options: AdminOptions, path: string): Promise<string> {
  const answer = await ask(options, path);
  if (answer.status !== 200) throw refusalOf(answer);
  return answer.body;
}

/** A response with `field` is an answer, whatever its status: a broker that is not ready sends its checks with 503. */
export async function adminJson<T>(options: AdminOptions, path: string, field: keyof T & string): Promise<T> {
  const answer = await ask(options, path);
  const fields = fieldsOf(answer.body);
  if (!(field in fields)) throw refusalOf(answer);
  return fields as T;
}
