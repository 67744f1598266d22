// Generated from common/protocol/schema/own/purge-topics.schema. Do not edit: change the schema, then `make generate`.
// Removes deleted topics with their records before their deadline. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface PurgeTopicsRequest {
  topicIds: Uuid[];
  unknownTags?: UnknownTag[];
}

export function purgeTopicsRequest(fields: Partial<PurgeTopicsRequest> = {}): PurgeTopicsRequest {
  return { topicIds: [], ...fields };
}

export function readPurgeTopicsRequest(reader: Reader, _version: number): PurgeTopicsRequest {
  let topicIds: Uuid[] = [];
  {
    const count = reader.compactArrayLength();
    const items: Uuid[] = [];
    for (let index = 0; index < count; index++) items.push(reader.uuid());
    topicIds = items;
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
  const value: PurgeTopicsRequest = { topicIds };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writePurgeTopicsRequest(writer: Writer, value: PurgeTopicsRequest, _version: number): void {
  {
    const items = value.topicIds;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.uuid(item);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface PurgeTopicsResponseTopic {
  topicId: Uuid;
  errorCode: number;
  unknownTags?: UnknownTag[];
}

export function purgeTopicsResponseTopic(fields: Partial<PurgeTopicsResponseTopic> = {}): PurgeTopicsResponseTopic {
  return { topicId: zeroUuid, errorCode: 0, ...fields };
}

export function readPurgeTopicsResponseTopic(reader: Reader, _version: number): PurgeTopicsResponseTopic {
  const topicId: Uuid = reader.uuid();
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
  const value: PurgeTopicsResponseTopic = { topicId, errorCode };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writePurgeTopicsResponseTopic(writer: Writer, value: PurgeTopicsResponseTopic, _version: number): void {
  writer.uuid(value.topicId);
  writer.int16(value.errorCode);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface PurgeTopicsResponse {
  topics: PurgeTopicsResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function purgeTopicsResponse(fields: Partial<PurgeTopicsResponse> = {}): PurgeTopicsResponse {
  return { topics: [], ...fields };
}

export function readPurgeTopicsResponse(reader: Reader, version: number): PurgeTopicsResponse {
  let topics: PurgeTopicsResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readPurgeTopicsResponseTopic, version);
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
  const value: PurgeTopicsResponse = { topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writePurgeTopicsResponse(writer: Writer, value: PurgeTopicsResponse, version: number): void {
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writePurgeTopicsResponseTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const purgeTopicsApi: Api<PurgeTopicsRequest, PurgeTopicsResponse> = {
  key: 1042,
  name: 'PurgeTopics',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readPurgeTopicsRequest,
  writeRequest: writePurgeTopicsRequest,
  readResponse: readPurgeTopicsResponse,
  writeResponse: writePurgeTopicsResponse,
};
