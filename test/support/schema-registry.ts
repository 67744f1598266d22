/**
 * A schema registry for tests, in the test's process. It has the routes of Confluent's documented API that serializers and Caudal
 * use. It stores schemas without parsing them, so a test can also register invalid ones.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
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

export class TestRegistry {
  url = '';
  /** The paths of all requests so far. */
  readonly requests: string[] = [];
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
      id: this.#versions.length + 1,
      guid: randomUUID(),
      subject,
      version: versions.length + 1,
    };
    this.#versions.push(added);
    return added;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url!.split('?')[0]!;
    this.requests.push(path);
    if (this.fault !== undefined) return this.fault(response);
    const send = (status: number, body: unknown): void =>
      void response
        .writeHead(status, { 'content-type': 'application/vnd.schemaregistry.v1+json' })
        .end(JSON.stringify(body));
    if (this.authorization !== undefined && request.headers.authorization !== this.authorization)
      return send(401, { error_code: 401, message: 'Unauthorized' });
    const posted = request.method === 'POST' ? ((await json(request)) as TestSchema) : undefined;
    const found = this.#answer(path.split('/').slice(1).map(decodeURIComponent), posted);
    send(found === undefined ? 404 : 200, found ?? { error_code: 40403, message: 'Not found' });
  }

  #answer([root, name, third, version]: readonly string[], posted: TestSchema | undefined): unknown {
    if (root === 'schemas') {
      const found = this.#versions.find(({ id, guid }) => (name === 'ids' ? `${id}` : guid) === third);
      return found && { schema: found.schema, schemaType: found.schemaType, references: found.references };
    }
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
