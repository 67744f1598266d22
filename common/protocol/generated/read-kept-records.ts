// Generated from common/protocol/schema/own/read-kept-records.schema. Do not edit: change the schema, then `make generate`.
// Reads the batches of one entry of DescribeKeptRecords. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ReadKeptRecordsRequest {
  topic: string;
  topicId: Uuid;
  partitionIndex: number;
  isInBucket: boolean;
  id: string;
  offset: number;
  /** Of an entry in the bucket. With it, a lower offset also reads the first records of its transactions. */
  listedStartOffset: number;
  unknownTags?: UnknownTag[];
}

export function readKeptRecordsRequest(fields: Partial<ReadKeptRecordsRequest> = {}): ReadKeptRecordsRequest {
  return { topic: '', topicId: zeroUuid, partitionIndex: 0, isInBucket: false, id: '', offset: 0, listedStartOffset: -1, ...fields };
}

export function readReadKeptRecordsRequest(reader: Reader, _version: number): ReadKeptRecordsRequest {
  const topic: string = reader.compactString();
  const topicId: Uuid = reader.uuid();
  const partitionIndex: number = reader.int32();
  const isInBucket: boolean = reader.bool();
  const id: string = reader.compactString();
  const offset: number = reader.int64();
  let listedStartOffset: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        listedStartOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReadKeptRecordsRequest = { topic, topicId, partitionIndex, isInBucket, id, offset, listedStartOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadKeptRecordsRequest(writer: Writer, value: ReadKeptRecordsRequest, _version: number): void {
  writer.compactString(value.topic);
  writer.uuid(value.topicId);
  writer.int32(value.partitionIndex);
  writer.bool(value.isInBucket);
  writer.compactString(value.id);
  writer.int64(value.offset);
  {
    const has0 = value.listedStartOffset !== -1;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.listedStartOffset);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface ReadKeptRecordsResponseBatch {
  /** Records below it are not part of the response. */
  firstOffset: number;
  /** Of its transaction: 0 committed or none, 1 aborted, 2 undecided. */
  outcome: number;
  bytes: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function readKeptRecordsResponseBatch(fields: Partial<ReadKeptRecordsResponseBatch> = {}): ReadKeptRecordsResponseBatch {
  return { firstOffset: 0, outcome: 0, bytes: new Uint8Array(0), ...fields };
}

export function readReadKeptRecordsResponseBatch(reader: Reader, _version: number): ReadKeptRecordsResponseBatch {
  const firstOffset: number = reader.int64();
  const outcome: number = reader.int8();
  const bytes: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReadKeptRecordsResponseBatch = { firstOffset, outcome, bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadKeptRecordsResponseBatch(writer: Writer, value: ReadKeptRecordsResponseBatch, _version: number): void {
  writer.int64(value.firstOffset);
  writer.int8(value.outcome);
  writer.compactBlob(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReadKeptRecordsResponseDamage {
  startOffset: number;
  endOffset: number;
  unknownTags?: UnknownTag[];
}

export function readKeptRecordsResponseDamage(fields: Partial<ReadKeptRecordsResponseDamage> = {}): ReadKeptRecordsResponseDamage {
  return { startOffset: 0, endOffset: 0, ...fields };
}

export function readReadKeptRecordsResponseDamage(reader: Reader, _version: number): ReadKeptRecordsResponseDamage {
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
  const value: ReadKeptRecordsResponseDamage = { startOffset, endOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadKeptRecordsResponseDamage(writer: Writer, value: ReadKeptRecordsResponseDamage, _version: number): void {
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReadKeptRecordsResponse {
  errorCode: number;
  errorMessage: string | null;
  /** Above the offset of the request. */
  nextOffset: number;
  /** Without transaction markers. */
  batches: ReadKeptRecordsResponseBatch[];
  damages: ReadKeptRecordsResponseDamage[];
  /** The batches below it are the first records of transactions, and have stayed in the log. */
  cutOffset: number;
  unknownTags?: UnknownTag[];
}

export function readKeptRecordsResponse(fields: Partial<ReadKeptRecordsResponse> = {}): ReadKeptRecordsResponse {
  return { errorCode: 0, errorMessage: null, nextOffset: -1, batches: [], damages: [], cutOffset: 0, ...fields };
}

export function readReadKeptRecordsResponse(reader: Reader, version: number): ReadKeptRecordsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const nextOffset: number = reader.int64();
  let batches: ReadKeptRecordsResponseBatch[] = [];
  {
    const count = reader.compactArrayLength();
    batches = reader.list(count, readReadKeptRecordsResponseBatch, version);
  }
  let damages: ReadKeptRecordsResponseDamage[] = [];
  {
    const count = reader.compactArrayLength();
    damages = reader.list(count, readReadKeptRecordsResponseDamage, version);
  }
  let cutOffset: number = 0;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        cutOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReadKeptRecordsResponse = { errorCode, errorMessage, nextOffset, batches, damages, cutOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadKeptRecordsResponse(writer: Writer, value: ReadKeptRecordsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int64(value.nextOffset);
  {
    const items = value.batches;
    writer.compactArrayLength(items.length);
    writer.list(items, writeReadKeptRecordsResponseBatch, version);
  }
  {
    const items = value.damages;
    writer.compactArrayLength(items.length);
    writer.list(items, writeReadKeptRecordsResponseDamage, version);
  }
  {
    const has0 = value.cutOffset !== 0;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.cutOffset);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const readKeptRecordsApi: Api<ReadKeptRecordsRequest, ReadKeptRecordsResponse> = {
  key: 1111,
  name: 'ReadKeptRecords',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readReadKeptRecordsRequest,
  writeRequest: writeReadKeptRecordsRequest,
  readResponse: readReadKeptRecordsResponse,
  writeResponse: writeReadKeptRecordsResponse,
};
