// Generated from common/protocol/schema/own/fetch-schemas.schema. Do not edit: change the schema, then `make generate`.
// A broker reads the committed records of _schemas from its leader, for its copy of the schema registry. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface FetchSchemasRequest {
  topicId: Uuid;
  /** -1: no records; the leader only proves that it still leads, and tells endOffset. */
  offset: number;
  /** The leader epoch of the record before offset. */
  lastEpoch: number;
  /** The leader of this epoch waits a few seconds for new records; any other answers at once. */
  knownLeaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function fetchSchemasRequest(fields: Partial<FetchSchemasRequest> = {}): FetchSchemasRequest {
  return { topicId: zeroUuid, offset: 0, lastEpoch: -1, knownLeaderEpoch: -1, ...fields };
}

export function readFetchSchemasRequest(reader: Reader, _version: number): FetchSchemasRequest {
  const topicId: Uuid = reader.uuid();
  const offset: number = reader.int64();
  const lastEpoch: number = reader.int32();
  const knownLeaderEpoch: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FetchSchemasRequest = { topicId, offset, lastEpoch, knownLeaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchSchemasRequest(writer: Writer, value: FetchSchemasRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.offset);
  writer.int32(value.lastEpoch);
  writer.int32(value.knownLeaderEpoch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FetchSchemasResponseBatch {
  bytes: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function fetchSchemasResponseBatch(fields: Partial<FetchSchemasResponseBatch> = {}): FetchSchemasResponseBatch {
  return { bytes: new Uint8Array(0), ...fields };
}

export function readFetchSchemasResponseBatch(reader: Reader, _version: number): FetchSchemasResponseBatch {
  const bytes: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FetchSchemasResponseBatch = { bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchSchemasResponseBatch(writer: Writer, value: FetchSchemasResponseBatch, _version: number): void {
  writer.compactBlob(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FetchSchemasResponse {
  /** OFFSET_OUT_OF_RANGE: the log has lost records that the sender has read. */
  errorCode: number;
  errorMessage: string | null;
  leaderEpoch: number;
  /** All acknowledged records are below it. */
  endOffset: number;
  nextOffset: number;
  /** The leader epoch of the record before nextOffset. */
  lastEpoch: number;
  /** Changes when compaction may have removed records. */
  logVersion: string;
  /** Without markers and aborted transactions. */
  batches: FetchSchemasResponseBatch[];
  unknownTags?: UnknownTag[];
}

export function fetchSchemasResponse(fields: Partial<FetchSchemasResponse> = {}): FetchSchemasResponse {
  return { errorCode: 0, errorMessage: null, leaderEpoch: -1, endOffset: 0, nextOffset: 0, lastEpoch: -1, logVersion: '', batches: [], ...fields };
}

export function readFetchSchemasResponse(reader: Reader, version: number): FetchSchemasResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const leaderEpoch: number = reader.int32();
  const endOffset: number = reader.int64();
  const nextOffset: number = reader.int64();
  const lastEpoch: number = reader.int32();
  const logVersion: string = reader.compactString();
  let batches: FetchSchemasResponseBatch[] = [];
  {
    const count = reader.compactArrayLength();
    batches = reader.list(count, readFetchSchemasResponseBatch, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FetchSchemasResponse = { errorCode, errorMessage, leaderEpoch, endOffset, nextOffset, lastEpoch, logVersion, batches };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchSchemasResponse(writer: Writer, value: FetchSchemasResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int32(value.leaderEpoch);
  writer.int64(value.endOffset);
  writer.int64(value.nextOffset);
  writer.int32(value.lastEpoch);
  writer.compactString(value.logVersion);
  {
    const items = value.batches;
    writer.compactArrayLength(items.length);
    writer.list(items, writeFetchSchemasResponseBatch, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const fetchSchemasApi: Api<FetchSchemasRequest, FetchSchemasResponse> = {
  key: 1080,
  name: 'FetchSchemas',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readFetchSchemasRequest,
  writeRequest: writeFetchSchemasRequest,
  readResponse: readFetchSchemasResponse,
  writeResponse: writeFetchSchemasResponse,
};
