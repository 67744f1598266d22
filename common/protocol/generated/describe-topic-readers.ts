// Generated from common/protocol/schema/own/describe-topic-readers.schema. Do not edit: change the schema, then `make generate`.
// Asks for the consumer groups that read a topic. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeTopicReadersRequest {
  topic: string;
  /** Partitions of __consumer_offsets that the receiver must lead; without any, it asks all coordinators. */
  shards: number[];
  unknownTags?: UnknownTag[];
}

export function describeTopicReadersRequest(fields: Partial<DescribeTopicReadersRequest> = {}): DescribeTopicReadersRequest {
  return { topic: '', shards: [], ...fields };
}

export function readDescribeTopicReadersRequest(reader: Reader, _version: number): DescribeTopicReadersRequest {
  const topic: string = reader.compactString();
  let shards: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    shards = items;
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
  const value: DescribeTopicReadersRequest = { topic, shards };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTopicReadersRequest(writer: Writer, value: DescribeTopicReadersRequest, _version: number): void {
  writer.compactString(value.topic);
  {
    const items = value.shards;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeTopicReadersResponseGroup {
  groupId: string;
  /** A member is subscribed to the topic. */
  isSubscribed: boolean;
  /** An application of Kafka Streams. */
  isStreams: boolean;
  /** Of an offset above 0; -1: there is none. */
  lastCommitMs: number;
  /** By partition; -1: none. */
  offsets: number[];
  unknownTags?: UnknownTag[];
}

export function describeTopicReadersResponseGroup(fields: Partial<DescribeTopicReadersResponseGroup> = {}): DescribeTopicReadersResponseGroup {
  return { groupId: '', isSubscribed: false, isStreams: false, lastCommitMs: 0, offsets: [], ...fields };
}

export function readDescribeTopicReadersResponseGroup(reader: Reader, _version: number): DescribeTopicReadersResponseGroup {
  const groupId: string = reader.compactString();
  const isSubscribed: boolean = reader.bool();
  const isStreams: boolean = reader.bool();
  const lastCommitMs: number = reader.int64();
  let offsets: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int64());
    offsets = items;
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
  const value: DescribeTopicReadersResponseGroup = { groupId, isSubscribed, isStreams, lastCommitMs, offsets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTopicReadersResponseGroup(writer: Writer, value: DescribeTopicReadersResponseGroup, _version: number): void {
  writer.compactString(value.groupId);
  writer.bool(value.isSubscribed);
  writer.bool(value.isStreams);
  writer.int64(value.lastCommitMs);
  {
    const items = value.offsets;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int64(item);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeTopicReadersResponse {
  errorCode: number;
  errorMessage: string;
  groups: DescribeTopicReadersResponseGroup[];
  unknownTags?: UnknownTag[];
}

export function describeTopicReadersResponse(fields: Partial<DescribeTopicReadersResponse> = {}): DescribeTopicReadersResponse {
  return { errorCode: 0, errorMessage: '', groups: [], ...fields };
}

export function readDescribeTopicReadersResponse(reader: Reader, version: number): DescribeTopicReadersResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string = reader.compactString();
  let groups: DescribeTopicReadersResponseGroup[] = [];
  {
    const count = reader.compactArrayLength();
    groups = reader.list(count, readDescribeTopicReadersResponseGroup, version);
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
  const value: DescribeTopicReadersResponse = { errorCode, errorMessage, groups };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTopicReadersResponse(writer: Writer, value: DescribeTopicReadersResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactString(value.errorMessage);
  {
    const items = value.groups;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeTopicReadersResponseGroup, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeTopicReadersApi: Api<DescribeTopicReadersRequest, DescribeTopicReadersResponse> = {
  key: 1010,
  name: 'DescribeTopicReaders',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeTopicReadersRequest,
  writeRequest: writeDescribeTopicReadersRequest,
  readResponse: readDescribeTopicReadersResponse,
  writeResponse: writeDescribeTopicReadersResponse,
};
