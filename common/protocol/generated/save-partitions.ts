// Generated from common/protocol/schema/own/save-partitions.schema. Do not edit: change the schema, then `make generate`.
// The controller asks a leader to save partitions for a restore point, and asks again until it has. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface SavePartitionsRequestPartition {
  topicId: Uuid;
  index: number;
  /** Its SavedPartition in the last point, whose copies may be used again. */
  previous: Uint8Array | null;
  unknownTags?: UnknownTag[];
}

export function savePartitionsRequestPartition(fields: Partial<SavePartitionsRequestPartition> = {}): SavePartitionsRequestPartition {
  return { topicId: zeroUuid, index: 0, previous: null, ...fields };
}

export function readSavePartitionsRequestPartition(reader: Reader, _version: number): SavePartitionsRequestPartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const previous: Uint8Array | null = reader.compactBlobOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsRequestPartition = { topicId, index: indexField, previous };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsRequestPartition(writer: Writer, value: SavePartitionsRequestPartition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.compactBlobOrNull(value.previous);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsRequest {
  pointId: string;
  /** Another point or round ends all earlier work. */
  round: number;
  partitions: SavePartitionsRequestPartition[];
  unknownTags?: UnknownTag[];
}

export function savePartitionsRequest(fields: Partial<SavePartitionsRequest> = {}): SavePartitionsRequest {
  return { pointId: '', round: 0, partitions: [], ...fields };
}

export function readSavePartitionsRequest(reader: Reader, version: number): SavePartitionsRequest {
  const pointId: string = reader.compactString();
  const round: number = reader.int32();
  let partitions: SavePartitionsRequestPartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSavePartitionsRequestPartition, version);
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
  const value: SavePartitionsRequest = { pointId, round, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsRequest(writer: Writer, value: SavePartitionsRequest, version: number): void {
  writer.compactString(value.pointId);
  writer.int32(value.round);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavePartitionsRequestPartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsResponsePartition {
  topicId: Uuid;
  index: number;
  /** A SavedPartition; null after a failure. */
  saved: Uint8Array | null;
  problem: string;
  unknownTags?: UnknownTag[];
}

export function savePartitionsResponsePartition(fields: Partial<SavePartitionsResponsePartition> = {}): SavePartitionsResponsePartition {
  return { topicId: zeroUuid, index: 0, saved: null, problem: '', ...fields };
}

export function readSavePartitionsResponsePartition(reader: Reader, _version: number): SavePartitionsResponsePartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const saved: Uint8Array | null = reader.compactBlobOrNull();
  const problem: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsResponsePartition = { topicId, index: indexField, saved, problem };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsResponsePartition(writer: Writer, value: SavePartitionsResponsePartition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.compactBlobOrNull(value.saved);
  writer.compactString(value.problem);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsResponse {
  errorCode: number;
  /** Without those that are still being saved. */
  partitions: SavePartitionsResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function savePartitionsResponse(fields: Partial<SavePartitionsResponse> = {}): SavePartitionsResponse {
  return { errorCode: 0, partitions: [], ...fields };
}

export function readSavePartitionsResponse(reader: Reader, version: number): SavePartitionsResponse {
  const errorCode: number = reader.int16();
  let partitions: SavePartitionsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSavePartitionsResponsePartition, version);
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
  const value: SavePartitionsResponse = { errorCode, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsResponse(writer: Writer, value: SavePartitionsResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavePartitionsResponsePartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const savePartitionsApi: Api<SavePartitionsRequest, SavePartitionsResponse> = {
  key: 1070,
  name: 'SavePartitions',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readSavePartitionsRequest,
  writeRequest: writeSavePartitionsRequest,
  readResponse: readSavePartitionsResponse,
  writeResponse: writeSavePartitionsResponse,
};
