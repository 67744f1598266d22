/**
 * The only way for a resource to add routes. Before a handler runs, the caller has an identity and is within its limits, and a
 * read-only console has refused the routes that write. A handler reaches the cluster only as the caller.
 */
import { once } from 'node:events';

import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import type { Cluster } from '../../../client/cluster.ts';
import { problem, problemContentType } from '../../../common/http/problem.ts';
import { type Logger, silentLogger } from '../../../common/port/logger.ts';
import { escapedNamesHeader, nameOf } from '../../api/names.ts';
import {
  methodAndPath,
  type ParameterIn,
  type PartOf,
  type PathParams,
  type RouteWith,
} from '../../api/route-parts.ts';
import type { ApiRoutes } from '../../api/routes.ts';
import type { Schema } from '../../api/schema.ts';
import { ConsoleAudit } from '../identity/audit.ts';
import type { Identity } from '../identity/identity.ts';
import { streamsMax, streamsPerIdentityMax } from '../limits.ts';
import { type ConsoleOptions, readOnlyReason } from '../options.ts';
import { HttpError, problemOf } from './errors.ts';

export interface Call<P, Q, B> {
  readonly params: P;
  readonly query: Q;
  readonly body: B;
  readonly headers: FastifyRequest['headers'];
  readonly cluster: Cluster;
  readonly identity: Identity;
  /** This signal is aborted when the caller leaves, when its identity ends, and after the response. */
  readonly signal: AbortSignal;
}

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  /** True if the route can change the cluster. */
  readonly writes: boolean;
  readonly bodyBytesMax?: number;
}

/** A route must have a schema for each part that the table of routes gives it, and for no other part. */
type SchemaField<Part extends string, Value> = [Value] extends [void]
  ? { readonly [Key in Part]?: never }
  : { readonly [Key in Part]: Schema<Value> };

type RequestSchemas<Name, Route> = SchemaField<
  'params',
  [ParameterIn<Name>] extends [never] ? undefined : PathParams<Name>
> &
  SchemaField<'query', PartOf<Route, 'query'>> &
  SchemaField<'body', PartOf<Route, 'body'>>;

type CallOf<Name, Route> = Call<PathParams<Name>, PartOf<Route, 'query'>, PartOf<Route, 'body'>>;

interface JsonRoute<Name, Route> extends Operation {
  /** The default is 200. A route without a response always has 204. */
  readonly status?: 200 | 201 | 202;
  readonly handle: (call: CallOf<Name, Route>) => Promise<PartOf<Route, 'response'>>;
}

interface StreamRoute<Name, Route> extends Operation {
  readonly line: Schema<PartOf<Route, 'line'>>;
  readonly handle: (call: CallOf<Name, Route>) => AsyncIterable<PartOf<Route, 'line'>>;
}

type Chunks = AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>;

export interface Download {
  readonly fileName: string;
  readonly contentType: string;
  readonly chunks: Chunks;
}

interface DownloadRoute<Name, Route> extends Operation {
  readonly contentTypes: readonly string[];
  readonly handle: (call: CallOf<Name, Route>) => Promise<Download>;
}

export const problemResponses: object = {
  default: { description: 'An error.', content: { [problemContentType]: { schema: { $ref: 'Problem#' } } } },
};

const ndjson = 'application/x-ndjson';

export interface RouteContext {
  readonly options: ConsoleOptions;
  readonly logger: Logger;
  /** Rejects with HttpError. */
  identify(request: FastifyRequest): Promise<Identity>;
}

/**
 * Ends a download so that the caller sees an error. In HTTP/1.0, which nginx uses by default, a closed connection is the normal end of
 * a body. So the connection is reset.
 */
function breakOff({ raw }: FastifyReply): void {
  if (raw.socket?.destroyed === false) raw.socket.resetAndDestroy();
}

/** Only the routes of `Table` can be added, with the types that it gives them. */
export class Routes<Table = ApiRoutes> {
  readonly options: ConsoleOptions;
  readonly logger: Logger;
  readonly #app: FastifyInstance;
  readonly #context: RouteContext;
  readonly #audit: ConsoleAudit;
  /** The caller of each open stream. */
  readonly #streams = new Map<FastifyReply, Identity>();
  readonly #downloads = new Set<FastifyReply>();

