// Generated from common/protocol/schema/own/describe-share-partitions.schema. Do not edit: change the schema, then `make generate`.
// Asks the leader of partitions what the unfinished records of a share group wait for. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeSharePartitionsRequestPartition {
  topicId: Uuid;
  partition: number;
  unknownTags?: UnknownTag[];
}

export function describeSharePartitionsRequestPartition(fields: Partial<DescribeSharePartitionsRequestPartition> = {}): DescribeSharePartitionsRequestPartition {
  return { topicId: zeroUuid, partition: 0, ...fields };
}

export function readDescribeSharePartitionsRequestPartition(reader: Reader, _version: number): DescribeSharePartitionsRequestPartition {
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeSharePartitionsRequestPartition = { topicId, partition };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSharePartitionsRequestPartition(writer: Writer, value: DescribeSharePartitionsRequestPartition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeSharePartitionsRequest {
  groupId: string;
  partitions: DescribeSharePartitionsRequestPartition[];
  unknownTags?: UnknownTag[];
}

export function describeSharePartitionsRequest(fields: Partial<DescribeSharePartitionsRequest> = {}): DescribeSharePartitionsRequest {
  return { groupId: '', partitions: [], ...fields };
}

export function readDescribeSharePartitionsRequest(reader: Reader, version: number): DescribeSharePartitionsRequest {
  const groupId: string = reader.compactString();
  let partitions: DescribeSharePartitionsRequestPartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeSharePartitionsRequestPartition, version);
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
  const value: DescribeSharePartitionsRequest = { groupId, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSharePartitionsRequest(writer: Writer, value: DescribeSharePartitionsRequest, version: number): void {
  writer.compactString(value.groupId);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeSharePartitionsRequestPartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeSharePartitionsResponsePartition {
  errorCode: number;
  errorMessage: string | null;
  startOffset: number;
  /** Whose share sessions have the partition. */
  members: number;
  /** Includes the records beyond the lock limit. */
  ready: number;
  locked: number;
  waitingForBackoff: number;
  waitingForKey: number;
  waitingForDeadLetter: number;
  /** Records that could be locked at the same time. */
  usefulWorkers: number;
  /** Members that hold locks. */
  busyWorkers: number;
  /** Of the first unfinished record. */
  oldestTimestamp: number;
  /** Why the last write of dead letters has failed. */
  deadLetterError: string | null;
  unknownTags?: UnknownTag[];
}

export function describeSharePartitionsResponsePartition(fields: Partial<DescribeSharePartitionsResponsePartition> = {}): DescribeSharePartitionsResponsePartition {
  return { errorCode: 0, errorMessage: null, startOffset: -1, members: 0, ready: 0, locked: 0, waitingForBackoff: 0, waitingForKey: 0, waitingForDeadLetter: 0, usefulWorkers: 0, busyWorkers: 0, oldestTimestamp: -1, deadLetterError: null, ...fields };
}

export function readDescribeSharePartitionsResponsePartition(reader: Reader, _version: number): DescribeSharePartitionsResponsePartition {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const startOffset: number = reader.int64();
  const members: number = reader.int32();
  const ready: number = reader.int64();
  const locked: number = reader.int64();
  const waitingForBackoff: number = reader.int64();
  const waitingForKey: number = reader.int64();
  const waitingForDeadLetter: number = reader.int64();
  const usefulWorkers: number = reader.int64();
  const busyWorkers: number = reader.int32();
  const oldestTimestamp: number = reader.int64();
  const deadLetterError: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeSharePartitionsResponsePartition = { errorCode, errorMessage, startOffset, members, ready, locked, waitingForBackoff, waitingForKey, waitingForDeadLetter, usefulWorkers, busyWorkers, oldestTimestamp, deadLetterError };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSharePartitionsResponsePartition(writer: Writer, value: DescribeSharePartitionsResponsePartition, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int64(value.startOffset);
  writer.int32(value.members);
  writer.int64(value.ready);
  writer.int64(value.locked);
  writer.int64(value.waitingForBackoff);
  writer.int64(value.waitingForKey);
  writer.int64(value.waitingForDeadLetter);
  writer.int64(value.usefulWorkers);
  writer.int32(value.busyWorkers);
  writer.int64(value.oldestTimestamp);
  writer.compactStringOrNull(value.deadLetterError);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeSharePartitionsResponse {
  throttleTimeMs: number;
  errorCode: number;
  /** In the order of the request. */
  partitions: DescribeSharePartitionsResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function describeSharePartitionsResponse(fields: Partial<DescribeSharePartitionsResponse> = {}): DescribeSharePartitionsResponse {
  return { throttleTimeMs: 0, errorCode: 0, partitions: [], ...fields };
}

export function readDescribeSharePartitionsResponse(reader: Reader, version: number): DescribeSharePartitionsResponse {
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = reader.int16();
  let partitions: DescribeSharePartitionsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeSharePartitionsResponsePartition, version);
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
  const value: DescribeSharePartitionsResponse = { throttleTimeMs, errorCode, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeSharePartitionsResponse(writer: Writer, value: DescribeSharePartitionsResponse, version: number): void {
  writer.int32(value.throttleTimeMs);
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeSharePartitionsResponsePartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeSharePartitionsApi: Api<DescribeSharePartitionsRequest, DescribeSharePartitionsResponse> = {
  key: 1050,
  name: 'DescribeSharePartitions',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeSharePartitionsRequest,
  writeRequest: writeDescribeSharePartitionsRequest,
  readResponse: readDescribeSharePartitionsResponse,
  writeResponse: writeDescribeSharePartitionsResponse,
};
