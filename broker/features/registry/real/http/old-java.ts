// Confluent's Java clients before 6.0.3, and 6.1.0 and 6.1.1, fail on each field that they do not know. This file leaves those fields out.
//
// No other client may lose a field. But these clients send no version, and some of their requests equal those of 8.1.0. So a field is
// left out only if the request proves that its sender cannot read it, or if the URL of the client ends in `oldJavaPrefix`.

import type { IncomingHttpHeaders } from 'node:http';

import type { RegistryOperation, RegistryRequest, RegistryResponse } from '../../rules/api.ts';
import { isJsonFields } from '../../rules/contracts.ts';
import { registryContentType } from './responses.ts';

const oldJavaPrefix = '/old-java';

/** A client whose base URL ends with a slash sends two. Later double slashes stay, because they mean an empty subject. */
const withOneSlash = (url: string): string => (url.startsWith('//') ? url.slice(1) : url);
const hasPrefix = (url: string): boolean => `${url}/`.startsWith(`${oldJavaPrefix}/`);

/** Returns the URL by which a route is found. */
export const routedUrl = (url: string): string =>
  withOneSlash(hasPrefix(url) ? url.slice(oldJavaPrefix.length) || '/' : url);

const schemaFields = ['schemaType', 'references', 'schema'];
const versionFields = ['subject', 'version', 'id', ...schemaFields];

/** The fields that all of these clients know, if they know the feature. */
const oldFields: Partial<Record<RegistryOperation, readonly string[]>> = {
  register: ['id'],
  getSchema: [...schemaFields, 'maxId'],
  getVersion: versionFields,
  lookUp: versionFields,
  listSchemas: versionFields,
  getConfig: ['compatibilityLevel'],
  setConfig: ['compatibility'],
};

/** The fields that came with the client 8.0, which needs Java 11, and our own field that accompanies them. */
const fieldsOf8: Partial<Record<RegistryOperation, readonly string[]>> = {
  getSchema: ['guid', 'ts', 'deleted', 'subject', 'version', 'foundById'],
  getVersion: ['guid', 'ts', 'deleted'],
  listSchemas: ['guid', 'ts', 'deleted'],
};

/** Confluent's client turns off the cache of HttpURLConnection, and names its content type also in a GET. */
const isConfluentJava = (headers: IncomingHttpHeaders): boolean =>
  /\bJava\/\d/.test(headers['user-agent'] ?? '') &&
  headers.pragma === 'no-cache' &&
  headers['content-type'] === registryContentType &&
  headers['confluent-accept-unknown-properties'] === undefined;

/** From 7.1 on, the client always sends `normalize`, and from 5.4 on `fetchMaxId`. Metadata and rules came with 7.4. */
function lacksLaterParameter({ operation, query }: RegistryRequest): boolean {
  if (operation === 'register' || operation === 'lookUp') return query?.normalize === undefined;
  return operation === 'getSchema' && query?.fetchMaxId === undefined;
}

export interface SentRequest {
  readonly originalUrl: string;
  readonly headers: IncomingHttpHeaders;
}

/** Undefined if the sender may be able to read all fields. */
function readableFields(
  request: RegistryRequest,
  { originalUrl, headers }: SentRequest,
): ((field: string) => boolean) | undefined {
  const isJava = isConfluentJava(headers);
  if (hasPrefix(originalUrl) || (isJava && lacksLaterParameter(request))) {
    const known = oldFields[request.operation];
    return known && ((field) => known.includes(field));
  }
  if (!isJava || !/\bJava\/(?:1|9|10)\b/.test(headers['user-agent']!)) return undefined;
  const unknown = fieldsOf8[request.operation];
  return unknown && ((field) => !unknown.includes(field));
}

export function responseForSender(
  response: RegistryResponse,
  request: RegistryRequest,
  sent: SentRequest,
): RegistryResponse {
  const isReadable = response.status === 200 ? readableFields(request, sent) : undefined;
  if (isReadable === undefined) return response;
  const reduced = (json: unknown): unknown => {
    if (!isJsonFields(json)) return json;
    // Clients before 5.5 know no type, and the later ones assume Avro.
    const entries = Object.entries(json).filter(
      ([field, value]) => field !== 'schemaType' || value !== 'AVRO',
    );
    return Object.fromEntries(entries.filter(([field]) => isReadable(field)));
  };
  const { body } = response;
  return { ...response, body: Array.isArray(body) ? body.map(reduced) : reduced(body) };
}
