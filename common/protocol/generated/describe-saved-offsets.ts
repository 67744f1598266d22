// Generated from common/protocol/schema/own/describe-saved-offsets.schema. Do not edit: change the schema, then `make generate`.
// Asks for the offsets that groups had committed in one topic at the time of a restore point. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import type { Long } from '../../base/long.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeSavedOffsetsRequest {
  point: number;
  /** Of the point; after the restore of a cluster, two points may have the same number. */
  timeMs: number;
  topicId: Uuid;
  /** 0 at first, and then nextCursor. */
  cursor: number;
  unknownTags?: UnknownTag[];
}

export function describeSavedOffsetsRequest(fields: Partial<DescribeSavedOffsetsRequest> = {}): DescribeSavedOffsetsRequest {
  return { point: 0, timeMs: 0, topicId: zeroUuid, cursor: 0, ...fields };
}

export function readDescribeSavedOffsetsRequest(reader: Reader, _version: number): DescribeSavedOffsetsRequest {
  const point: number = reader.int64();
  const timeMs: number = reader.int64();
  const topicId: Uuid = reader.uuid();
  const cursor: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeSavedOffsetsRequest = { point, timeMs, topicId, cursor };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSavedOffsetsRequest(writer: Writer, value: DescribeSavedOffsetsRequest, _version: number): void {
  writer.int64(value.point);
  writer.int64(value.timeMs);
  writer.uuid(value.topicId);
  writer.int32(value.cursor);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeSavedOffsetsResponseOffset {
  groupId: string;
  partition: number;
  offset: Long;
  unknownTags?: UnknownTag[];
}

export function describeSavedOffsetsResponseOffset(fields: Partial<DescribeSavedOffsetsResponseOffset> = {}): DescribeSavedOffsetsResponseOffset {
  return { groupId: '', partition: 0, offset: 0, ...fields };
}

export function readDescribeSavedOffsetsResponseOffset(reader: Reader, _version: number): DescribeSavedOffsetsResponseOffset {
  const groupId: string = reader.compactString();
  const partition: number = reader.int32();
  const offset: Long = reader.long();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeSavedOffsetsResponseOffset = { groupId, partition, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSavedOffsetsResponseOffset(writer: Writer, value: DescribeSavedOffsetsResponseOffset, _version: number): void {
  writer.compactString(value.groupId);
  writer.int32(value.partition);
  writer.long(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeSavedOffsetsResponse {
  errorCode: number;
  errorMessage: string | null;
  /** -1: this is the last page. */
  nextCursor: number;
  /** All offsets of a group are on the same page. */
  offsets: DescribeSavedOffsetsResponseOffset[];
  unknownTags?: UnknownTag[];
}

export function describeSavedOffsetsResponse(fields: Partial<DescribeSavedOffsetsResponse> = {}): DescribeSavedOffsetsResponse {
  return { errorCode: 0, errorMessage: null, nextCursor: -1, offsets: [], ...fields };
}

export function readDescribeSavedOffsetsResponse(reader: Reader, version: number): DescribeSavedOffsetsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const nextCursor: number = reader.int32();
  let offsets: DescribeSavedOffsetsResponseOffset[] = [];
  {
    const count = reader.compactArrayLength();
    offsets = reader.list(count, readDescribeSavedOffsetsResponseOffset, version);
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
  const value: DescribeSavedOffsetsResponse = { errorCode, errorMessage, nextCursor, offsets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSavedOffsetsResponse(writer: Writer, value: DescribeSavedOffsetsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int32(value.nextCursor);
  {
    const items = value.offsets;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeSavedOffsetsResponseOffset, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeSavedOffsetsApi: Api<DescribeSavedOffsetsRequest, DescribeSavedOffsetsResponse> = {
  key: 1078,
  name: 'DescribeSavedOffsets',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeSavedOffsetsRequest,
  writeRequest: writeDescribeSavedOffsetsRequest,
  readResponse: readDescribeSavedOffsetsResponse,
  writeResponse: writeDescribeSavedOffsetsResponse,
};
