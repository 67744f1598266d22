// Generated from common/protocol/schema/own/describe-tiers.schema. Do not edit: change the schema, then `make generate`.
// Asks the leader of partitions which records are on its disk, and which in the bucket. Kafka does not have this API.

import type { Long } from '../../base/long.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeTiersRequestTopic {
  name: string;
  partitions: number[];
  unknownTags?: UnknownTag[];
}

export function describeTiersRequestTopic(fields: Partial<DescribeTiersRequestTopic> = {}): DescribeTiersRequestTopic {
  return { name: '', partitions: [], ...fields };
}

export function readDescribeTiersRequestTopic(reader: Reader, _version: number): DescribeTiersRequestTopic {
  const name: string = reader.compactString();
  let partitions: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    partitions = items;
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
  const value: DescribeTiersRequestTopic = { name, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersRequestTopic(writer: Writer, value: DescribeTiersRequestTopic, _version: number): void {
  writer.compactString(value.name);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeTiersRequest {
  includeSpans: boolean;
  /** To look up on the disk alone; -3 for the highest one, -1 for none. */
  timestamp: Long;
  topics: DescribeTiersRequestTopic[];
  /** Asks any replica where its log would continue after an unclean election; this lists objects. */
  asksContinuation: boolean;
  unknownTags?: UnknownTag[];
}

export function describeTiersRequest(fields: Partial<DescribeTiersRequest> = {}): DescribeTiersRequest {
  return { includeSpans: false, timestamp: -1, topics: [], asksContinuation: false, ...fields };
}

export function readDescribeTiersRequest(reader: Reader, version: number): DescribeTiersRequest {
  const includeSpans: boolean = reader.bool();
  const timestamp: Long = reader.long();
  let topics: DescribeTiersRequestTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readDescribeTiersRequestTopic, version);
  }
  let asksContinuation: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        asksContinuation = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeTiersRequest = { includeSpans, timestamp, topics, asksContinuation };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersRequest(writer: Writer, value: DescribeTiersRequest, version: number): void {
  writer.bool(value.includeSpans);
  writer.long(value.timestamp);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeTiersRequestTopic, version);
  }
  {
    const has0 = value.asksContinuation !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.asksContinuation);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeTiersResponseSpan {
  startOffset: number;
  endOffset: number;
  maxTimestamp: number;
  bytes: number;
  unknownTags?: UnknownTag[];
}

export function describeTiersResponseSpan(fields: Partial<DescribeTiersResponseSpan> = {}): DescribeTiersResponseSpan {
  return { startOffset: 0, endOffset: 0, maxTimestamp: 0, bytes: 0, ...fields };
}

export function readDescribeTiersResponseSpan(reader: Reader, _version: number): DescribeTiersResponseSpan {
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const maxTimestamp: number = reader.int64();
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
  const value: DescribeTiersResponseSpan = { startOffset, endOffset, maxTimestamp, bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersResponseSpan(writer: Writer, value: DescribeTiersResponseSpan, _version: number): void {
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.int64(value.maxTimestamp);
  writer.int64(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeTiersResponsePartition {
  partitionIndex: number;
  /** Of the lookup. */
  errorCode: number;
  localStartOffset: number;
  /** The first offset after the bucket; -1 until the objects are listed. */
  uploadedOffset: number;
  bucketBytes: number;
  foundOffset: number;
  foundTimestamp: Long;
  /** Sorted; each stands for one or more objects. */
  spans: DescribeTiersResponseSpan[];
  /** These three answer asksContinuation; -1 if the log would stay as it is. */
  continuedStartOffset: number;
  continuedEndOffset: number;
  continuedLeaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function describeTiersResponsePartition(fields: Partial<DescribeTiersResponsePartition> = {}): DescribeTiersResponsePartition {
  return { partitionIndex: 0, errorCode: 0, localStartOffset: 0, uploadedOffset: -1, bucketBytes: -1, foundOffset: -1, foundTimestamp: -1, spans: [], continuedStartOffset: -1, continuedEndOffset: -1, continuedLeaderEpoch: -1, ...fields };
}

export function readDescribeTiersResponsePartition(reader: Reader, version: number): DescribeTiersResponsePartition {
  const partitionIndex: number = reader.int32();
  const errorCode: number = reader.int16();
  const localStartOffset: number = reader.int64();
  const uploadedOffset: number = reader.int64();
  const bucketBytes: number = reader.int64();
  const foundOffset: number = reader.int64();
  const foundTimestamp: Long = reader.long();
  let spans: DescribeTiersResponseSpan[] = [];
  {
    const count = reader.compactArrayLength();
    spans = reader.list(count, readDescribeTiersResponseSpan, version);
  }
  let continuedStartOffset: number = -1;
  let continuedEndOffset: number = -1;
  let continuedLeaderEpoch: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        continuedStartOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        continuedEndOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        continuedLeaderEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeTiersResponsePartition = { partitionIndex, errorCode, localStartOffset, uploadedOffset, bucketBytes, foundOffset, foundTimestamp, spans, continuedStartOffset, continuedEndOffset, continuedLeaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersResponsePartition(writer: Writer, value: DescribeTiersResponsePartition, version: number): void {
  writer.int32(value.partitionIndex);
  writer.int16(value.errorCode);
  writer.int64(value.localStartOffset);
  writer.int64(value.uploadedOffset);
  writer.int64(value.bucketBytes);
  writer.int64(value.foundOffset);
  writer.long(value.foundTimestamp);
  {
    const items = value.spans;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeTiersResponseSpan, version);
  }
  {
    const has0 = value.continuedStartOffset !== -1;
    const has1 = value.continuedEndOffset !== -1;
    const has2 = value.continuedLeaderEpoch !== -1;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.continuedStartOffset);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.int64(value.continuedEndOffset);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int32(value.continuedLeaderEpoch);
      writer.endTag(2, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeTiersResponseTopic {
  name: string;
  errorCode: number;
  /** Only those that the broker leads, and that are tiered or have objects. */
  partitions: DescribeTiersResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function describeTiersResponseTopic(fields: Partial<DescribeTiersResponseTopic> = {}): DescribeTiersResponseTopic {
  return { name: '', errorCode: 0, partitions: [], ...fields };
}

export function readDescribeTiersResponseTopic(reader: Reader, version: number): DescribeTiersResponseTopic {
  const name: string = reader.compactString();
  const errorCode: number = reader.int16();
  let partitions: DescribeTiersResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeTiersResponsePartition, version);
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
  const value: DescribeTiersResponseTopic = { name, errorCode, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersResponseTopic(writer: Writer, value: DescribeTiersResponseTopic, version: number): void {
  writer.compactString(value.name);
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeTiersResponsePartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeTiersResponse {
  throttleTimeMs: number;
  topics: DescribeTiersResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function describeTiersResponse(fields: Partial<DescribeTiersResponse> = {}): DescribeTiersResponse {
  return { throttleTimeMs: 0, topics: [], ...fields };
}

export function readDescribeTiersResponse(reader: Reader, version: number): DescribeTiersResponse {
  const throttleTimeMs: number = reader.int32();
  let topics: DescribeTiersResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readDescribeTiersResponseTopic, version);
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
  const value: DescribeTiersResponse = { throttleTimeMs, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeTiersResponse(writer: Writer, value: DescribeTiersResponse, version: number): void {
  writer.int32(value.throttleTimeMs);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeTiersResponseTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeTiersApi: Api<DescribeTiersRequest, DescribeTiersResponse> = {
  key: 1060,
  name: 'DescribeTiers',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeTiersRequest,
  writeRequest: writeDescribeTiersRequest,
  readResponse: readDescribeTiersResponse,
  writeResponse: writeDescribeTiersResponse,
};
