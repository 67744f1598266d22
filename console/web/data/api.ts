/** The client of the HTTP API. Paths are below /api/v1. */
import { escapedNamesHeader, segmentOf } from '../../api/names.ts';

export class RequestError extends Error {
  override readonly name = 'RequestError';
  /** 0 if the console did not answer. */
  readonly status: number;
  readonly kafkaErrorCode: string | undefined;

  constructor(problem: { status: number; detail: string; kafkaErrorCode?: string }) {
    super(problem.detail);
    this.status = problem.status;
    this.kafkaErrorCode = problem.kafkaErrorCode;
  }
}

type ProblemBody = ConstructorParameters<typeof RequestError>[0];

/** A tag for templates that encodes each name as one segment, for the API and for links. */
export const path = (texts: TemplateStringsArray, ...names: readonly (string | number)[]): string =>
  String.raw({ raw: texts }, ...names.map((name) => segmentOf(String(name))));

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export function withQuery(address: string, query: Query): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined);
  const text = new URLSearchParams(pairs.map(([name, value]) => [name, String(value)])).toString();
  return text === '' ? address : `${address}?${text}`;
}

/** For links to downloads. A link cannot send the header for escaped names, and the name of a topic never needs it. */
export const apiUrl = (address: string): string => new URL(`api/v1${address}`, document.baseURI).href;

/** The window gets this event when the session has ended. */
export const signedOutEvent = 'caudal-signed-out';

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

async function send(address: string, { method = 'GET', body, signal }: RequestOptions): Promise<Response> {
  const headers = { [escapedNamesHeader]: 'true' };
  const content =
    body === undefined
      ? { headers }
      : { body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } };
  const response = await fetch(apiUrl(address), { method, signal: signal ?? null, ...content }).catch(() => {
    signal?.throwIfAborted();
    throw new RequestError({ status: 0, detail: 'The console does not answer.' });
  });
  if (response.ok) return response;
  const { status } = response;
  if (status === 401 && address !== '/session') dispatchEvent(new Event(signedOutEvent));
  // A proxy may answer with HTML.
  const problem = (await response.json().catch(() => ({}))) as Partial<ProblemBody>;
  throw new RequestError({ detail: `The request failed with status ${status}.`, ...problem, status });
}

/** Rejects with RequestError. */
export async function request<T = void>(address: string, options: RequestOptions = {}): Promise<T> {
  const response = await send(address, options);
  return (response.status === 204 ? undefined : await response.json()) as T;
}

/** Yields the lines of a stream. Throws RequestError, also if the stream breaks off. */
export async function* readStream<T>(address: string, options: RequestOptions = {}): AsyncGenerator<T> {
  const reader = (await send(address, options)).body!.pipeThrough(new TextDecoderStream()).getReader();
  const broken = (): never => {
    options.signal?.throwIfAborted();
    throw new RequestError({ status: 0, detail: 'The connection to the console broke off.' });
  };
  let rest = '';
  try {
    for (let next = await reader.read().catch(broken); !next.done; next = await reader.read().catch(broken)) {
      const lines = next.value.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      for (const line of lines) {
        const value = JSON.parse(line) as T & { problem?: ProblemBody };
        if (value.problem !== undefined) throw new RequestError(value.problem);
        yield value as Awaited<T>;
      }
    }
    if (rest !== '') broken();
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}
