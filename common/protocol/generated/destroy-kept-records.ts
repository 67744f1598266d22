// Generated from common/protocol/schema/own/destroy-kept-records.schema. Do not edit: change the schema, then `make generate`.
// Destroys entries of DescribeKeptRecords before their deadline. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DestroyKeptRecordsRequestEntry {
  id: string;
  /** As they were listed; records outside of these offsets are not destroyed. */
  startOffset: number;
  endOffset: number;
  unknownTags?: UnknownTag[];
}

export function destroyKeptRecordsRequestEntry(fields: Partial<DestroyKeptRecordsRequestEntry> = {}): DestroyKeptRecordsRequestEntry {
  return { id: '', startOffset: 0, endOffset: 0, ...fields };
}

export function readDestroyKeptRecordsRequestEntry(reader: Reader, _version: number): DestroyKeptRecordsRequestEntry {
  const id: string = reader.compactString();
  const startOffset: number = reader.int64();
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
  const value: DestroyKeptRecordsRequestEntry = { id, startOffset, endOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDestroyKeptRecordsRequestEntry(writer: Writer, value: DestroyKeptRecordsRequestEntry, _version: number): void {
  writer.compactString(value.id);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DestroyKeptRecordsRequest {
  topic: string;
  topicId: Uuid;
  partitionIndex: number;
  isInBucket: boolean;
  entries: DestroyKeptRecordsRequestEntry[];
  unknownTags?: UnknownTag[];
}

export function destroyKeptRecordsRequest(fields: Partial<DestroyKeptRecordsRequest> = {}): DestroyKeptRecordsRequest {
  return { topic: '', topicId: zeroUuid, partitionIndex: 0, isInBucket: false, entries: [], ...fields };
}

export function readDestroyKeptRecordsRequest(reader: Reader, version: number): DestroyKeptRecordsRequest {
  const topic: string = reader.compactString();
  const topicId: Uuid = reader.uuid();
  const partitionIndex: number = reader.int32();
  const isInBucket: boolean = reader.bool();
  let entries: DestroyKeptRecordsRequestEntry[] = [];
  {
    const count = reader.compactArrayLength();
    entries = reader.list(count, readDestroyKeptRecordsRequestEntry, version);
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
  const value: DestroyKeptRecordsRequest = { topic, topicId, partitionIndex, isInBucket, entries };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDestroyKeptRecordsRequest(writer: Writer, value: DestroyKeptRecordsRequest, version: number): void {
  writer.compactString(value.topic);
  writer.uuid(value.topicId);
  writer.int32(value.partitionIndex);
  writer.bool(value.isInBucket);
  {
    const items = value.entries;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDestroyKeptRecordsRequestEntry, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DestroyKeptRecordsResponseEntry {
  id: string;
  /** False if it was gone already, or stays as a whole. */
  hasDestroyed: boolean;
  /** Why some of its records stay, and what to do. */
  obstacle: string | null;
  unknownTags?: UnknownTag[];
}

export function destroyKeptRecordsResponseEntry(fields: Partial<DestroyKeptRecordsResponseEntry> = {}): DestroyKeptRecordsResponseEntry {
  return { id: '', hasDestroyed: false, obstacle: null, ...fields };
}

export function readDestroyKeptRecordsResponseEntry(reader: Reader, _version: number): DestroyKeptRecordsResponseEntry {
  const id: string = reader.compactString();
  const hasDestroyed: boolean = reader.bool();
  const obstacle: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DestroyKeptRecordsResponseEntry = { id, hasDestroyed, obstacle };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDestroyKeptRecordsResponseEntry(writer: Writer, value: DestroyKeptRecordsResponseEntry, _version: number): void {
  writer.compactString(value.id);
  writer.bool(value.hasDestroyed);
  writer.compactStringOrNull(value.obstacle);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DestroyKeptRecordsResponse {
  errorCode: number;
  errorMessage: string | null;
  entries: DestroyKeptRecordsResponseEntry[];
  unknownTags?: UnknownTag[];
}

export function destroyKeptRecordsResponse(fields: Partial<DestroyKeptRecordsResponse> = {}): DestroyKeptRecordsResponse {
  return { errorCode: 0, errorMessage: null, entries: [], ...fields };
}

export function readDestroyKeptRecordsResponse(reader: Reader, version: number): DestroyKeptRecordsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  let entries: DestroyKeptRecordsResponseEntry[] = [];
  {
    const count = reader.compactArrayLength();
    entries = reader.list(count, readDestroyKeptRecordsResponseEntry, version);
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
  const value: DestroyKeptRecordsResponse = { errorCode, errorMessage, entries };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDestroyKeptRecordsResponse(writer: Writer, value: DestroyKeptRecordsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  {
    const items = value.entries;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDestroyKeptRecordsResponseEntry, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const destroyKeptRecordsApi: Api<DestroyKeptRecordsRequest, DestroyKeptRecordsResponse> = {
  key: 1112,
  name: 'DestroyKeptRecords',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDestroyKeptRecordsRequest,
  writeRequest: writeDestroyKeptRecordsRequest,
  readResponse: readDestroyKeptRecordsResponse,
  writeResponse: writeDestroyKeptRecordsResponse,
};
