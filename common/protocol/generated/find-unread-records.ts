// Generated from common/protocol/schema/own/find-unread-records.schema. Do not edit: change the schema, then `make generate`.
// Asks the leader of partitions for the first record that a consumer gets from an offset on. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface FindUnreadRecordsRequestPosition {
  partition: number;
  offset: number;
  unknownTags?: UnknownTag[];
}

export function findUnreadRecordsRequestPosition(fields: Partial<FindUnreadRecordsRequestPosition> = {}): FindUnreadRecordsRequestPosition {
  return { partition: 0, offset: 0, ...fields };
}

export function readFindUnreadRecordsRequestPosition(reader: Reader, _version: number): FindUnreadRecordsRequestPosition {
  const partition: number = reader.int32();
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
  const value: FindUnreadRecordsRequestPosition = { partition, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFindUnreadRecordsRequestPosition(writer: Writer, value: FindUnreadRecordsRequestPosition, _version: number): void {
  writer.int32(value.partition);
  writer.int64(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FindUnreadRecordsRequest {
  topicId: Uuid;
  /** Start of the order barrier that the leader must know. */
  barrierMs: number;
  positions: FindUnreadRecordsRequestPosition[];
  unknownTags?: UnknownTag[];
}

export function findUnreadRecordsRequest(fields: Partial<FindUnreadRecordsRequest> = {}): FindUnreadRecordsRequest {
  return { topicId: zeroUuid, barrierMs: 0, positions: [], ...fields };
}

export function readFindUnreadRecordsRequest(reader: Reader, version: number): FindUnreadRecordsRequest {
  const topicId: Uuid = reader.uuid();
  const barrierMs: number = reader.int64();
  let positions: FindUnreadRecordsRequestPosition[] = [];
  {
    const count = reader.compactArrayLength();
    positions = reader.list(count, readFindUnreadRecordsRequestPosition, version);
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
  const value: FindUnreadRecordsRequest = { topicId, barrierMs, positions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFindUnreadRecordsRequest(writer: Writer, value: FindUnreadRecordsRequest, version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.barrierMs);
  {
    const items = value.positions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeFindUnreadRecordsRequestPosition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FindUnreadRecordsResponseRange {
  errorCode: number;
  /** Not below endOffset if there is no record. */
  firstOffset: number;
  /** The log end offset. */
  endOffset: number;
  unknownTags?: UnknownTag[];
}

export function findUnreadRecordsResponseRange(fields: Partial<FindUnreadRecordsResponseRange> = {}): FindUnreadRecordsResponseRange {
  return { errorCode: 0, firstOffset: 0, endOffset: 0, ...fields };
}

export function readFindUnreadRecordsResponseRange(reader: Reader, _version: number): FindUnreadRecordsResponseRange {
  const errorCode: number = reader.int16();
  const firstOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FindUnreadRecordsResponseRange = { errorCode, firstOffset, endOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFindUnreadRecordsResponseRange(writer: Writer, value: FindUnreadRecordsResponseRange, _version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.firstOffset);
  writer.int64(value.endOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FindUnreadRecordsResponse {
  /** In the order of the request. */
  ranges: FindUnreadRecordsResponseRange[];
  unknownTags?: UnknownTag[];
}

export function findUnreadRecordsResponse(fields: Partial<FindUnreadRecordsResponse> = {}): FindUnreadRecordsResponse {
  return { ranges: [], ...fields };
}

export function readFindUnreadRecordsResponse(reader: Reader, version: number): FindUnreadRecordsResponse {
  let ranges: FindUnreadRecordsResponseRange[] = [];
  {
    const count = reader.compactArrayLength();
    ranges = reader.list(count, readFindUnreadRecordsResponseRange, version);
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
  const value: FindUnreadRecordsResponse = { ranges };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFindUnreadRecordsResponse(writer: Writer, value: FindUnreadRecordsResponse, version: number): void {
  {
    const items = value.ranges;
    writer.compactArrayLength(items.length);
    writer.list(items, writeFindUnreadRecordsResponseRange, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const findUnreadRecordsApi: Api<FindUnreadRecordsRequest, FindUnreadRecordsResponse> = {
  key: 1011,
  name: 'FindUnreadRecords',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readFindUnreadRecordsRequest,
  writeRequest: writeFindUnreadRecordsRequest,
  readResponse: readFindUnreadRecordsResponse,
  writeResponse: writeFindUnreadRecordsResponse,
};
