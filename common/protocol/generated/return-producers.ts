// Generated from common/protocol/schema/own/return-producers.schema. Do not edit: change the schema, then `make generate`.
// After the undo of a fold, a reopened partition asks its target for the state of its producers. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ReturnProducersRequest {
  topicId: Uuid;
  foldId: number;
  source: number;
  unknownTags?: UnknownTag[];
}

export function returnProducersRequest(fields: Partial<ReturnProducersRequest> = {}): ReturnProducersRequest {
  return { topicId: zeroUuid, foldId: 0, source: 0, ...fields };
}

export function readReturnProducersRequest(reader: Reader, _version: number): ReturnProducersRequest {
  const topicId: Uuid = reader.uuid();
  const foldId: number = reader.int64();
  const source: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReturnProducersRequest = { topicId, foldId, source };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReturnProducersRequest(writer: Writer, value: ReturnProducersRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.foldId);
  writer.int32(value.source);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReturnProducersResponse {
  errorCode: number;
  /** A ProducerHandover record. */
  handover: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function returnProducersResponse(fields: Partial<ReturnProducersResponse> = {}): ReturnProducersResponse {
  return { errorCode: 0, handover: new Uint8Array(0), ...fields };
}

export function readReturnProducersResponse(reader: Reader, _version: number): ReturnProducersResponse {
  const errorCode: number = reader.int16();
  const handover: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReturnProducersResponse = { errorCode, handover };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReturnProducersResponse(writer: Writer, value: ReturnProducersResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactBlob(value.handover);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const returnProducersApi: Api<ReturnProducersRequest, ReturnProducersResponse> = {
  key: 1024,
  name: 'ReturnProducers',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readReturnProducersRequest,
  writeRequest: writeReturnProducersRequest,
  readResponse: readReturnProducersResponse,
  writeResponse: writeReturnProducersResponse,
};
