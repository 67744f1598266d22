// Generated from common/protocol/schema/own/describe-backlogs.schema. Do not edit: change the schema, then `make generate`.
// Asks the leader of partitions about the records from an offset on. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeBacklogsRequestPosition {
  topicId: Uuid;
  partition: number;
  offset: number;
  unknownTags?: UnknownTag[];
}

export function describeBacklogsRequestPosition(fields: Partial<DescribeBacklogsRequestPosition> = {}): DescribeBacklogsRequestPosition {
  return { topicId: zeroUuid, partition: 0, offset: 0, ...fields };
}

export function readDescribeBacklogsRequestPosition(reader: Reader, _version: number): DescribeBacklogsRequestPosition {
  const topicId: Uuid = reader.uuid();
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
  const value: DescribeBacklogsRequestPosition = { topicId, partition, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBacklogsRequestPosition(writer: Writer, value: DescribeBacklogsRequestPosition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  writer.int64(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBacklogsRequest {
  positions: DescribeBacklogsRequestPosition[];
  unknownTags?: UnknownTag[];
}

export function describeBacklogsRequest(fields: Partial<DescribeBacklogsRequest> = {}): DescribeBacklogsRequest {
  return { positions: [], ...fields };
}

export function readDescribeBacklogsRequest(reader: Reader, version: number): DescribeBacklogsRequest {
  let positions: DescribeBacklogsRequestPosition[] = [];
  {
    const count = reader.compactArrayLength();
    positions = reader.list(count, readDescribeBacklogsRequestPosition, version);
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
  const value: DescribeBacklogsRequest = { positions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBacklogsRequest(writer: Writer, value: DescribeBacklogsRequest, version: number): void {
  {
    const items = value.positions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBacklogsRequestPosition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBacklogsResponseBacklog {
  errorCode: number;
  records: number;
  bytes: number;
  /** Of the first record. */
  ageMs: number;
  unknownTags?: UnknownTag[];
}

export function describeBacklogsResponseBacklog(fields: Partial<DescribeBacklogsResponseBacklog> = {}): DescribeBacklogsResponseBacklog {
  return { errorCode: 0, records: 0, bytes: 0, ageMs: 0, ...fields };
}

export function readDescribeBacklogsResponseBacklog(reader: Reader, _version: number): DescribeBacklogsResponseBacklog {
  const errorCode: number = reader.int16();
  const records: number = reader.int64();
  const bytes: number = reader.int64();
  const ageMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBacklogsResponseBacklog = { errorCode, records, bytes, ageMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBacklogsResponseBacklog(writer: Writer, value: DescribeBacklogsResponseBacklog, _version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.records);
  writer.int64(value.bytes);
  writer.int64(value.ageMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBacklogsResponse {
  /** In the order of the request. */
  backlogs: DescribeBacklogsResponseBacklog[];
  unknownTags?: UnknownTag[];
}

export function describeBacklogsResponse(fields: Partial<DescribeBacklogsResponse> = {}): DescribeBacklogsResponse {
  return { backlogs: [], ...fields };
}

export function readDescribeBacklogsResponse(reader: Reader, version: number): DescribeBacklogsResponse {
  let backlogs: DescribeBacklogsResponseBacklog[] = [];
  {
    const count = reader.compactArrayLength();
    backlogs = reader.list(count, readDescribeBacklogsResponseBacklog, version);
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
  const value: DescribeBacklogsResponse = { backlogs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBacklogsResponse(writer: Writer, value: DescribeBacklogsResponse, version: number): void {
  {
    const items = value.backlogs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBacklogsResponseBacklog, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeBacklogsApi: Api<DescribeBacklogsRequest, DescribeBacklogsResponse> = {
  key: 1002,
  name: 'DescribeBacklogs',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeBacklogsRequest,
  writeRequest: writeDescribeBacklogsRequest,
  readResponse: readDescribeBacklogsResponse,
  writeResponse: writeDescribeBacklogsResponse,
};
