// Generated from common/protocol/schema/own/reset-group-offsets.schema. Do not edit: change the schema, then `make generate`.
// Sets offsets of a group and fences its members, in one step. Kafka does not have this API.

import type { Long } from '../../base/long.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ResetGroupOffsetsRequestOffset {
  topic: string;
  partition: number;
  /** Outside of the log: the nearest end of the log. */
  offset: Long;
  unknownTags?: UnknownTag[];
}

export function resetGroupOffsetsRequestOffset(fields: Partial<ResetGroupOffsetsRequestOffset> = {}): ResetGroupOffsetsRequestOffset {
  return { topic: '', partition: 0, offset: 0, ...fields };
}

export function readResetGroupOffsetsRequestOffset(reader: Reader, _version: number): ResetGroupOffsetsRequestOffset {
  const topic: string = reader.compactString();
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
  const value: ResetGroupOffsetsRequestOffset = { topic, partition, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeResetGroupOffsetsRequestOffset(writer: Writer, value: ResetGroupOffsetsRequestOffset, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.long(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ResetGroupOffsetsRequest {
  groupId: string;
  offsets: ResetGroupOffsetsRequestOffset[];
  unknownTags?: UnknownTag[];
}

export function resetGroupOffsetsRequest(fields: Partial<ResetGroupOffsetsRequest> = {}): ResetGroupOffsetsRequest {
  return { groupId: '', offsets: [], ...fields };
}

export function readResetGroupOffsetsRequest(reader: Reader, version: number): ResetGroupOffsetsRequest {
  const groupId: string = reader.compactString();
  let offsets: ResetGroupOffsetsRequestOffset[] = [];
  {
    const count = reader.compactArrayLength();
    offsets = reader.list(count, readResetGroupOffsetsRequestOffset, version);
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
  const value: ResetGroupOffsetsRequest = { groupId, offsets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeResetGroupOffsetsRequest(writer: Writer, value: ResetGroupOffsetsRequest, version: number): void {
  writer.compactString(value.groupId);
  {
    const items = value.offsets;
    writer.compactArrayLength(items.length);
    writer.list(items, writeResetGroupOffsetsRequestOffset, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ResetGroupOffsetsResponseOffset {
  topic: string;
  partition: number;
  /** As committed. */
  offset: number;
  unknownTags?: UnknownTag[];
}

export function resetGroupOffsetsResponseOffset(fields: Partial<ResetGroupOffsetsResponseOffset> = {}): ResetGroupOffsetsResponseOffset {
  return { topic: '', partition: 0, offset: 0, ...fields };
}

export function readResetGroupOffsetsResponseOffset(reader: Reader, _version: number): ResetGroupOffsetsResponseOffset {
  const topic: string = reader.compactString();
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
  const value: ResetGroupOffsetsResponseOffset = { topic, partition, offset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeResetGroupOffsetsResponseOffset(writer: Writer, value: ResetGroupOffsetsResponseOffset, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int64(value.offset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ResetGroupOffsetsResponse {
  errorCode: number;
  errorMessage: string | null;
  fencedMembers: number;
  offsets: ResetGroupOffsetsResponseOffset[];
  unknownTags?: UnknownTag[];
}

export function resetGroupOffsetsResponse(fields: Partial<ResetGroupOffsetsResponse> = {}): ResetGroupOffsetsResponse {
  return { errorCode: 0, errorMessage: null, fencedMembers: 0, offsets: [], ...fields };
}

export function readResetGroupOffsetsResponse(reader: Reader, version: number): ResetGroupOffsetsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const fencedMembers: number = reader.int32();
  let offsets: ResetGroupOffsetsResponseOffset[] = [];
  {
    const count = reader.compactArrayLength();
    offsets = reader.list(count, readResetGroupOffsetsResponseOffset, version);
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
  const value: ResetGroupOffsetsResponse = { errorCode, errorMessage, fencedMembers, offsets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeResetGroupOffsetsResponse(writer: Writer, value: ResetGroupOffsetsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int32(value.fencedMembers);
  {
    const items = value.offsets;
    writer.compactArrayLength(items.length);
    writer.list(items, writeResetGroupOffsetsResponseOffset, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const resetGroupOffsetsApi: Api<ResetGroupOffsetsRequest, ResetGroupOffsetsResponse> = {
  key: 1005,
  name: 'ResetGroupOffsets',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readResetGroupOffsetsRequest,
  writeRequest: writeResetGroupOffsetsRequest,
  readResponse: readResetGroupOffsetsResponse,
  writeResponse: writeResetGroupOffsetsResponse,
};
