// Generated from common/protocol/schema/own/verify-replica.schema. Do not edit: change the schema, then `make generate`.
// Asks a broker to read a slice of its replica back from the disk. It quarantines damage, which begins a repair. The broker keeps no
// state: the caller asks again from nextOffset. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface VerifyReplicaRequest {
  topicId: Uuid;
  partition: number;
  startOffset: number;
  endOffset: number;
  /** Only a registered broker that knows the partition in this epoch may answer; -1: any replica. */
  leaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function verifyReplicaRequest(fields: Partial<VerifyReplicaRequest> = {}): VerifyReplicaRequest {
  return { topicId: zeroUuid, partition: 0, startOffset: 0, endOffset: 0, leaderEpoch: -1, ...fields };
}

export function readVerifyReplicaRequest(reader: Reader, _version: number): VerifyReplicaRequest {
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: VerifyReplicaRequest = { topicId, partition, startOffset, endOffset, leaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeVerifyReplicaRequest(writer: Writer, value: VerifyReplicaRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.int32(value.leaderEpoch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface VerifyReplicaResponse {
  errorCode: number;
  /** The batches from startOffset up to here are intact. */
  nextOffset: number;
  /** That of the request, or the end of the log if it is lower. */
  endOffset: number;
  /** The offsets from nextOffset up to here are damaged; -1: no damage. */
  damageEndOffset: number;
  intactBytes: number;
  unknownTags?: UnknownTag[];
}

export function verifyReplicaResponse(fields: Partial<VerifyReplicaResponse> = {}): VerifyReplicaResponse {
  return { errorCode: 0, nextOffset: 0, endOffset: 0, damageEndOffset: -1, intactBytes: 0, ...fields };
}

export function readVerifyReplicaResponse(reader: Reader, _version: number): VerifyReplicaResponse {
  const errorCode: number = reader.int16();
  const nextOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const damageEndOffset: number = reader.int64();
  const intactBytes: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: VerifyReplicaResponse = { errorCode, nextOffset, endOffset, damageEndOffset, intactBytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeVerifyReplicaResponse(writer: Writer, value: VerifyReplicaResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.nextOffset);
  writer.int64(value.endOffset);
  writer.int64(value.damageEndOffset);
  writer.int64(value.intactBytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const verifyReplicaApi: Api<VerifyReplicaRequest, VerifyReplicaResponse> = {
  key: 1141,
  name: 'VerifyReplica',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readVerifyReplicaRequest,
  writeRequest: writeVerifyReplicaRequest,
  readResponse: readVerifyReplicaResponse,
  writeResponse: writeVerifyReplicaResponse,
};
