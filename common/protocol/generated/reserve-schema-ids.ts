// Generated from common/protocol/schema/own/reserve-schema-ids.schema. Do not edit: change the schema, then `make generate`.
// The leader of _schemas stores in the metadata how far it may give ids. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ReserveSchemaIdsRequest {
  topicId: Uuid;
  leaderEpoch: number;
  context: string;
  highestId: number;
  unknownTags?: UnknownTag[];
}

export function reserveSchemaIdsRequest(fields: Partial<ReserveSchemaIdsRequest> = {}): ReserveSchemaIdsRequest {
  return { topicId: zeroUuid, leaderEpoch: 0, context: '', highestId: 0, ...fields };
}

export function readReserveSchemaIdsRequest(reader: Reader, _version: number): ReserveSchemaIdsRequest {
  const topicId: Uuid = reader.uuid();
  const leaderEpoch: number = reader.int32();
  const context: string = reader.compactString();
  const highestId: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReserveSchemaIdsRequest = { topicId, leaderEpoch, context, highestId };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReserveSchemaIdsRequest(writer: Writer, value: ReserveSchemaIdsRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.leaderEpoch);
  writer.compactString(value.context);
  writer.int32(value.highestId);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReserveSchemaIdsResponse {
  /** FENCED_LEADER_EPOCH: the sender no longer leads the topic. */
  errorCode: number;
  unknownTags?: UnknownTag[];
}

export function reserveSchemaIdsResponse(fields: Partial<ReserveSchemaIdsResponse> = {}): ReserveSchemaIdsResponse {
  return { errorCode: 0, ...fields };
}

export function readReserveSchemaIdsResponse(reader: Reader, _version: number): ReserveSchemaIdsResponse {
  const errorCode: number = reader.int16();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReserveSchemaIdsResponse = { errorCode };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReserveSchemaIdsResponse(writer: Writer, value: ReserveSchemaIdsResponse, _version: number): void {
  writer.int16(value.errorCode);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const reserveSchemaIdsApi: Api<ReserveSchemaIdsRequest, ReserveSchemaIdsResponse> = {
  key: 1082,
  name: 'ReserveSchemaIds',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readReserveSchemaIdsRequest,
  writeRequest: writeReserveSchemaIdsRequest,
  readResponse: readReserveSchemaIdsResponse,
  writeResponse: writeReserveSchemaIdsResponse,
};
