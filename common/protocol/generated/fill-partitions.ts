// Generated from common/protocol/schema/own/fill-partitions.schema. Do not edit: change the schema, then `make generate`.
// The controller asks a broker to fill the partitions that it leads of a topic that is being restored. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface FillPartitionsRequest {
  topicId: Uuid;
  unknownTags?: UnknownTag[];
}

export function fillPartitionsRequest(fields: Partial<FillPartitionsRequest> = {}): FillPartitionsRequest {
  return { topicId: zeroUuid, ...fields };
}

export function readFillPartitionsRequest(reader: Reader, _version: number): FillPartitionsRequest {
  const topicId: Uuid = reader.uuid();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FillPartitionsRequest = { topicId };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFillPartitionsRequest(writer: Writer, value: FillPartitionsRequest, _version: number): void {
  writer.uuid(value.topicId);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FillPartitionsResponsePartition {
  index: number;
  leaderEpoch: number;
  highWatermark: number;
  isFilled: boolean;
  /** Another attempt cannot succeed. */
  hasFailed: boolean;
  problem: string;
  unknownTags?: UnknownTag[];
}

export function fillPartitionsResponsePartition(fields: Partial<FillPartitionsResponsePartition> = {}): FillPartitionsResponsePartition {
  return { index: 0, leaderEpoch: 0, highWatermark: 0, isFilled: false, hasFailed: false, problem: '', ...fields };
}

export function readFillPartitionsResponsePartition(reader: Reader, _version: number): FillPartitionsResponsePartition {
  const indexField: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const highWatermark: number = reader.int64();
  const isFilled: boolean = reader.bool();
  const hasFailed: boolean = reader.bool();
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
  const value: FillPartitionsResponsePartition = { index: indexField, leaderEpoch, highWatermark, isFilled, hasFailed, problem };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFillPartitionsResponsePartition(writer: Writer, value: FillPartitionsResponsePartition, _version: number): void {
  writer.int32(value.index);
  writer.int32(value.leaderEpoch);
  writer.int64(value.highWatermark);
  writer.bool(value.isFilled);
  writer.bool(value.hasFailed);
  writer.compactString(value.problem);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FillPartitionsResponse {
  errorCode: number;
  /** Only those that the broker leads. */
  partitions: FillPartitionsResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function fillPartitionsResponse(fields: Partial<FillPartitionsResponse> = {}): FillPartitionsResponse {
  return { errorCode: 0, partitions: [], ...fields };
}

export function readFillPartitionsResponse(reader: Reader, version: number): FillPartitionsResponse {
  const errorCode: number = reader.int16();
  let partitions: FillPartitionsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readFillPartitionsResponsePartition, version);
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
  const value: FillPartitionsResponse = { errorCode, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFillPartitionsResponse(writer: Writer, value: FillPartitionsResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeFillPartitionsResponsePartition, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const fillPartitionsApi: Api<FillPartitionsRequest, FillPartitionsResponse> = {
  key: 1076,
  name: 'FillPartitions',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readFillPartitionsRequest,
  writeRequest: writeFillPartitionsRequest,
  readResponse: readFillPartitionsResponse,
  writeResponse: writeFillPartitionsResponse,
};
