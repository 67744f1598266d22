// Generated from common/protocol/schema/own/announce-changes.schema. Do not edit: change the schema, then `make generate`.
// Tells group coordinators about partitions that will be added, and about records that will expire. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface AnnounceChangesRequestGrowth {
  topicId: Uuid;
  from: number;
  to: number;
  unknownTags?: UnknownTag[];
}

export function announceChangesRequestGrowth(fields: Partial<AnnounceChangesRequestGrowth> = {}): AnnounceChangesRequestGrowth {
  return { topicId: zeroUuid, from: 0, to: 0, ...fields };
}

export function readAnnounceChangesRequestGrowth(reader: Reader, _version: number): AnnounceChangesRequestGrowth {
  const topicId: Uuid = reader.uuid();
  const from: number = reader.int32();
  const to: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AnnounceChangesRequestGrowth = { topicId, from, to };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAnnounceChangesRequestGrowth(writer: Writer, value: AnnounceChangesRequestGrowth, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.from);
  writer.int32(value.to);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AnnounceChangesRequestExpiry {
  topicId: Uuid;
  partition: number;
  startOffset: number;
  /** Only transaction markers follow. */
  dataEndOffset: number;
  endOffset: number;
  /** -1: unknown. */
  firstTimestamp: number;
  lastTimestamp: number;
  unknownTags?: UnknownTag[];
}

export function announceChangesRequestExpiry(fields: Partial<AnnounceChangesRequestExpiry> = {}): AnnounceChangesRequestExpiry {
  return { topicId: zeroUuid, partition: 0, startOffset: 0, dataEndOffset: 0, endOffset: 0, firstTimestamp: 0, lastTimestamp: 0, ...fields };
}

export function readAnnounceChangesRequestExpiry(reader: Reader, _version: number): AnnounceChangesRequestExpiry {
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  const startOffset: number = reader.int64();
  const dataEndOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const firstTimestamp: number = reader.int64();
  const lastTimestamp: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AnnounceChangesRequestExpiry = { topicId, partition, startOffset, dataEndOffset, endOffset, firstTimestamp, lastTimestamp };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAnnounceChangesRequestExpiry(writer: Writer, value: AnnounceChangesRequestExpiry, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  writer.int64(value.startOffset);
  writer.int64(value.dataEndOffset);
  writer.int64(value.endOffset);
  writer.int64(value.firstTimestamp);
  writer.int64(value.lastTimestamp);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AnnounceChangesRequest {
  /** Partitions of __consumer_offsets that the receiver must lead. */
  shards: number[];
  growths: AnnounceChangesRequestGrowth[];
  /** One for each segment, oldest first. */
  expiries: AnnounceChangesRequestExpiry[];
  unknownTags?: UnknownTag[];
}

export function announceChangesRequest(fields: Partial<AnnounceChangesRequest> = {}): AnnounceChangesRequest {
  return { shards: [], growths: [], expiries: [], ...fields };
}

export function readAnnounceChangesRequest(reader: Reader, version: number): AnnounceChangesRequest {
  let shards: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    shards = items;
  }
  let growths: AnnounceChangesRequestGrowth[] = [];
  {
    const count = reader.compactArrayLength();
    growths = reader.list(count, readAnnounceChangesRequestGrowth, version);
  }
  let expiries: AnnounceChangesRequestExpiry[] = [];
  {
    const count = reader.compactArrayLength();
    expiries = reader.list(count, readAnnounceChangesRequestExpiry, version);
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
  const value: AnnounceChangesRequest = { shards, growths, expiries };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAnnounceChangesRequest(writer: Writer, value: AnnounceChangesRequest, version: number): void {
  {
    const items = value.shards;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  {
    const items = value.growths;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAnnounceChangesRequestGrowth, version);
  }
  {
    const items = value.expiries;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAnnounceChangesRequestExpiry, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AnnounceChangesResponse {
  errorCode: number;
  unknownTags?: UnknownTag[];
}

export function announceChangesResponse(fields: Partial<AnnounceChangesResponse> = {}): AnnounceChangesResponse {
  return { errorCode: 0, ...fields };
}

export function readAnnounceChangesResponse(reader: Reader, _version: number): AnnounceChangesResponse {
  const errorCode: number = reader.int16();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AnnounceChangesResponse = { errorCode };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAnnounceChangesResponse(writer: Writer, value: AnnounceChangesResponse, _version: number): void {
  writer.int16(value.errorCode);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const announceChangesApi: Api<AnnounceChangesRequest, AnnounceChangesResponse> = {
  key: 1001,
  name: 'AnnounceChanges',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readAnnounceChangesRequest,
  writeRequest: writeAnnounceChangesRequest,
  readResponse: readAnnounceChangesResponse,
  writeResponse: writeAnnounceChangesResponse,
};
