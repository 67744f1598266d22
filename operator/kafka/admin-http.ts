/**
 * JSON requests to the admin endpoints of the brokers. Responses are not validated; the caller must do that.
 *
 * Two errors are possible:
 * - BrokersUnavailableError: no connection, a timeout, a response that is too large or not JSON, and the statuses 5xx, 429, 401 and 403.
 *   A broker may get a new token of the operator later than the operator itself.
 * - BrokerRefusal: any other 4xx, with the message from its problem details (RFC 9457).
 */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';

import type { RestoreProgress } from '../../common/admin-api/restore-progress.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../runtime/brokers.ts';

const timeoutMsDefault = 10_000;
/** Maximum size of a response. The response with all groups, members and lags of a large cluster is much smaller. */
export const bodyBytesMax: number = 32 * 1024 * 1024;

const temporaryStatuses: ReadonlySet<number> = new Set([401, 403, 429]);

export interface AdminCredentials {
  readonly token?: string | undefined;
  /** The certificates of the authorities, for https. */
  readonly trusted?: string | undefined;
}

type CredentialSource = (url: string) => Promise<AdminCredentials>;

export interface AskOptions extends AdminCredentials {
  readonly method?: 'GET' | 'POST';
  readonly body?: object;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export class AdminHttp {
  readonly #urls: readonly string[];
  readonly #credentialsFor: CredentialSource;

  /** `urls`: base URLs of the brokers of one cluster, in the order in which they are tried. */
  constructor(urls: readonly string[], credentialsFor: CredentialSource = async () => ({})) {
    this.#credentialsFor = credentialsFor;
    this.#urls = urls;
  }

  get urls(): readonly string[] {
    return this.#urls;
  }

  /** Returns the response of the first available broker. Only BrokersUnavailableError leads to the next broker. */
  async ask(path: string, options: AskOptions = {}): Promise<unknown> {
    let failure: unknown = new BrokersUnavailableError('no address of an admin endpoint is known');
    for (const url of this.#urls) {
      try {
        return await this.askAt(url, path, options);
      } catch (error) {
        if (!(error instanceof BrokersUnavailableError)) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  readonly askAt: typeof askAt = async (url, path, options) =>
    askAt(url, path, { ...options, ...(await this.#credentialsFor(url)) });
}

/** Returns the responses of all available brokers. Rejects like `ask` if there is none. */
export async function askAll(
  { urls, askAt: ask }: Pick<AdminHttp, 'urls' | 'askAt'>,
  path: string,
  options?: AskOptions,
): Promise<readonly unknown[]> {
  const results = await Promise.allSettled(urls.map((url) => ask(url, path, options)));
  const answers = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const refused = results.find((result) => result.status === 'rejected');
  if (answers.length > 0) return answers;
  throw refused?.reason ?? new BrokersUnavailableError('no address of an admin endpoint is known');
}

/**
 * Sends one request to one broker. `path` begins with a slash. Rejects with the two errors in the header of this file, or with the
 * reason of an aborted `signal`.
 */
export async function askAt(url: string, path: string, options: AskOptions = {}): Promise<unknown> {
  const answer = await fetchText(url + path, options);
  if (answer.status >= 500 || temporaryStatuses.has(answer.status)) {
    throw new BrokersUnavailableError(`${url} answered ${answer.status}: ${detailOf(answer.text)}`);
  }
  const value = parsed(answer.text);
  if (answer.status >= 400) throw refusalOf(answer.status, value);
  if (value === undefined) throw new BrokersUnavailableError(`${url} sent a response that is not valid JSON`);
  return value;
}

/** The result of `/livez` or `/readyz`. */
export interface Health {
  readonly state: 'ok' | 'degraded' | 'failed';
  /** One reason for each failed check. */
  readonly reasons: readonly string[];
  /** True if a check reports that a restart can fix it. */
  readonly restartHelps: boolean;
  readonly restore: RestoreProgress | undefined;
}

/** Reads a health endpoint. Status 503 is a valid result: the broker is not healthy. Rejects with BrokersUnavailableError. */
export async function healthAt(url: string, path: string, options: AskOptions = {}): Promise<Health> {
  const { status, text } = await fetchText(url + path, options);
  const { checks } = (parsed(text) ?? {}) as { readonly checks?: unknown };
  if (!Array.isArray(checks)) throw new BrokersUnavailableError(`${url} answered ${status} to ${path}`);
  const parts = checks as readonly Readonly<Record<string, unknown>>[];
  const wrong = parts.filter((part) => part['state'] !== 'ok');
  return {
    state: status >= 400 ? 'failed' : wrong.length > 0 ? 'degraded' : 'ok',
    reasons: wrong.map((part) => `${String(part['name'])}: ${String(part['reason'])}`),
    restartHelps: wrong.some((part) => part['restartHelps'] === true),
    restore: wrong.find((part) => 'restore' in part)?.['restore'] as RestoreProgress | undefined,
  };
}

async function fetchText(
  address: string,
  { method = 'GET', body, timeoutMs = timeoutMsDefault, signal, token, trusted }: AskOptions,
): Promise<{ readonly status: number; readonly text: string }> {
  const limit = AbortSignal.timeout(timeoutMs);
  const options = {
    method,
    signal: signal === undefined ? limit : AbortSignal.any([signal, limit]),
    headers: {
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request =
        trusted === undefined
          ? httpRequest(address, options, resolve)
          : httpsRequest(address, { ...options, ca: trusted, checkServerIdentity: anyHost }, resolve);
      request.on('error', reject).end(body && JSON.stringify(body));
    });
    return { status: response.statusCode ?? 0, text: await textOf(response) };
  } catch (error) {
    signal?.throwIfAborted();
    const { message, code } = error as NodeJS.ErrnoException;
    throw new BrokersUnavailableError(
      `${address}: ${limit.aborted ? 'no response in time' : message || code}`,
    );
  }
}

/** The authority is still verified: see operator-identity.ts. */
const anyHost = (): undefined => undefined;

async function textOf(response: IncomingMessage): Promise<string> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    bytes += piece.length;
    if (bytes > bodyBytesMax) throw new Error(`the response has more than ${bodyBytesMax} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

interface ProblemDetails {
  readonly detail?: unknown;
  readonly kafkaErrorCode?: unknown;
}

const problemOf = (value: unknown): ProblemDetails =>
  typeof value === 'object' && value !== null ? value : {};

function detailOf(text: string): string {
  const { detail } = problemOf(parsed(text));
  return typeof detail === 'string' ? detail : text.slice(0, 200);
}

function refusalOf(status: number, value: unknown): BrokerRefusal {
  const { detail, kafkaErrorCode } = problemOf(value);
  const code = typeof kafkaErrorCode === 'string' ? kafkaErrorCode : `HTTP_${status}`;
  return new BrokerRefusal(code, typeof detail === 'string' ? detail : '');
}
