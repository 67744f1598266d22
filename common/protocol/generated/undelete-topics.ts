// Generated from common/protocol/schema/own/undelete-topics.schema. Do not edit: change the schema, then `make generate`.
// Brings deleted topics back, with their records, configurations and committed offsets. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface UndeleteTopicsRequestTopic {
  topicId: Uuid;
  /** The name that the topic gets. */
  name: string;
  unknownTags?: UnknownTag[];
}

export function undeleteTopicsRequestTopic(fields: Partial<UndeleteTopicsRequestTopic> = {}): UndeleteTopicsRequestTopic {
  return { topicId: zeroUuid, name: '', ...fields };
}

export function readUndeleteTopicsRequestTopic(reader: Reader, _version: number): UndeleteTopicsRequestTopic {
  const topicId: Uuid = reader.uuid();
  const name: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: UndeleteTopicsRequestTopic = { topicId, name };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeUndeleteTopicsRequestTopic(writer: Writer, value: UndeleteTopicsRequestTopic, _version: number): void {
  writer.uuid(value.topicId);
  writer.compactString(value.name);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface UndeleteTopicsRequest {
  topics: UndeleteTopicsRequestTopic[];
  unknownTags?: UnknownTag[];
}

export function undeleteTopicsRequest(fields: Partial<UndeleteTopicsRequest> = {}): UndeleteTopicsRequest {
  return { topics: [], ...fields };
}

export function readUndeleteTopicsRequest(reader: Reader, version: number): UndeleteTopicsRequest {
  let topics: UndeleteTopicsRequestTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readUndeleteTopicsRequestTopic, version);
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
  const value: UndeleteTopicsRequest = { topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeUndeleteTopicsRequest(writer: Writer, value: UndeleteTopicsRequest, version: number): void {
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeUndeleteTopicsRequestTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface UndeleteTopicsResponseTopic {
  topicId: Uuid;
  name: string;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[];
}

export function undeleteTopicsResponseTopic(fields: Partial<UndeleteTopicsResponseTopic> = {}): UndeleteTopicsResponseTopic {
  return { topicId: zeroUuid, name: '', errorCode: 0, errorMessage: null, ...fields };
}

export function readUndeleteTopicsResponseTopic(reader: Reader, _version: number): UndeleteTopicsResponseTopic {
  const topicId: Uuid = reader.uuid();
  const name: string = reader.compactString();
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: UndeleteTopicsResponseTopic = { topicId, name, errorCode, errorMessage };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeUndeleteTopicsResponseTopic(writer: Writer, value: UndeleteTopicsResponseTopic, _version: number): void {
  writer.uuid(value.topicId);
  writer.compactString(value.name);
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface UndeleteTopicsResponse {
  throttleTimeMs: number;
  topics: UndeleteTopicsResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function undeleteTopicsResponse(fields: Partial<UndeleteTopicsResponse> = {}): UndeleteTopicsResponse {
  return { throttleTimeMs: 0, topics: [], ...fields };
}

export function readUndeleteTopicsResponse(reader: Reader, version: number): UndeleteTopicsResponse {
  const throttleTimeMs: number = reader.int32();
  let topics: UndeleteTopicsResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readUndeleteTopicsResponseTopic, version);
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
  const value: UndeleteTopicsResponse = { throttleTimeMs, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeUndeleteTopicsResponse(writer: Writer, value: UndeleteTopicsResponse, version: number): void {
  writer.int32(value.throttleTimeMs);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeUndeleteTopicsResponseTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const undeleteTopicsApi: Api<UndeleteTopicsRequest, UndeleteTopicsResponse> = {
  key: 1041,
  name: 'UndeleteTopics',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readUndeleteTopicsRequest,
  writeRequest: writeUndeleteTopicsRequest,
  readResponse: readUndeleteTopicsResponse,
  writeResponse: writeUndeleteTopicsResponse,
};
