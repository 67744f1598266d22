// Generated from common/protocol/schema/own/survey-fold.schema. Do not edit: change the schema, then `make generate`.
// The controller asks the leaders of a topic whether the phase of its fold may end. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface SurveyFoldRequestPartition {
  index: number;
  /** A closed partition keeps at most this many bytes; -1: no limit. */
  bytesMax: number;
  /** The target has all keys of this closed partition. */
  isCopied: boolean;
  unknownTags?: UnknownTag[];
}

export function surveyFoldRequestPartition(fields: Partial<SurveyFoldRequestPartition> = {}): SurveyFoldRequestPartition {
  return { index: 0, bytesMax: -1, isCopied: false, ...fields };
}

export function readSurveyFoldRequestPartition(reader: Reader, _version: number): SurveyFoldRequestPartition {
  const indexField: number = reader.int32();
  const bytesMax: number = reader.int64();
  const isCopied: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyFoldRequestPartition = { index: indexField, bytesMax, isCopied };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyFoldRequestPartition(writer: Writer, value: SurveyFoldRequestPartition, _version: number): void {
  writer.int32(value.index);
  writer.int64(value.bytesMax);
  writer.bool(value.isCopied);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyFoldRequest {
  topicId: Uuid;
  /** The revision of the fold; a receiver with another one reports no partitions. */
  revision: number;
  partitions: SurveyFoldRequestPartition[];
  unknownTags?: UnknownTag[];
}

export function surveyFoldRequest(fields: Partial<SurveyFoldRequest> = {}): SurveyFoldRequest {
  return { topicId: zeroUuid, revision: 0, partitions: [], ...fields };
}

export function readSurveyFoldRequest(reader: Reader, version: number): SurveyFoldRequest {
  const topicId: Uuid = reader.uuid();
  const revision: number = reader.int64();
  let partitions: SurveyFoldRequestPartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSurveyFoldRequestPartition, version);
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
  const value: SurveyFoldRequest = { topicId, revision, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyFoldRequest(writer: Writer, value: SurveyFoldRequest, version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.revision);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyFoldRequestPartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyFoldResponsePartition {
  index: number;
  /** The partition has finished its part of the phase. */
  isDone: boolean;
  /** Becomes the cut of a target, or the end of a closed partition. */
  offset: number;
  /** The bytes that a target has got since its cut. */
  bytes: number;
  unknownTags?: UnknownTag[];
}

export function surveyFoldResponsePartition(fields: Partial<SurveyFoldResponsePartition> = {}): SurveyFoldResponsePartition {
  return { index: 0, isDone: false, offset: 0, bytes: 0, ...fields };
}

export function readSurveyFoldResponsePartition(reader: Reader, _version: number): SurveyFoldResponsePartition {
  const indexField: number = reader.int32();
  const isDone: boolean = reader.bool();
  const offset: number = reader.int64();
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
  const value: SurveyFoldResponsePartition = { index: indexField, isDone, offset, bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyFoldResponsePartition(writer: Writer, value: SurveyFoldResponsePartition, _version: number): void {
  writer.int32(value.index);
  writer.bool(value.isDone);
  writer.int64(value.offset);
  writer.int64(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyFoldResponseWriter {
  client: string;
  /** Time since the last such write. */
  idleMs: number;
  unknownTags?: UnknownTag[];
}

export function surveyFoldResponseWriter(fields: Partial<SurveyFoldResponseWriter> = {}): SurveyFoldResponseWriter {
  return { client: '', idleMs: 0, ...fields };
}

export function readSurveyFoldResponseWriter(reader: Reader, _version: number): SurveyFoldResponseWriter {
  const client: string = reader.compactString();
  const idleMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyFoldResponseWriter = { client, idleMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyFoldResponseWriter(writer: Writer, value: SurveyFoldResponseWriter, _version: number): void {
  writer.compactString(value.client);
  writer.int64(value.idleMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyFoldResponse {
  errorCode: number;
  /** Only those that the receiver leads. */
  partitions: SurveyFoldResponsePartition[];
  /** Clients that have written to closed partitions within the grace period. */
  writers: SurveyFoldResponseWriter[];
  unknownTags?: UnknownTag[];
}

export function surveyFoldResponse(fields: Partial<SurveyFoldResponse> = {}): SurveyFoldResponse {
  return { errorCode: 0, partitions: [], writers: [], ...fields };
}

export function readSurveyFoldResponse(reader: Reader, version: number): SurveyFoldResponse {
  const errorCode: number = reader.int16();
  let partitions: SurveyFoldResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSurveyFoldResponsePartition, version);
  }
  let writers: SurveyFoldResponseWriter[] = [];
  {
    const count = reader.compactArrayLength();
    writers = reader.list(count, readSurveyFoldResponseWriter, version);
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
  const value: SurveyFoldResponse = { errorCode, partitions, writers };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyFoldResponse(writer: Writer, value: SurveyFoldResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyFoldResponsePartition, version);
  }
  {
    const items = value.writers;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyFoldResponseWriter, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const surveyFoldApi: Api<SurveyFoldRequest, SurveyFoldResponse> = {
  key: 1023,
  name: 'SurveyFold',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readSurveyFoldRequest,
  writeRequest: writeSurveyFoldRequest,
  readResponse: readSurveyFoldResponse,
  writeResponse: writeSurveyFoldResponse,
};
