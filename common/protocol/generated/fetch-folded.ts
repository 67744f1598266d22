// Generated from common/protocol/schema/own/fetch-folded.schema. Do not edit: change the schema, then `make generate`.
// In the fold of a compacted topic, the leader of a target reads the records of a source, to copy its keys. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface FetchFoldedRequest {
  topicId: Uuid;
  foldId: number;
  source: number;
  leaderEpoch: number;
  offset: number;
  unknownTags?: UnknownTag[];
}

export function fetchFoldedRequest(fields: Partial<FetchFoldedRequest> = {}): FetchFoldedRequest {
  return { topicId: zeroUuid, foldId: 0, source: 0, leaderEpoch: 0, offset: 0, ...fields };
}

export function readFetchFoldedRequest(reader: Reader, _version: number): FetchFoldedRequest {
  const topicId: Uuid = reader.uuid();
  const foldId: number = reader.int64();
  const source: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const offset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FetchFoldedRequest = { topicId, foldId, source, leaderEpoch, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchFoldedRequest(writer: Writer, value: FetchFoldedRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.foldId);
  writer.int32(value.source);
  writer.int32(value.leaderEpoch);
  writer.int64(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FetchFoldedResponseBatch {
  bytes: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function fetchFoldedResponseBatch(fields: Partial<FetchFoldedResponseBatch> = {}): FetchFoldedResponseBatch {
  return { bytes: new Uint8Array(0), ...fields };
}

export function readFetchFoldedResponseBatch(reader: Reader, _version: number): FetchFoldedResponseBatch {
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
  const value: FetchFoldedResponseBatch = { bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchFoldedResponseBatch(writer: Writer, value: FetchFoldedResponseBatch, _version: number): void {
  writer.compactBlob(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FetchFoldedResponse {
  errorCode: number;
  nextOffset: number;
  /** Without markers and aborted transactions. */
  batches: FetchFoldedResponseBatch[];
  unknownTags?: UnknownTag[];
}

export function fetchFoldedResponse(fields: Partial<FetchFoldedResponse> = {}): FetchFoldedResponse {
  return { errorCode: 0, nextOffset: 0, batches: [], ...fields };
}

export function readFetchFoldedResponse(reader: Reader, version: number): FetchFoldedResponse {
  const errorCode: number = reader.int16();
  const nextOffset: number = reader.int64();
  let batches: FetchFoldedResponseBatch[] = [];
  {
    const count = reader.compactArrayLength();
    batches = reader.list(count, readFetchFoldedResponseBatch, version);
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
  const value: FetchFoldedResponse = { errorCode, nextOffset, batches };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFetchFoldedResponse(writer: Writer, value: FetchFoldedResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.nextOffset);
  {
    const items = value.batches;
    writer.compactArrayLength(items.length);
    writer.list(items, writeFetchFoldedResponseBatch, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const fetchFoldedApi: Api<FetchFoldedRequest, FetchFoldedResponse> = {
  key: 1025,
  name: 'FetchFolded',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readFetchFoldedRequest,
  writeRequest: writeFetchFoldedRequest,
  readResponse: readFetchFoldedResponse,
  writeResponse: writeFetchFoldedResponse,
};
