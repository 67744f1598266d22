// Generated from common/protocol/schema/own/describe-backup-progress.schema. Do not edit: change the schema, then `make generate`.
// Asks for the progress of the restore point that is being written, and of the restores of topics. Only the active controller knows them.
// Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeBackupProgressRequest {
  unknownTags?: UnknownTag[];
}

export function describeBackupProgressRequest(fields: Partial<DescribeBackupProgressRequest> = {}): DescribeBackupProgressRequest {
  return { ...fields };
}

export function readDescribeBackupProgressRequest(reader: Reader, _version: number): DescribeBackupProgressRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBackupProgressRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBackupProgressRequest(writer: Writer, value: DescribeBackupProgressRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBackupProgressResponseWork {
  /** Point or topic. */
  kind: string;
  /** The number of the point, or the name of the new topic. */
  name: string;
  /** Bytes of a point, offsets of a topic. */
  done: number;
  total: number;
  /** 0: no progress in the last minute. */
  perSecond: number;
  remainingMs: number;
  unknownTags?: UnknownTag[];
}

export function describeBackupProgressResponseWork(fields: Partial<DescribeBackupProgressResponseWork> = {}): DescribeBackupProgressResponseWork {
  return { kind: '', name: '', done: 0, total: 0, perSecond: 0, remainingMs: 0, ...fields };
}

export function readDescribeBackupProgressResponseWork(reader: Reader, _version: number): DescribeBackupProgressResponseWork {
  const kind: string = reader.compactString();
  const name: string = reader.compactString();
  const done: number = reader.int64();
  const total: number = reader.int64();
  const perSecond: number = reader.int64();
  const remainingMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBackupProgressResponseWork = { kind, name, done, total, perSecond, remainingMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBackupProgressResponseWork(writer: Writer, value: DescribeBackupProgressResponseWork, _version: number): void {
  writer.compactString(value.kind);
  writer.compactString(value.name);
  writer.int64(value.done);
  writer.int64(value.total);
  writer.int64(value.perSecond);
  writer.int64(value.remainingMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBackupProgressResponse {
  errorCode: number;
  works: DescribeBackupProgressResponseWork[];
  unknownTags?: UnknownTag[];
}

export function describeBackupProgressResponse(fields: Partial<DescribeBackupProgressResponse> = {}): DescribeBackupProgressResponse {
  return { errorCode: 0, works: [], ...fields };
}

export function readDescribeBackupProgressResponse(reader: Reader, version: number): DescribeBackupProgressResponse {
  const errorCode: number = reader.int16();
  let works: DescribeBackupProgressResponseWork[] = [];
  {
    const count = reader.compactArrayLength();
    works = reader.list(count, readDescribeBackupProgressResponseWork, version);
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
  const value: DescribeBackupProgressResponse = { errorCode, works };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBackupProgressResponse(writer: Writer, value: DescribeBackupProgressResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.works;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBackupProgressResponseWork, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeBackupProgressApi: Api<DescribeBackupProgressRequest, DescribeBackupProgressResponse> = {
  key: 1072,
  name: 'DescribeBackupProgress',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeBackupProgressRequest,
  writeRequest: writeDescribeBackupProgressRequest,
  readResponse: readDescribeBackupProgressResponse,
  writeResponse: writeDescribeBackupProgressResponse,
};
