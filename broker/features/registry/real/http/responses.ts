// Responses in Confluent's format, and the errors of HTTP itself: unknown paths, wrong methods and requests that cannot be parsed.
// Every error has `error_code` and `message`. Serializers read both, also when they only probe for a path such as /associations.

import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';

import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import type { TurnBudget } from '../../../../../common/port/turn-budget.ts';
import { registryError, type RegistryResponse } from '../../rules/api.ts';

export const registryContentType = 'application/vnd.schemaregistry.v1+json';
/** In the order of preference. */
export const jsonContentTypes: readonly string[] = [
  registryContentType,
  'application/vnd.schemaregistry+json',
  'application/json',
];

/** A step encodes this many characters, or one larger schema. */
const stepCharacters = 64 * 1024;

function schemaLengthOf(value: unknown): number {
  const text =
    typeof value === 'string' ? value : (value as { readonly schema?: unknown } | undefined)?.schema;
  return typeof text === 'string' ? text.length : 0;
}

/** Waits for a slice before a large schema, and between the parts of a long list. */
export async function encodeInSlices(
  { body, isText }: RegistryResponse,
  budget: Pick<TurnBudget, 'nextSlice'>,
): Promise<Buffer> {
  if (!Array.isArray(body)) {
    if (schemaLengthOf(body) > stepCharacters) await budget.nextSlice();
    return Buffer.from(isText === true ? String(body) : JSON.stringify(body ?? null));
  }
  const parts: Buffer[] = [];
  let text = '[';
  for (const [at, item] of (body as readonly unknown[]).entries()) {
    if (text.length + schemaLengthOf(item) > stepCharacters) {
      parts.push(Buffer.from(text));
      text = '';
      await budget.nextSlice();
    }
    text += `${at === 0 ? '' : ','}${JSON.stringify(item)}`;
  }
  return Buffer.concat([...parts, Buffer.from(`${text}]`)]);
}

/** `encoded` is the body, if the caller has used `encodeInSlices`. */
export function send(reply: FastifyReply, { status, body }: RegistryResponse, encoded?: Buffer): void {
  if (status === 204) return void reply.code(status).send();
  const { accept = '' } = reply.request.headers;
  const type = jsonContentTypes.find((one) => accept.includes(one)) ?? registryContentType;
  // Fastify would add a charset to the type of a string. Confluent's server sends none.
  const bytes = encoded ?? Buffer.from(JSON.stringify(body));
  void reply
    .code(status)
    .header('content-type', type)
    .header('x-content-type-options', 'nosniff')
    .send(bytes);
}

const methods = ['GET', 'POST', 'PUT', 'DELETE'] as const;

/** Serializers probe for associations, and go on after a 404. */
const missingFeatures: readonly (readonly [path: RegExp, message: string])[] = [
  [/^\/associations\b/, 'This registry has no associations. Name subjects after their topics or records.'],
  [
    /^\/subjects\/[^/]+\/versions\/[^/]+\/tags\b/,
    'This registry does not edit tags. Write them into the text of the schema, and register it.',
  ],
  [/^\/dek-registry\b/, 'This registry has no key management, so rules cannot encrypt fields.'],
  [/^\/exporters\b/, 'This registry has no exporters. Use a mirror, or caudal schema copy.'],
];

function notFoundMessage(url: string): string {
  const path = url.replace(/^\/contexts\/[^/]+/, '');
  const reason = missingFeatures.find(([pattern]) => pattern.test(path))?.[1];
  return reason === undefined ? 'HTTP 404 Not Found' : `HTTP 404 Not Found. ${reason}`;
}

export function sendNoRoute(app: FastifyInstance, { url }: FastifyRequest, reply: FastifyReply): void {
  const allowed = methods.filter((method) => app.findRoute({ method, url }) !== null);
  if (allowed.length === 0) return send(reply, registryError(404, notFoundMessage(url)));
  send(reply.header('allow', allowed.join(', ')), registryError(405, 'HTTP 405 Method Not Allowed'));
}

const statusOfParserError: Readonly<Record<string, number>> = {
  ERR_HTTP_REQUEST_TIMEOUT: 408,
  HPE_HEADER_OVERFLOW: 431,
};

/** Answers bytes that are no HTTP request, or that arrive too slowly. */
export function onClientError({ code = '' }: NodeJS.ErrnoException, socket: Socket): void {
  const status = statusOfParserError[code] ?? 400;
  const title = `${status} ${STATUS_CODES[status]}`;
  const body = JSON.stringify(registryError(status, `HTTP ${title}`).body);
  const headers = `content-type: ${registryContentType}\r\ncontent-length: ${body.length}\r\nconnection: close`;
  if (socket.writable) socket.write(`HTTP/1.1 ${title}\r\n${headers}\r\n\r\n${body}`);
  socket.destroy();
}
