/**
 * A schema registry for tests, in the test's process. It has the routes of Confluent's documented API that serializers and Caudal
 * use. It stores schemas without parsing them, so a test can also register invalid ones. As in Confluent's registry, each context
 * counts its own ids. A subject such as `:.eu:orders-value` is in the context `:.eu:`, and so is each request below `/contexts/.eu`.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

export interface TestSchema {
  readonly schema: string;
  /** Default: AVRO. */
  readonly schemaType?: string;
  readonly references?: readonly {
    readonly name: string;
    readonly subject: string;
    readonly version: number;
  }[];
}

interface SubjectVersion extends TestSchema {
  readonly id: number;
  readonly guid: string;
  readonly subject: string;
  readonly version: number;
}

const contextOf = (subject: string): string => /^:\.[^:]+:/.exec(subject)?.[0] ?? '';

export class TestRegistry {
  url = '';
  /** The paths of all requests so far. */
  readonly requests: string[] = [];
  /** The headers of the last request. */
  headers: IncomingHttpHeaders = {};
  /** The value that the header `Authorization` must have. */
  authorization: string | undefined;
  /** Answers all requests instead of the registry. */
  fault: ((response: ServerResponse) => void) | undefined;
  readonly #versions: SubjectVersion[] = [];
  readonly #server: Server;

  private constructor(tls: ServerOptions | undefined) {
    this.#server = tls === undefined ? createServer() : createTlsServer(tls);
    this.#server.on('request', (request, response) => void this.#serve(request, response));
  }

  static async start(tls?: ServerOptions): Promise<TestRegistry> {
    const registry = new TestRegistry(tls);
    await once(registry.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = registry.#server.address() as AddressInfo;
    registry.url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
    return registry;
  }

  /** Returns the schema id. */
  register(subject: string, schema: TestSchema): number {
    return this.#register(subject, schema).id;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
  }

  #register(subject: string, schema: TestSchema): SubjectVersion {
    const versions = this.#versions.filter((one) => one.subject === subject);
    const known = versions.find((one) => one.schema === schema.schema);
    if (known !== undefined) return known;
    const added = {
      ...schema,
      id: this.#versions.filter((one) => contextOf(one.subject) === contextOf(subject)).length + 1,
      guid: randomUUID(),
      subject,
      version: versions.length + 1,
    };
    this.#versions.push(added);
    return added;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path = '', query] = request.url!.split('?');
    this.requests.push(path);
    this.headers = request.headers;
    if (this.fault !== undefined) return this.fault(response);
    const send = (status: number, body: unknown): void =>
      void response
        .writeHead(status, { 'content-type': 'application/vnd.schemaregistry.v1+json' })
        .end(JSON.stringify(body));
    if (this.authorization !== undefined && request.headers.authorization !== this.authorization)
      return send(401, { error_code: 401, message: 'Unauthorized' });
    const posted = request.method === 'POST' ? ((await json(request)) as TestSchema) : undefined;
    const parts = path.split('/').slice(1).map(decodeURIComponent);
    const context = parts[0] === 'contexts' ? `:${parts.splice(0, 2)[1]}:` : '';
    const qualified = (subject: string): string => (contextOf(subject) === '' ? context + subject : subject);
    if (parts[0] === 'subjects' && parts[1] !== undefined) parts[1] = qualified(parts[1]);
    const found =
      parts[0] === 'schemas'
        ? this.#schema(parts, qualified(new URLSearchParams(query).get('subject') ?? ''))
        : this.#answer(parts, posted);
    send(found === undefined ? 404 : 200, found ?? { error_code: 40403, message: 'Not found' });
  }

  /** A subject without a context is searched in all contexts. If none has it with this id, the default context answers. */
  #withId(id: number, subject: string): SubjectVersion | undefined {
    const candidates = this.#versions.filter((one) => one.id === id);
    const context = contextOf(subject);
    if (subject === context) return candidates.find((one) => contextOf(one.subject) === context);
    const exact = candidates.find((one) => one.subject === subject);
    if (exact !== undefined || context !== '') return exact;
    return candidates.find((one) => one.subject === contextOf(one.subject) + subject) ?? this.#withId(id, '');
  }

  #schema([, kind, id]: readonly string[], subject: string): unknown {
    const found =
      kind === 'ids' ? this.#withId(Number(id), subject) : this.#versions.find(({ guid }) => guid === id);
    if (found === undefined) return undefined;
    const { schema, schemaType, references } = found;
    return { schema, schemaType, references, subject: kind === 'ids' ? found.subject : undefined };
  }

  #answer([root, name, third, version]: readonly string[], posted: TestSchema | undefined): unknown {
    if (root !== 'subjects') return undefined;
    if (name === undefined) return [...new Set(this.#versions.map(({ subject }) => subject))];
    const versions = this.#versions.filter(({ subject }) => subject === name);
    if (posted === undefined) return versions.at(version === 'latest' ? -1 : Number(version) - 1);
    return third === 'versions'
      ? this.#register(name, posted)
      : versions.find(({ schema }) => schema === posted.schema);
  }
}

/** Returns a key or a value in Confluent's wire format. For Protobuf, `payload` starts with the message indexes. */
export function withSchemaId(id: number, payload: Uint8Array | readonly number[] | string): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeInt32BE(id, 1);
  return Buffer.concat([prefix, Buffer.from(payload)]);
}
