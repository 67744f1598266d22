// Generated from common/protocol/schema/own/restore-topic.schema. Do not edit: change the schema, then `make generate`.
// Begins or cancels the restore of one topic from a restore point, or tells how far it is. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface RestoreTopicRequestConfig {
  name: string;
  value: string;
  unknownTags?: UnknownTag[];
}

export function restoreTopicRequestConfig(fields: Partial<RestoreTopicRequestConfig> = {}): RestoreTopicRequestConfig {
  return { name: '', value: '', ...fields };
}

export function readRestoreTopicRequestConfig(reader: Reader, _version: number): RestoreTopicRequestConfig {
  const name: string = reader.compactString();
  const valueField: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: RestoreTopicRequestConfig = { name, value: valueField };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeRestoreTopicRequestConfig(writer: Writer, value: RestoreTopicRequestConfig, _version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.value);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface RestoreTopicRequest {
  /** Describe, begin or cancel; only begin reads the fields after the name. */
  action: string;
  /** Of the new topic. */
  name: string;
  /** As describe has returned it; the controller recognizes a repeated request by it. */
  lastRestoreId: number;
  /** The name of the topic in the point. */
  source: string;
  /** Selects one of several topics with that name. */
  sourceTopicId: string | null;
  /** -1: the newest point that has the topic. */
  point: number;
  /** Go on although the bucket has lost records of the point. */
  allowsMissing: boolean;
  /** They replace settings of the point. */
  configs: RestoreTopicRequestConfig[];
  unknownTags?: UnknownTag[];
}

export function restoreTopicRequest(fields: Partial<RestoreTopicRequest> = {}): RestoreTopicRequest {
  return { action: '', name: '', lastRestoreId: -1, source: '', sourceTopicId: null, point: -1, allowsMissing: false, configs: [], ...fields };
}

export function readRestoreTopicRequest(reader: Reader, version: number): RestoreTopicRequest {
  const action: string = reader.compactString();
  const name: string = reader.compactString();
  const lastRestoreId: number = reader.int64();
  const source: string = reader.compactString();
  const sourceTopicId: string | null = reader.compactStringOrNull();
  const point: number = reader.int64();
  const allowsMissing: boolean = reader.bool();
  let configs: RestoreTopicRequestConfig[] = [];
  {
    const count = reader.compactArrayLength();
    configs = reader.list(count, readRestoreTopicRequestConfig, version);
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
  const value: RestoreTopicRequest = { action, name, lastRestoreId, source, sourceTopicId, point, allowsMissing, configs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeRestoreTopicRequest(writer: Writer, value: RestoreTopicRequest, version: number): void {
  writer.compactString(value.action);
  writer.compactString(value.name);
  writer.int64(value.lastRestoreId);
  writer.compactString(value.source);
  writer.compactStringOrNull(value.sourceTopicId);
  writer.int64(value.point);
  writer.bool(value.allowsMissing);
  {
    const items = value.configs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeRestoreTopicRequestConfig, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface RestoreTopicResponsePartition {
  /** The offsets from here to startOffset are missing. */
  savedStartOffset: number;
  startOffset: number;
  endOffset: number;
  /** As in SavedPartition. */
  timeMs: number;
  unknownTags?: UnknownTag[];
}

export function restoreTopicResponsePartition(fields: Partial<RestoreTopicResponsePartition> = {}): RestoreTopicResponsePartition {
  return { savedStartOffset: 0, startOffset: 0, endOffset: 0, timeMs: 0, ...fields };
}

export function readRestoreTopicResponsePartition(reader: Reader, _version: number): RestoreTopicResponsePartition {
  const savedStartOffset: number = reader.int64();
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const timeMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: RestoreTopicResponsePartition = { savedStartOffset, startOffset, endOffset, timeMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeRestoreTopicResponsePartition(writer: Writer, value: RestoreTopicResponsePartition, _version: number): void {
  writer.int64(value.savedStartOffset);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.int64(value.timeMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface RestoreTopicResponse {
  errorCode: number;
  errorMessage: string | null;
  /** -1: the cluster knows no restore to this name. */
  restoreId: number;
  /** Planning, copying, done, failed or refused; refused: records are missing, and nothing was created. */
  phase: string;
  /** Why the restore waits, or has failed. */
  problem: string;
  /** Of all partitions together. */
  restoredOffsets: number;
  /** This and the following fields are known after the planning. */
  topicId: Uuid;
  sourceTopicId: Uuid;
  point: number;
  timeMs: number;
  replicationFactor: number;
  wasFolding: boolean;
  /** By index. */
  partitions: RestoreTopicResponsePartition[];
  /** The point is one cut, and newer objects add no transaction. */
  isCut: boolean;
  isRetentionPaused: boolean;
  unknownTags?: UnknownTag[];
}

export function restoreTopicResponse(fields: Partial<RestoreTopicResponse> = {}): RestoreTopicResponse {
  return { errorCode: 0, errorMessage: null, restoreId: -1, phase: '', problem: '', restoredOffsets: 0, topicId: zeroUuid, sourceTopicId: zeroUuid, point: -1, timeMs: 0, replicationFactor: 0, wasFolding: false, partitions: [], isCut: false, isRetentionPaused: false, ...fields };
}

export function readRestoreTopicResponse(reader: Reader, version: number): RestoreTopicResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const restoreId: number = reader.int64();
  const phase: string = reader.compactString();
  const problem: string = reader.compactString();
  const restoredOffsets: number = reader.int64();
  const topicId: Uuid = reader.uuid();
  const sourceTopicId: Uuid = reader.uuid();
  const point: number = reader.int64();
  const timeMs: number = reader.int64();
  const replicationFactor: number = reader.int32();
  const wasFolding: boolean = reader.bool();
  let partitions: RestoreTopicResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readRestoreTopicResponsePartition, version);
  }
  let isCut: boolean = false;
  let isRetentionPaused: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        isCut = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        isRetentionPaused = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: RestoreTopicResponse = { errorCode, errorMessage, restoreId, phase, problem, restoredOffsets, topicId, sourceTopicId, point, timeMs, replicationFactor, wasFolding, partitions, isCut, isRetentionPaused };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeRestoreTopicResponse(writer: Writer, value: RestoreTopicResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int64(value.restoreId);
  writer.compactString(value.phase);
  writer.compactString(value.problem);
  writer.int64(value.restoredOffsets);
  writer.uuid(value.topicId);
  writer.uuid(value.sourceTopicId);
  writer.int64(value.point);
  writer.int64(value.timeMs);
  writer.int32(value.replicationFactor);
  writer.bool(value.wasFolding);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeRestoreTopicResponsePartition, version);
  }
  {
    const has0 = value.isCut !== false;
    const has1 = value.isRetentionPaused !== false;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.isCut);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.isRetentionPaused);
      writer.endTag(1, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const restoreTopicApi: Api<RestoreTopicRequest, RestoreTopicResponse> = {
  key: 1075,
  name: 'RestoreTopic',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readRestoreTopicRequest,
  writeRequest: writeRestoreTopicRequest,
  readResponse: readRestoreTopicResponse,
  writeResponse: writeRestoreTopicResponse,
};
