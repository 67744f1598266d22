// The frame format: a length of four bytes, a header and a body. This broker supports request headers 1 and 2; version 2 adds
// tagged fields (KIP-482). The client id has a two-byte length in both. The response header is the correlation id; version 1 adds
// tagged fields. ApiVersions responses always use header version 0, so that each client can read them.
// The broker reads request headers in broker/server/dispatch.ts, because their format depends on the route.

import { apiKey } from './api-keys.ts';
import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

export interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** Length of the fields that start each request: api key, api version, correlation id. */
export const headerPrefixBytes = 8;

export function writeRequestHeader(writer: Writer, header: RequestHeader, flexible: boolean): void {
  writer.int16(header.apiKey);
  writer.int16(header.apiVersion);
  writer.int32(header.correlationId);
  writer.stringOrNull(header.clientId);
  if (flexible) writer.uvarint(0);
}

export function readResponseHeader(reader: Reader, key: number, flexible: boolean): number {
  const correlationId = reader.int32();
  if (flexible && key !== apiKey.ApiVersions) reader.skipTags();
  return correlationId;
}

export function writeResponseHeader(
  writer: Writer,
  response: { readonly correlationId: number; readonly apiKey: number },
  flexible: boolean,
): void {
  writer.int32(response.correlationId);
  if (flexible && response.apiKey !== apiKey.ApiVersions) writer.uvarint(0);
}