  constructor(app: FastifyInstance, context: RouteContext) {
    this.#app = app;
    this.#context = context;
    this.#audit = new ConsoleAudit(context.logger);
    this.options = context.options;
    this.logger = context.logger;
    app.addHook('preClose', async () => {
      for (const reply of this.#downloads) breakOff(reply);
    });
  }

  json<Name extends RouteWith<'response', Table>>(
    name: Name,
    route: JsonRoute<Name, Table[Name]> &
      RequestSchemas<Name, Table[Name]> &
      SchemaField<'response', PartOf<Table[Name], 'response'>>,
  ): void {
    const status = route.response === undefined ? 204 : (route.status ?? 200);
    const responses = { [status]: { description: 'Success.', ...(route.response ?? { type: 'null' }) } };
    this.#add(name, route, responses, async (call, reply) => {
      const result = await route.handle(call);
      await reply.code(status).send(result);
    });
  }

  /**
   * Adds a route that sends one JSON value per line. An error before the first line is a normal error response. A later error is the
   * last line: `{"problem":…}`.
   */
  stream<Name extends RouteWith<'line', Table>>(
    name: Name,
    route: StreamRoute<Name, Table[Name]> & RequestSchemas<Name, Table[Name]>,
  ): void {
    const description = 'One JSON value per line. After an error, the last line is {"problem": Problem}.';
    const responses = { 200: { description, content: { [ndjson]: { schema: route.line } } } };
    this.#add(name, route, responses, async (call, reply) => {
      const lines = async function* (): AsyncIterable<string> {
        for await (const line of route.handle(call)) yield `${JSON.stringify(line)}\n`;
      };
      this.#admit(call.identity, reply);
      await this.#pour(reply, call.signal, { 'content-type': ndjson }, lines()).catch((error: unknown) => {
        if (!reply.sent) throw error;
        const found = problemOf(error, this.logger, name);
        const last = { problem: { ...problem(found.status, found.detail, reply.request.url), ...found } };
        reply.raw.end(`${JSON.stringify(last)}\n`);
      });
    });
  }

  /** Adds a route that sends a file. An error after the first byte breaks the connection, so that a part never looks like the whole. */
  download<Name extends RouteWith<'file', Table>>(
    name: Name,
    route: DownloadRoute<Name, Table[Name]> & RequestSchemas<Name, Table[Name]>,
  ): void {
    const content = Object.fromEntries(
      route.contentTypes.map((type) => [type, { schema: { type: 'string' } }]),
    );
    this.#add(name, route, { 200: { description: 'A file.', content } }, async (call, reply) => {
      this.#admit(call.identity, reply);
      this.#downloads.add(reply);
      const { fileName, contentType, chunks } = await route.handle(call);
      const headers = {
        'content-type': contentType,
        'content-disposition': `attachment; filename="${fileName.replace(/[^\w.-]/g, '_')}"`,
      };
      await this.#pour(reply, call.signal, headers, chunks).catch((error: unknown) => {
        if (!reply.sent) throw error;
        this.logger.warn('download failed', { detail: problemOf(error, this.logger).detail });
        breakOff(reply);
      });
    });
  }

  #admit(identity: Identity, reply: FastifyReply): void {
    const own = [...this.#streams.values()].filter((caller) => caller === identity).length;
    if (own >= streamsPerIdentityMax || this.#streams.size >= streamsMax) {
      const limit = `${streamsPerIdentityMax} for one user and ${streamsMax} in all`;
      throw new HttpError(429, `Too many streams are open. The limit is ${limit}.`, 1000);
    }
    this.#streams.set(reply, identity);
  }

  /** Writes chunks to the response. It takes the next chunk only when the caller has read the earlier ones, so that memory stays bounded. */
  async #pour(
    reply: FastifyReply,
    signal: AbortSignal,
    headers: Record<string, string>,
    chunks: Chunks,
  ): Promise<void> {
    const { raw } = reply;
    const begin = (): void => {
      if (reply.sent) return;
      // The last header stops nginx from collecting the stream.
      const all = { ...reply.getHeaders(), ...headers, 'x-accel-buffering': 'no' };
      reply.hijack();
      raw.writeHead(200, all as Record<string, string>);
    };
    try {
      for await (const chunk of chunks) {
        signal.throwIfAborted();
        begin();
        if (!raw.write(chunk)) await once(raw, 'drain', { signal });
      }
      signal.throwIfAborted();
    } catch (error) {
      throw signal.aborted ? new HttpError(401, 'The session has ended.') : error;
    }
    begin();
    raw.end();
  }

  #add<Name extends keyof Table & string>(
    name: Name,
    route: Operation & { readonly params?: object; readonly query?: object; readonly body?: object },
    responses: object,
    answer: (call: CallOf<Name, Table[Name]>, reply: FastifyReply) => Promise<void>,
  ): void {
    const { method, path } = methodAndPath(name);
    const { operationId, summary, description, params, query, body, bodyBytesMax } = route;
    const parts = Object.entries({ description, params, querystring: query, exactBody: body });
    const callers = new WeakMap<FastifyRequest, Identity>();
    const audit = (request: FastifyRequest, status: number): void => {
      if (route.writes) this.#audit.change(callers.get(request)!, request, { operationId, status });
    };
    this.#app.route({
      method,
      url: path,
      config: { routeName: name },
      ...(bodyBytesMax === undefined ? {} : { bodyLimit: bodyBytesMax }),
      schema: {
        operationId,
        summary,
        tags: [path.split('/')[1]!],
        ...Object.fromEntries(parts.filter(([, value]) => value !== undefined)),
        response: { ...responses, ...problemResponses },
      },
      // This hook runs before the body is read, so a refused caller cannot make the server parse a large body.
      onRequest: async (request) => {
        callers.set(request, await this.#context.identify(request));
        const names = request.params as Record<string, string>;
        const mayBeEscaped = request.headers[escapedNamesHeader] === 'true';
        for (const [key, segment] of Object.entries(names)) names[key] = nameOf(segment, { mayBeEscaped });
        const reason = route.writes ? readOnlyReason(this.options) : undefined;
        if (reason === undefined) return;
        audit(request, 403);
        throw new HttpError(403, `The console is read-only. ${reason}`);
      },
      handler: async (request, reply) => {
        const identity = callers.get(request)!;
        const left = new AbortController();
        const abort = (): void => left.abort();
        if (reply.raw.destroyed || identity.ended.aborted) abort();
        reply.raw.once('close', abort);
        identity.ended.addEventListener('abort', abort, { signal: left.signal });
        const { params, query, body, headers } = request;
        const call = {
          params,
          query,
          body,
          headers,
          identity,
          cluster: identity.cluster,
          signal: left.signal,
        };
        try {
          await answer(call as CallOf<Name, Table[Name]>, reply);
          audit(request, reply.statusCode);
        } catch (error) {
          audit(request, problemOf(error, silentLogger).status);
          throw error;
        } finally {
          this.#streams.delete(reply);
          this.#downloads.delete(reply);
        }
      },
    });
  }
}
