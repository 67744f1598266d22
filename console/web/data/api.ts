/**
 * The client of the HTTP API. A call names its route, such as `GET /topics/:topic`. The table in `console/api/routes.ts` then gives the
 * types of its path parameters, query, body and answer.
 */
import { escapedNamesHeader, segmentOf } from '../../api/names.ts';
import {
  methodAndPath,
  type ParameterIn,
  type PartOf,
  type PathParams,
  type RouteWith,
} from '../../api/route-parts.ts';
import type { ApiRoutes } from '../../api/routes.ts';

export class RequestError extends Error {
  override readonly name = 'RequestError';
  /** The HTTP status, or 0 if the console did not answer. */
  readonly status: number;
  readonly kafkaErrorCode: string | undefined;

  constructor(problem: { status: number; detail: string; kafkaErrorCode?: string }) {
    super(problem.detail);
    this.status = problem.status;
    this.kafkaErrorCode = problem.kafkaErrorCode;
  }
}

type ProblemBody = ConstructorParameters<typeof RequestError>[0];

/** A template tag for links to pages. It encodes each name as one segment. */
export const path = (texts: TemplateStringsArray, ...names: readonly (string | number)[]): string =>
  String.raw({ raw: texts }, ...names.map((name) => segmentOf(String(name))));

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export function withQuery(address: string, query: Query): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined);
  const text = new URLSearchParams(pairs.map(([name, value]) => [name, String(value)])).toString();
  return text === '' ? address : `${address}?${text}`;
}

/** Text that the user wrote, usually in the address of the page. The page sends it as it is, so that the server says what is wrong with it. */
export interface UncheckedText {
  readonly unchecked: string | undefined;
}

/** Marks text that may stand for a path or query parameter of any type. Without text, a query parameter is left out. */
export const unchecked = (text: string | null | undefined): UncheckedText => ({
  unchecked: text ?? undefined,
});

/** Path or query parameters as a caller gives them. An optional parameter may be `undefined`. */
export type Given<Values> = {
  readonly [Key in keyof Values]:
    | Values[Key]
    | UncheckedText
    | (undefined extends Values[Key] ? undefined : never);
};

export type RouteName = keyof ApiRoutes;
export type ResponseOf<Name extends RouteName> = PartOf<ApiRoutes[Name], 'response'>;

type ParamsInput<Name> = [ParameterIn<Name>] extends [never]
  ? { readonly params?: never }
  : { readonly params: Given<PathParams<Name>> };

/** The query may be left out if all its parameters are optional. */
type QueryInput<Route> = Route extends { query: infer Values }
  ? Partial<Values> extends Values
    ? { readonly query?: Given<Values> }
    : { readonly query: Given<Values> }
  : { readonly query?: never };

type BodyInput<Route> = Route extends { body: infer Body }
  ? { readonly body: Body }
  : { readonly body?: never };

/** The path parameters, query and body that a route takes. */
export type InputOf<Name extends RouteName> = ParamsInput<Name> &
  QueryInput<ApiRoutes[Name]> &
  BodyInput<ApiRoutes[Name]>;

/** The last argument of a call. It may be left out if the route needs no input. */
export type InputArgument<Name extends RouteName, Input> =
  object extends InputOf<Name> ? [input?: Input] : [input: Input];

type RequestArgument<Name extends RouteName> = InputArgument<
  Name,
  InputOf<Name> & { readonly signal?: AbortSignal }
>;

type ParameterValues = Readonly<Record<string, Query[string] | UncheckedText>>;

/** The input of any route, after the compiler has checked it. */
export interface AnyInput {
  readonly params?: ParameterValues;
  readonly query?: ParameterValues;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

const plainValue = (value: ParameterValues[string]): Query[string] =>
  typeof value === 'object' ? value.unchecked : value;

/** The path and query of a call, below /api/v1. */
export function addressOf(route: RouteName, { params = {}, query = {} }: AnyInput = {}): string {
  const template = methodAndPath(route).path;
  const filled = template.replace(/:(\w+)/g, (_, name: string) =>
    segmentOf(String(plainValue(params[name]) ?? '')),
  );
  const pairs = Object.entries(query).map(([name, value]) => [name, plainValue(value)] as const);
  return withQuery(filled, Object.fromEntries(pairs));
}

const urlOf = (address: string): string => new URL(`api/v1${address}`, document.baseURI).href;

/** The URL for a link, such as a download. A link cannot send the header for escaped names, but the name of a topic never needs it. */
export const apiUrl = <Name extends RouteName & `GET ${string}`>(
  route: Name,
  ...[input]: InputArgument<Name, InputOf<Name>>
): string => urlOf(addressOf(route, input as AnyInput));

/** The window gets this event when the session has ended. */
export const signedOutEvent = 'caudal-signed-out';

async function send(method: string, address: string, { body, signal }: AnyInput): Promise<Response> {
  const headers = { [escapedNamesHeader]: 'true' };
  const content =
    body === undefined
      ? { headers }
      : { body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } };
  const response = await fetch(urlOf(address), { method, signal: signal ?? null, ...content }).catch(() => {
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

const sendTo = (route: RouteName, input: AnyInput = {}): Promise<Response> =>
  send(methodAndPath(route).method, addressOf(route, input), input);

/** Loads an address from `addressOf`. Pages use `usePoll` or `request`, which know the type of the answer. */
export async function getJson(address: string, signal: AbortSignal): Promise<unknown> {
  const response = await send('GET', address, { signal });
  return response.json();
}

/** Calls a route that answers with JSON or with nothing. Rejects with RequestError. */
export async function request<Name extends RouteWith<'response'>>(
  route: Name,
  ...[input]: RequestArgument<Name>
): Promise<ResponseOf<Name>> {
  const response = await sendTo(route, input as AnyInput);
  return (response.status === 204 ? undefined : await response.json()) as ResponseOf<Name>;
}

/** Yields the lines of a stream. Throws RequestError, also if the stream breaks off. */
export async function* readStream<Name extends RouteWith<'line'>>(
  route: Name,
  ...[input]: RequestArgument<Name>
): AsyncGenerator<ApiRoutes[Name]['line']> {
  const response = await sendTo(route, input as AnyInput);
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  const broken = (): never => {
    input?.signal?.throwIfAborted();
    throw new RequestError({ status: 0, detail: 'The connection to the console broke off.' });
  };
  let rest = '';
  try {
    for (let next = await reader.read().catch(broken); !next.done; next = await reader.read().catch(broken)) {
      const lines = next.value.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      for (const line of lines) {
        const value = JSON.parse(line) as ApiRoutes[Name]['line'] & { problem?: ProblemBody };
        if (value.problem !== undefined) throw new RequestError(value.problem);
        yield value;
      }
    }
    if (rest !== '') broken();
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}
