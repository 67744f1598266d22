// Generated from common/protocol/schema/own/describe-compaction.schema. Do not edit: change the schema, then `make generate`.
// Asks a broker how far it has compacted its replica of a partition. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeCompactionRequest {
  topicId: Uuid;
  partition: number;
  unknownTags?: UnknownTag[];
}

export function describeCompactionRequest(fields: Partial<DescribeCompactionRequest> = {}): DescribeCompactionRequest {
  return { topicId: zeroUuid, partition: 0, ...fields };
}

export function readDescribeCompactionRequest(reader: Reader, _version: number): DescribeCompactionRequest {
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
  const value: DescribeCompactionRequest = { topicId, partition };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeCompactionRequest(writer: Writer, value: DescribeCompactionRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeCompactionResponse {
  errorCode: number;
  /** In the metadata of the receiver. */
  partitionEpoch: number;
  /** Below it, the replica has no replaced, deleted or aborted record. */
  cleanedOffset: number;
  unknownTags?: UnknownTag[];
}

export function describeCompactionResponse(fields: Partial<DescribeCompactionResponse> = {}): DescribeCompactionResponse {
  return { errorCode: 0, partitionEpoch: -1, cleanedOffset: 0, ...fields };
}

export function readDescribeCompactionResponse(reader: Reader, _version: number): DescribeCompactionResponse {
  const errorCode: number = reader.int16();
  const partitionEpoch: number = reader.int32();
  const cleanedOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeCompactionResponse = { errorCode, partitionEpoch, cleanedOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeCompactionResponse(writer: Writer, value: DescribeCompactionResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.int32(value.partitionEpoch);
  writer.int64(value.cleanedOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeCompactionApi: Api<DescribeCompactionRequest, DescribeCompactionResponse> = {
  key: 1030,
  name: 'DescribeCompaction',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeCompactionRequest,
  writeRequest: writeDescribeCompactionRequest,
  readResponse: readDescribeCompactionResponse,
  writeResponse: writeDescribeCompactionResponse,
};
