// The frame format: a length of four bytes, a header and a body. This broker supports request headers 1 and 2; version 2 adds
// tagged fields (KIP-482). The client id has a two-byte length in both. The response header is the correlation id; version 1 adds
// tagged fields. ApiVersions responses always use header version 0, so that each client can read them.
// The broker reads request headers in broker/server/dispatch.ts, because their format depends on the route.

import { apiKey } from './api-keys.ts';
import type { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** Length of the fields that start each request: api key, api version, correlation id. */
export const headerPrefixBytes = 8;

/** The tagged field of both headers in which a node tells its lineage (`broker/host/metadata/lineage-gate.ts`). */
const stampTag = 10_000;

/** Returns the tagged fields of a header. */
export function encodeStamp(stamp: string): Uint8Array {
  const writer = new Writer(256);
  writer.uvarint(1);
  const value = writer.beginTag();
  value.string(stamp);
  writer.endTag(stampTag, value);
  return writer.toBytes();
}

/** Reads the tagged fields of a header. */
export function readStamp(reader: Reader): string | undefined {
  let stamp: string | undefined;
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.uvarint();
    const outer = reader.beginTag(reader.uvarint());
    if (tag === stampTag) stamp = reader.string();
    reader.position = reader.limit;
    reader.endTag(outer);
  }
  return stamp;
}

export function writeRequestHeader(
  writer: Writer,
  header: RequestHeader,
  flexible: boolean,
  tags?: Uint8Array,
): void {
  writer.int16(header.apiKey);
  writer.int16(header.apiVersion);
  writer.int32(header.correlationId);
  writer.stringOrNull(header.clientId);
  if (!flexible) return;
  if (tags === undefined) writer.uvarint(0);
  else writer.raw(tags);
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
