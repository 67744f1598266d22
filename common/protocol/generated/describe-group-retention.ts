// Generated from common/protocol/schema/own/describe-group-retention.schema. Do not edit: change the schema, then `make generate`.
// Asks the coordinator of a group when unread records will expire, and which have expired. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeGroupRetentionRequest {
  groupId: string;
  unknownTags?: UnknownTag[];
}

export function describeGroupRetentionRequest(fields: Partial<DescribeGroupRetentionRequest> = {}): DescribeGroupRetentionRequest {
  return { groupId: '', ...fields };
}

export function readDescribeGroupRetentionRequest(reader: Reader, _version: number): DescribeGroupRetentionRequest {
  const groupId: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeGroupRetentionRequest = { groupId };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupRetentionRequest(writer: Writer, value: DescribeGroupRetentionRequest, _version: number): void {
  writer.compactString(value.groupId);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeGroupRetentionResponseLoss {
  fromOffset: number;
  endOffset: number;
  /** -1: unknown. */
  firstTimestamp: number;
  lastTimestamp: number;
  expiredAt: number;
  unknownTags?: UnknownTag[];
}

export function describeGroupRetentionResponseLoss(fields: Partial<DescribeGroupRetentionResponseLoss> = {}): DescribeGroupRetentionResponseLoss {
  return { fromOffset: 0, endOffset: 0, firstTimestamp: 0, lastTimestamp: 0, expiredAt: 0, ...fields };
}

export function readDescribeGroupRetentionResponseLoss(reader: Reader, _version: number): DescribeGroupRetentionResponseLoss {
  const fromOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const firstTimestamp: number = reader.int64();
  const lastTimestamp: number = reader.int64();
  const expiredAt: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeGroupRetentionResponseLoss = { fromOffset, endOffset, firstTimestamp, lastTimestamp, expiredAt };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupRetentionResponseLoss(writer: Writer, value: DescribeGroupRetentionResponseLoss, _version: number): void {
  writer.int64(value.fromOffset);
  writer.int64(value.endOffset);
  writer.int64(value.firstTimestamp);
  writer.int64(value.lastTimestamp);
  writer.int64(value.expiredAt);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeGroupRetentionResponsePartition {
  topic: string;
  partition: number;
  /** Infinity: the group keeps up; -1: unknown. */
  expiresInSeconds: number;
  lostRecords: number;
  losses: DescribeGroupRetentionResponseLoss[];
  unknownTags?: UnknownTag[];
}

export function describeGroupRetentionResponsePartition(fields: Partial<DescribeGroupRetentionResponsePartition> = {}): DescribeGroupRetentionResponsePartition {
  return { topic: '', partition: 0, expiresInSeconds: 0, lostRecords: 0, losses: [], ...fields };
}

export function readDescribeGroupRetentionResponsePartition(reader: Reader, version: number): DescribeGroupRetentionResponsePartition {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  const expiresInSeconds: number = reader.float64();
  const lostRecords: number = reader.int64();
  let losses: DescribeGroupRetentionResponseLoss[] = [];
  {
    const count = reader.compactArrayLength();
    losses = reader.list(count, readDescribeGroupRetentionResponseLoss, version);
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
  const value: DescribeGroupRetentionResponsePartition = { topic, partition, expiresInSeconds, lostRecords, losses };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupRetentionResponsePartition(writer: Writer, value: DescribeGroupRetentionResponsePartition, version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.float64(value.expiresInSeconds);
  writer.int64(value.lostRecords);
  {
    const items = value.losses;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeGroupRetentionResponseLoss, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeGroupRetentionResponse {
  errorCode: number;
  partitions: DescribeGroupRetentionResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function describeGroupRetentionResponse(fields: Partial<DescribeGroupRetentionResponse> = {}): DescribeGroupRetentionResponse {
  return { errorCode: 0, partitions: [], ...fields };
}

export function readDescribeGroupRetentionResponse(reader: Reader, version: number): DescribeGroupRetentionResponse {
  const errorCode: number = reader.int16();
  let partitions: DescribeGroupRetentionResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeGroupRetentionResponsePartition, version);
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
  const value: DescribeGroupRetentionResponse = { errorCode, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupRetentionResponse(writer: Writer, value: DescribeGroupRetentionResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeGroupRetentionResponsePartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeGroupRetentionApi: Api<DescribeGroupRetentionRequest, DescribeGroupRetentionResponse> = {
  key: 1003,
  name: 'DescribeGroupRetention',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeGroupRetentionRequest,
  writeRequest: writeDescribeGroupRetentionRequest,
  readResponse: readDescribeGroupRetentionResponse,
  writeResponse: writeDescribeGroupRetentionResponse,
};
