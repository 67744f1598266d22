// Generated from common/protocol/schema/own/read-replica.schema. Do not edit: change the schema, then `make generate`.
// Asks a broker for intact batches of its replica, to repair another one. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ReadReplicaRequest {
  topicId: Uuid;
  partition: number;
  startOffset: number;
  endOffset: number;
  /** The batches of aborted transactions are emptied, and the response ends before an open one. */
  dropsAborted: boolean;
  /** The first batch may lie between two damaged ones, which cannot confirm its base offset. */
  takesUnconfirmed: boolean;
  unknownTags?: UnknownTag[];
}

export function readReplicaRequest(fields: Partial<ReadReplicaRequest> = {}): ReadReplicaRequest {
  return { topicId: zeroUuid, partition: 0, startOffset: 0, endOffset: 0, dropsAborted: false, takesUnconfirmed: false, ...fields };
}

export function readReadReplicaRequest(reader: Reader, _version: number): ReadReplicaRequest {
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const dropsAborted: boolean = reader.bool();
  const takesUnconfirmed: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReadReplicaRequest = { topicId, partition, startOffset, endOffset, dropsAborted, takesUnconfirmed };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadReplicaRequest(writer: Writer, value: ReadReplicaRequest, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.partition);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.bool(value.dropsAborted);
  writer.bool(value.takesUnconfirmed);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReadReplicaResponseBatch {
  bytes: Uint8Array;
  unknownTags?: UnknownTag[];
}

export function readReplicaResponseBatch(fields: Partial<ReadReplicaResponseBatch> = {}): ReadReplicaResponseBatch {
  return { bytes: new Uint8Array(0), ...fields };
}

export function readReadReplicaResponseBatch(reader: Reader, _version: number): ReadReplicaResponseBatch {
  const bytes: Uint8Array = reader.compactBlob();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ReadReplicaResponseBatch = { bytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadReplicaResponseBatch(writer: Writer, value: ReadReplicaResponseBatch, _version: number): void {
  writer.compactBlob(value.bytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ReadReplicaResponse {
  errorCode: number;
  /** The replica has no other batch from the start offset up to here. */
  endOffset: number;
  /** Of the offset before it. */
  leaderEpoch: number;
  logStartOffset: number;
  /** Compaction has changed no batch from this offset on; -1 if that is unknown. */
  compactionEnd: number;
  batches: ReadReplicaResponseBatch[];
  unknownTags?: UnknownTag[];
}

export function readReplicaResponse(fields: Partial<ReadReplicaResponse> = {}): ReadReplicaResponse {
  return { errorCode: 0, endOffset: 0, leaderEpoch: -1, logStartOffset: 0, compactionEnd: 0, batches: [], ...fields };
}

export function readReadReplicaResponse(reader: Reader, version: number): ReadReplicaResponse {
  const errorCode: number = reader.int16();
  const endOffset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  const logStartOffset: number = reader.int64();
  const compactionEnd: number = reader.int64();
  let batches: ReadReplicaResponseBatch[] = [];
  {
    const count = reader.compactArrayLength();
    batches = reader.list(count, readReadReplicaResponseBatch, version);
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
  const value: ReadReplicaResponse = { errorCode, endOffset, leaderEpoch, logStartOffset, compactionEnd, batches };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeReadReplicaResponse(writer: Writer, value: ReadReplicaResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.endOffset);
  writer.int32(value.leaderEpoch);
  writer.int64(value.logStartOffset);
  writer.int64(value.compactionEnd);
  {
    const items = value.batches;
    writer.compactArrayLength(items.length);
    writer.list(items, writeReadReplicaResponseBatch, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const readReplicaApi: Api<ReadReplicaRequest, ReadReplicaResponse> = {
  key: 1140,
  name: 'ReadReplica',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readReadReplicaRequest,
  writeRequest: writeReadReplicaRequest,
  readResponse: readReadReplicaResponse,
  writeResponse: writeReadReplicaResponse,
};
