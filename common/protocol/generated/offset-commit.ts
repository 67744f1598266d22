// Generated from common/protocol/schema/api/offset-commit.schema. Do not edit: change the schema, then `make generate`.
// Commits offsets of a group. Changes by version: a retention time up to 4, leader epochs in 6 (KIP-320), static members in 7
// (KIP-345), member epochs of the consumer group protocol in 9 (KIP-848), topic ids in 10.

import type { Uuid } from '../../base/brand.ts';
import type { Long } from '../../base/long.ts';
import { zeroUuid } from '../../base/uuid.ts';
import { refuseField } from '../protocol-error.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface OffsetCommitRequestPartition {
  partitionIndex: number;
  /** Offset of the next record to read. */
  committedOffset: Long;
  /** Of the last record read; -1: unknown. Since version 6. */
  committedLeaderEpoch: number;
  /** The time of the commit by the clock of the client; -1: now. Since version 1, until 1. */
  commitTimestamp?: Long;
  committedMetadata: string | null;
  unknownTags?: UnknownTag[];
}

export function offsetCommitRequestPartition(fields: Partial<OffsetCommitRequestPartition> = {}): OffsetCommitRequestPartition {
  return { partitionIndex: 0, committedOffset: 0, committedLeaderEpoch: -1, committedMetadata: '', ...fields };
}

