// Generated from common/protocol/schema/own/take-restore-point.schema. Do not edit: change the schema, then `make generate`.
// Asks for a restore point now, and tells how far the points are. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface TakeRestorePointRequest {
  /** False: only report. */
  asks: boolean;
  /** With asks: the bucket need not have the earlier points. */
  adoptsBucket: boolean;
  unknownTags?: UnknownTag[];
}

export function takeRestorePointRequest(fields: Partial<TakeRestorePointRequest> = {}): TakeRestorePointRequest {
  return { asks: false, adoptsBucket: false, ...fields };
}

export function readTakeRestorePointRequest(reader: Reader, _version: number): TakeRestorePointRequest {
  const asks: boolean = reader.bool();
  const adoptsBucket: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TakeRestorePointRequest = { asks, adoptsBucket };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTakeRestorePointRequest(writer: Writer, value: TakeRestorePointRequest, _version: number): void {
  writer.bool(value.asks);
  writer.bool(value.adoptsBucket);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface TakeRestorePointResponse {
  errorCode: number;
  errorMessage: string | null;
  /** A point with this or a higher number answers the last request; 0 after a failure. */
  asked: number;
  /** The reason for that failure. */
  problem: string;
  /** Of the newest point; 0: none. */
  number: number;
  timeMs: number;
  failedPartitions: number;
  /** The cluster has come from a restore point. */
  wasRestored: boolean;
  unknownTags?: UnknownTag[];
}

export function takeRestorePointResponse(fields: Partial<TakeRestorePointResponse> = {}): TakeRestorePointResponse {
  return { errorCode: 0, errorMessage: null, asked: 0, problem: '', number: 0, timeMs: 0, failedPartitions: 0, wasRestored: false, ...fields };
}

export function readTakeRestorePointResponse(reader: Reader, _version: number): TakeRestorePointResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const asked: number = reader.int64();
  const problem: string = reader.compactString();
  const number: number = reader.int64();
  const timeMs: number = reader.int64();
  const failedPartitions: number = reader.int32();
  let wasRestored: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 7) {
        const outer = reader.beginTag(size);
        wasRestored = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TakeRestorePointResponse = { errorCode, errorMessage, asked, problem, number, timeMs, failedPartitions, wasRestored };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTakeRestorePointResponse(writer: Writer, value: TakeRestorePointResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.int64(value.asked);
  writer.compactString(value.problem);
  writer.int64(value.number);
  writer.int64(value.timeMs);
  writer.int32(value.failedPartitions);
  {
    const has7 = value.wasRestored !== false;
    writer.uvarint((has7 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has7) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 7);
      const tagged = writer.beginTag();
      tagged.bool(value.wasRestored);
      writer.endTag(7, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const takeRestorePointApi: Api<TakeRestorePointRequest, TakeRestorePointResponse> = {
  key: 1071,
  name: 'TakeRestorePoint',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readTakeRestorePointRequest,
  writeRequest: writeTakeRestorePointRequest,
  readResponse: readTakeRestorePointResponse,
  writeResponse: writeTakeRestorePointResponse,
};
