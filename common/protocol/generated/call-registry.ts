// Generated from common/protocol/schema/own/call-registry.schema. Do not edit: change the schema, then `make generate`.
// One operation of the schema registry. A broker forwards writes to the leader of _schemas with it. The operator sends all its operations
// this way, to any broker. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface CallRegistryRequest {
  /** A RegistryRequest, as JSON. */
  request: Uint8Array;
  /** Null: the sender asks for itself, and the broker may forward the request. */
  principal: string | null;
  /** The address of the client of `principal`. */
  host: string;
  /** The groups in the token of `principal`. */
  groups: string[];
  unknownTags?: UnknownTag[];
}

export function callRegistryRequest(fields: Partial<CallRegistryRequest> = {}): CallRegistryRequest {
  return { request: new Uint8Array(0), principal: null, host: '', groups: [], ...fields };
}

export function readCallRegistryRequest(reader: Reader, _version: number): CallRegistryRequest {
  const request: Uint8Array = reader.compactBlob();
  const principal: string | null = reader.compactStringOrNull();
  const host: string = reader.compactString();
  let groups: string[] = [];
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: string[] = [];
        for (let index = 0; index < count; index++) items.push(reader.compactString());
        groups = items;
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: CallRegistryRequest = { request, principal, host, groups };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeCallRegistryRequest(writer: Writer, value: CallRegistryRequest, _version: number): void {
  writer.compactBlob(value.request);
  writer.compactStringOrNull(value.principal);
  writer.compactString(value.host);
  {
    const has0 = (value.groups.length > 0);
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      {
        const items = value.groups;
        tagged.compactArrayLength(items.length);
        for (const item of items) tagged.compactString(item);
      }
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface CallRegistryResponse {
  /** With an error, the operation has not begun. */
  errorCode: number;
  errorMessage: string | null;
  /** A RegistryResponse, as JSON. */
  response: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function callRegistryResponse(fields: Partial<CallRegistryResponse> = {}): CallRegistryResponse {
  return { errorCode: 0, errorMessage: null, response: new Uint8Array(0), ...fields };
}

export function readCallRegistryResponse(reader: Reader, _version: number): CallRegistryResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const response: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: CallRegistryResponse = { errorCode, errorMessage, response };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeCallRegistryResponse(writer: Writer, value: CallRegistryResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.compactBlob(value.response);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const callRegistryApi: Api<CallRegistryRequest, CallRegistryResponse> = {
  key: 1081,
  name: 'CallRegistry',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readCallRegistryRequest,
  writeRequest: writeCallRegistryRequest,
  readResponse: readCallRegistryResponse,
  writeResponse: writeCallRegistryResponse,
};