export function readOffsetCommitRequestPartition(reader: Reader, version: number): OffsetCommitRequestPartition {
  const flexible = version >= 8;
  const partitionIndex: number = reader.int32();
  const committedOffset: Long = reader.long();
  const committedLeaderEpoch: number = version >= 6 ? reader.int32() : -1;
  const commitTimestamp: Long = version >= 1 && version <= 1 ? reader.long() : -1;
  const committedMetadata: string | null = (flexible ? reader.compactStringOrNull() : reader.stringOrNull());
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitRequestPartition = { partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata };
  if (version >= 1 && version <= 1) value.commitTimestamp = commitTimestamp;
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitRequestPartition(writer: Writer, value: OffsetCommitRequestPartition, version: number): void {
  const flexible = version >= 8;
  writer.int32(value.partitionIndex);
  writer.long(value.committedOffset);
  if (version >= 6) {
    writer.int32(value.committedLeaderEpoch);
  }
  if (version >= 1 && version <= 1) {
    writer.long((value.commitTimestamp ?? -1));
  }
  { if (flexible) writer.compactStringOrNull(value.committedMetadata); else writer.stringOrNull(value.committedMetadata); }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface OffsetCommitRequestTopic {
  /** Since version 10. */
  topicId: Uuid;
  /** Since version 0, until 9. */
  name: string;
  partitions: OffsetCommitRequestPartition[];
  unknownTags?: UnknownTag[];
}

export function offsetCommitRequestTopic(fields: Partial<OffsetCommitRequestTopic> = {}): OffsetCommitRequestTopic {
  return { topicId: zeroUuid, name: '', partitions: [], ...fields };
}

export function readOffsetCommitRequestTopic(reader: Reader, version: number): OffsetCommitRequestTopic {
  const flexible = version >= 8;
  const topicId: Uuid = version >= 10 ? reader.uuid() : zeroUuid;
  const name: string = version <= 9 ? ((flexible ? reader.compactString() : reader.string())) : '';
  let partitions: OffsetCommitRequestPartition[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    partitions = reader.list(count, readOffsetCommitRequestPartition, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitRequestTopic = { topicId, name, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitRequestTopic(writer: Writer, value: OffsetCommitRequestTopic, version: number): void {
  const flexible = version >= 8;
  if (version >= 10) {
    writer.uuid(value.topicId);
  }
  if (version <= 9) {
    { if (flexible) writer.compactString(value.name); else writer.string(value.name); }
  }
  {
    const items = value.partitions;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeOffsetCommitRequestPartition, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface OffsetCommitRequest {
  groupId: string;
  /** -1: the client is not a member. Since version 1. */
  generationIdOrMemberEpoch: number;
  /** Empty: the client is not a member. Since version 1. */
  memberId: string;
  /** Null: not a static member. Since version 7. */
  groupInstanceId: string | null;
  /** -1: the default of the broker. Since version 2, until 4. */
  retentionTimeMs: number;
  topics: OffsetCommitRequestTopic[];
  unknownTags?: UnknownTag[];
}

export function offsetCommitRequest(fields: Partial<OffsetCommitRequest> = {}): OffsetCommitRequest {
  return { groupId: '', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, retentionTimeMs: -1, topics: [], ...fields };
}

export function readOffsetCommitRequest(reader: Reader, version: number): OffsetCommitRequest {
  const flexible = version >= 8;
  const groupId: string = (flexible ? reader.compactString() : reader.string());
  const generationIdOrMemberEpoch: number = version >= 1 ? reader.int32() : -1;
  const memberId: string = version >= 1 ? ((flexible ? reader.compactString() : reader.string())) : '';
  const groupInstanceId: string | null = version >= 7 ? ((flexible ? reader.compactStringOrNull() : reader.stringOrNull())) : null;
  const retentionTimeMs: number = version >= 2 && version <= 4 ? reader.int64() : -1;
  let topics: OffsetCommitRequestTopic[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    topics = reader.list(count, readOffsetCommitRequestTopic, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitRequest = { groupId, generationIdOrMemberEpoch, memberId, groupInstanceId, retentionTimeMs, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitRequest(writer: Writer, value: OffsetCommitRequest, version: number): void {
  const flexible = version >= 8;
  if (version < 7 && value.groupInstanceId !== null) refuseField('OffsetCommitRequest.groupInstanceId', version);
  { if (flexible) writer.compactString(value.groupId); else writer.string(value.groupId); }
  if (version >= 1) {
    writer.int32(value.generationIdOrMemberEpoch);
  }
  if (version >= 1) {
    { if (flexible) writer.compactString(value.memberId); else writer.string(value.memberId); }
  }
  if (version >= 7) {
    { if (flexible) writer.compactStringOrNull(value.groupInstanceId); else writer.stringOrNull(value.groupInstanceId); }
  }
  if (version >= 2 && version <= 4) {
    writer.int64(value.retentionTimeMs);
  }
  {
    const items = value.topics;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeOffsetCommitRequestTopic, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface OffsetCommitResponsePartition {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[];
}

export function offsetCommitResponsePartition(fields: Partial<OffsetCommitResponsePartition> = {}): OffsetCommitResponsePartition {
  return { partitionIndex: 0, errorCode: 0, ...fields };
}

export function readOffsetCommitResponsePartition(reader: Reader, version: number): OffsetCommitResponsePartition {
  const flexible = version >= 8;
  const partitionIndex: number = reader.int32();
  const errorCode: number = reader.int16();
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitResponsePartition = { partitionIndex, errorCode };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitResponsePartition(writer: Writer, value: OffsetCommitResponsePartition, version: number): void {
  const flexible = version >= 8;
  writer.int32(value.partitionIndex);
  writer.int16(value.errorCode);
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface OffsetCommitResponseTopic {
  /** Since version 10. */
  topicId: Uuid;
  /** Since version 0, until 9. */
  name: string;
  partitions: OffsetCommitResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function offsetCommitResponseTopic(fields: Partial<OffsetCommitResponseTopic> = {}): OffsetCommitResponseTopic {
  return { topicId: zeroUuid, name: '', partitions: [], ...fields };
}

export function readOffsetCommitResponseTopic(reader: Reader, version: number): OffsetCommitResponseTopic {
  const flexible = version >= 8;
  const topicId: Uuid = version >= 10 ? reader.uuid() : zeroUuid;
  const name: string = version <= 9 ? ((flexible ? reader.compactString() : reader.string())) : '';
  let partitions: OffsetCommitResponsePartition[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    partitions = reader.list(count, readOffsetCommitResponsePartition, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitResponseTopic = { topicId, name, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitResponseTopic(writer: Writer, value: OffsetCommitResponseTopic, version: number): void {
  const flexible = version >= 8;
  if (version >= 10) {
    writer.uuid(value.topicId);
  }
  if (version <= 9) {
    { if (flexible) writer.compactString(value.name); else writer.string(value.name); }
  }
  {
    const items = value.partitions;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeOffsetCommitResponsePartition, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface OffsetCommitResponse {
  /** Since version 3. */
  throttleTimeMs: number;
  topics: OffsetCommitResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function offsetCommitResponse(fields: Partial<OffsetCommitResponse> = {}): OffsetCommitResponse {
  return { throttleTimeMs: 0, topics: [], ...fields };
}

export function readOffsetCommitResponse(reader: Reader, version: number): OffsetCommitResponse {
  const flexible = version >= 8;
  const throttleTimeMs: number = version >= 3 ? reader.int32() : 0;
  let topics: OffsetCommitResponseTopic[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    topics = reader.list(count, readOffsetCommitResponseTopic, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: OffsetCommitResponse = { throttleTimeMs, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeOffsetCommitResponse(writer: Writer, value: OffsetCommitResponse, version: number): void {
  const flexible = version >= 8;
  if (version >= 3) {
    writer.int32(value.throttleTimeMs);
  }
  {
    const items = value.topics;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeOffsetCommitResponseTopic, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const offsetCommitApi: Api<OffsetCommitRequest, OffsetCommitResponse> = {
  key: 8,
  name: 'OffsetCommit',
  oldestVersion: 0,
  minVersion: 2,
  maxVersion: 10,
  stableVersion: 10,
  flexibleVersion: 8,
  readRequest: readOffsetCommitRequest,
  writeRequest: writeOffsetCommitRequest,
  readResponse: readOffsetCommitResponse,
  writeResponse: writeOffsetCommitResponse,
};
