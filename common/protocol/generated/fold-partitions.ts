// Generated from common/protocol/schema/own/fold-partitions.schema. Do not edit: change the schema, then `make generate`.
// Reduces the partitions of a topic to a divisor, or undoes this. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface FoldPartitionsRequest {
  name: string;
  /** The new number of partitions; during a fold, the old number undoes the fold. */
  count: number;
  /** Wall-clock time at which the records of closed partitions expire; -1: only by retention. */
  drainUntilMs: number;
  /** Applications of Kafka Streams that may lose their state. */
  approvedGroups: string[];
  validateOnly: boolean;
  unknownTags?: UnknownTag[];
}

export function foldPartitionsRequest(fields: Partial<FoldPartitionsRequest> = {}): FoldPartitionsRequest {
  return { name: '', count: 0, drainUntilMs: -1, approvedGroups: [], validateOnly: false, ...fields };
}

export function readFoldPartitionsRequest(reader: Reader, _version: number): FoldPartitionsRequest {
  const name: string = reader.compactString();
  const countField: number = reader.int32();
  const drainUntilMs: number = reader.int64();
  let approvedGroups: string[] = [];
  {
    const count = reader.compactArrayLength();
    approvedGroups = reader.compactStrings(count);
  }
  const validateOnly: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FoldPartitionsRequest = { name, count: countField, drainUntilMs, approvedGroups, validateOnly };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFoldPartitionsRequest(writer: Writer, value: FoldPartitionsRequest, _version: number): void {
  writer.compactString(value.name);
  writer.int32(value.count);
  writer.int64(value.drainUntilMs);
  {
    const items = value.approvedGroups;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.bool(value.validateOnly);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface FoldPartitionsResponse {
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: UnknownTag[];
}

export function foldPartitionsResponse(fields: Partial<FoldPartitionsResponse> = {}): FoldPartitionsResponse {
  return { errorCode: 0, errorMessage: null, ...fields };
}

export function readFoldPartitionsResponse(reader: Reader, _version: number): FoldPartitionsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: FoldPartitionsResponse = { errorCode, errorMessage };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeFoldPartitionsResponse(writer: Writer, value: FoldPartitionsResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const foldPartitionsApi: Api<FoldPartitionsRequest, FoldPartitionsResponse> = {
  key: 1020,
  name: 'FoldPartitions',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readFoldPartitionsRequest,
  writeRequest: writeFoldPartitionsRequest,
  readResponse: readFoldPartitionsResponse,
  writeResponse: writeFoldPartitionsResponse,
};
