// Reads the JSON bodies of requests. The size of each body is limited, and so is the memory of all bodies whose requests have no response yet.

import type { IncomingMessage } from 'node:http';

import type { FastifyRequest } from 'fastify';

import { registryHttpLimits as limits } from '../limits.ts';
import { jsonContentTypes, registryContentType } from './responses.ts';

/** A request that is refused before the registry sees it. */
export class BodyError extends Error {
  override readonly name = 'BodyError';
  readonly statusCode: number;
  constructor(statusCode: number, message: string) {
    super(message);
    this.statusCode = statusCode;
  }
}

const acceptedTypes: ReadonlySet<string> = new Set([...jsonContentTypes, 'application/octet-stream', '']);
/** The bodies of the API have at most six levels. `JSON.stringify` would overflow the stack for a very deep one. */
const depthMax = 32;
const utf8 = new TextDecoder('utf-8', { fatal: true });

function isTooDeep(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth > depthMax || Object.values(value).some((inner) => isTooDeep(inner, depth + 1));
}

/** Throws BodyError. */
function parseBody(bytes: Uint8Array, contentType = ''): unknown {
  // Some clients send a content type with each request, also with DELETE.
  if (bytes.length === 0) return undefined;
  if (!acceptedTypes.has(contentType.split(';', 1)[0]!.trim().toLowerCase()))
    throw new BodyError(415, `HTTP 415 Unsupported Media Type. Send "Content-Type: ${registryContentType}".`);
  let body: unknown;
  try {
    body = JSON.parse(utf8.decode(bytes));
  } catch (error) {
    throw new BodyError(400, `The body is not JSON in UTF-8: ${(error as Error).message}`);
  }
  if (isTooDeep(body, 1))
    throw new BodyError(400, `The body has more than ${depthMax} levels. Send the schema as a string.`);
  return body;
}

const tooLarge = (): BodyError =>
  new BodyError(
    413,
    `The body is larger than ${limits.bodyBytesMax} bytes. Split the schema, and use references.`,
  );

export class BodyReader {
  #heldBytes = 0;
  readonly #bytesOf = new WeakMap<FastifyRequest, number>();

  /** Rejects with BodyError. After a success, the caller must call `release`. */
  async read(request: FastifyRequest, stream: IncomingMessage): Promise<unknown> {
    if (Number(request.headers['content-length']) > limits.bodyBytesMax) throw tooLarge();
    try {
      return parseBody(await this.#bytes(request, stream), request.headers['content-type']);
    } catch (error) {
      this.release(request);
      throw error;
    }
  }

  #bytes(request: FastifyRequest, stream: IncomingMessage): Promise<Uint8Array> {
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const chunks: Buffer[] = [];
    let bytes = 0;
    const fail = (error: BodyError): void => {
      stream.off('data', onData);
      chunks.length = 0;
      reject(error);
    };
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      bytes += chunk.length;
      this.#heldBytes += chunk.length;
      this.#bytesOf.set(request, bytes);
      if (bytes > limits.bodyBytesMax) fail(tooLarge());
      else if (this.#heldBytes > limits.allBodiesBytesMax)
        fail(new BodyError(503, 'The registry is receiving too many large requests. Try again.'));
    };
    const onLost = (): void =>
      fail(new BodyError(400, 'The connection was closed before the end of the body.'));
    if (stream.destroyed) onLost();
    stream.on('data', onData).on('error', onLost);
    stream.on('end', () => resolve(Buffer.concat(chunks)));
    return promise;
  }

  release(request: FastifyRequest): void {
    this.#heldBytes -= this.#bytesOf.get(request) ?? 0;
    this.#bytesOf.delete(request);
  }
}
