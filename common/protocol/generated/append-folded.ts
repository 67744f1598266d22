// Generated from common/protocol/schema/own/append-folded.schema. Do not edit: change the schema, then `make generate`.
// Forwards a batch for a closed partition to the leader of its target. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface AppendFoldedRequest {
  topicId: Uuid;
  foldId: number;
  source: number;
  target: number;
  /** The version of the client's Produce request. */
  produceVersion: number;
  transactionalId: string | null;
  acks: number;
  timeoutMs: number;
  /** An earlier batch of the connection may be missing in the target. */
  hasPredecessor: boolean;
  /** A ProducerHandover record with the producer's state in the source. */
  handover: Uint8Array;
  batch: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function appendFoldedRequest(fields: Partial<AppendFoldedRequest> = {}): AppendFoldedRequest {
  return { topicId: zeroUuid, foldId: 0, source: 0, target: 0, produceVersion: 0, transactionalId: null, acks: 0, timeoutMs: 0, hasPredecessor: false, handover: new Uint8Array(0), batch: new Uint8Array(0), ...fields };
}

export function readAppendFoldedRequest(reader: Reader, _version: number): AppendFoldedRequest {
  const topicId: Uuid = reader.uuid();
  const foldId: number = reader.int64();
  const source: number = reader.int32();
  const target: number = reader.int32();
  const produceVersion: number = reader.int16();
  const transactionalId: string | null = reader.compactStringOrNull();
  const acks: number = reader.int16();
  const timeoutMs: number = reader.int32();
  const hasPredecessor: boolean = reader.bool();
  const handover: Uint8Array = reader.compactBlob();
  const batch: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AppendFoldedRequest = { topicId, foldId, source, target, produceVersion, transactionalId, acks, timeoutMs, hasPredecessor, handover, batch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAppendFoldedRequest(writer: Writer, value: AppendFoldedRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int64(value.foldId);
  writer.int32(value.source);
  writer.int32(value.target);
  writer.int16(value.produceVersion);
  writer.compactStringOrNull(value.transactionalId);
  writer.int16(value.acks);
  writer.int32(value.timeoutMs);
  writer.bool(value.hasPredecessor);
  writer.compactBlob(value.handover);
  writer.compactBlob(value.batch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AppendFoldedResponse {
  errorCode: number;
  errorMessage: string | null;
  baseOffset: number;
  logAppendTimeMs: number;
  unknownTags?: UnknownTag[];
}

export function appendFoldedResponse(fields: Partial<AppendFoldedResponse> = {}): AppendFoldedResponse {
  return { errorCode: 0, errorMessage: null, baseOffset: -1, logAppendTimeMs: -1, ...fields };
}

export function readAppendFoldedResponse(reader: Reader, _version: number): AppendFoldedResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const baseOffset: number = reader.int64();
  const logAppendTimeMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AppendFoldedResponse = { errorCode, errorMessage, baseOffset, logAppendTimeMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAppendFoldedResponse(writer: Writer, value: AppendFoldedResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int64(value.baseOffset);
  writer.int64(value.logAppendTimeMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const appendFoldedApi: Api<AppendFoldedRequest, AppendFoldedResponse> = {
  key: 1022,
  name: 'AppendFolded',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readAppendFoldedRequest,
  writeRequest: writeAppendFoldedRequest,
  readResponse: readAppendFoldedResponse,
  writeResponse: writeAppendFoldedResponse,
};
