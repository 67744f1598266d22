// Generated from common/protocol/schema/own/describe-deleted-topics.schema. Do not edit: change the schema, then `make generate`.
// Lists the deleted topics that can be undeleted, with the sizes of the replicas on one broker. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeDeletedTopicsRequest {
  unknownTags?: UnknownTag[];
}

export function describeDeletedTopicsRequest(fields: Partial<DescribeDeletedTopicsRequest> = {}): DescribeDeletedTopicsRequest {
  return { ...fields };
}

export function readDescribeDeletedTopicsRequest(reader: Reader, _version: number): DescribeDeletedTopicsRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeDeletedTopicsRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeDeletedTopicsRequest(writer: Writer, value: DescribeDeletedTopicsRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeDeletedTopicsResponsePartition {
  /** -1: no replica with all records is available. */
  leaderId: number;
  replicas: number[];
  /** The size of the replica on this broker; 0 without one. */
  bytes: number;
  unknownTags?: UnknownTag[];
}

export function describeDeletedTopicsResponsePartition(fields: Partial<DescribeDeletedTopicsResponsePartition> = {}): DescribeDeletedTopicsResponsePartition {
  return { leaderId: 0, replicas: [], bytes: 0, ...fields };
}

export function readDescribeDeletedTopicsResponsePartition(reader: Reader, _version: number): DescribeDeletedTopicsResponsePartition {
  const leaderId: number = reader.int32();
  let replicas: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    replicas = items;
  }
  const bytes: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeDeletedTopicsResponsePartition = { leaderId, replicas, bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeDeletedTopicsResponsePartition(writer: Writer, value: DescribeDeletedTopicsResponsePartition, _version: number): void {
  writer.int32(value.leaderId);
  {
    const items = value.replicas;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  writer.int64(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeDeletedTopicsResponseTopic {
  /** The name before the deletion; several topics may have the same. */
  name: string;
  topicId: Uuid;
  /** Wall clock. */
  deletedAtMs: number;
  /** Wall-clock time at which the topic is purged. */
  expiresAtMs: number;
  /** Without the replicas that a reassignment removes. */
  replicationFactor: number;
  /** A mirror has deleted it, so its purge keeps its records. */
  isReplaced: boolean;
  /** By index. */
  partitions: DescribeDeletedTopicsResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function describeDeletedTopicsResponseTopic(fields: Partial<DescribeDeletedTopicsResponseTopic> = {}): DescribeDeletedTopicsResponseTopic {
  return { name: '', topicId: zeroUuid, deletedAtMs: 0, expiresAtMs: 0, replicationFactor: 0, isReplaced: false, partitions: [], ...fields };
}

export function readDescribeDeletedTopicsResponseTopic(reader: Reader, version: number): DescribeDeletedTopicsResponseTopic {
  const name: string = reader.compactString();
  const topicId: Uuid = reader.uuid();
  const deletedAtMs: number = reader.int64();
  const expiresAtMs: number = reader.int64();
  const replicationFactor: number = reader.int16();
  let partitions: DescribeDeletedTopicsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeDeletedTopicsResponsePartition, version);
  }
  let isReplaced: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        isReplaced = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeDeletedTopicsResponseTopic = { name, topicId, deletedAtMs, expiresAtMs, replicationFactor, isReplaced, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeDeletedTopicsResponseTopic(writer: Writer, value: DescribeDeletedTopicsResponseTopic, version: number): void {
  writer.compactString(value.name);
  writer.uuid(value.topicId);
  writer.int64(value.deletedAtMs);
  writer.int64(value.expiresAtMs);
  writer.int16(value.replicationFactor);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeDeletedTopicsResponsePartition, version);
  }
  {
    const has0 = value.isReplaced !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.isReplaced);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeDeletedTopicsResponse {
  errorCode: number;
  /** Caudal.topic.undelete.ms of this broker; 0: a deletion is final. */
  undeleteMs: number;
  /** Oldest deletion first. */
  topics: DescribeDeletedTopicsResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function describeDeletedTopicsResponse(fields: Partial<DescribeDeletedTopicsResponse> = {}): DescribeDeletedTopicsResponse {
  return { errorCode: 0, undeleteMs: 0, topics: [], ...fields };
}

export function readDescribeDeletedTopicsResponse(reader: Reader, version: number): DescribeDeletedTopicsResponse {
  const errorCode: number = reader.int16();
  const undeleteMs: number = reader.int64();
  let topics: DescribeDeletedTopicsResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readDescribeDeletedTopicsResponseTopic, version);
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
  const value: DescribeDeletedTopicsResponse = { errorCode, undeleteMs, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeDeletedTopicsResponse(writer: Writer, value: DescribeDeletedTopicsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.undeleteMs);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeDeletedTopicsResponseTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeDeletedTopicsApi: Api<DescribeDeletedTopicsRequest, DescribeDeletedTopicsResponse> = {
  key: 1040,
  name: 'DescribeDeletedTopics',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeDeletedTopicsRequest,
  writeRequest: writeDescribeDeletedTopicsRequest,
  readResponse: readDescribeDeletedTopicsResponse,
  writeResponse: writeDescribeDeletedTopicsResponse,
};
