// Generated from common/protocol/schema/own/describe-login.schema. Do not edit: change the schema, then `make generate`.
// Tells a client who it is for the access rules of this broker. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeLoginRequest {
  unknownTags?: UnknownTag[];
}

export function describeLoginRequest(fields: Partial<DescribeLoginRequest> = {}): DescribeLoginRequest {
  return { ...fields };
}

export function readDescribeLoginRequest(reader: Reader, _version: number): DescribeLoginRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeLoginRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeLoginRequest(writer: Writer, value: DescribeLoginRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeLoginResponse {
  errorCode: number;
  /** Such as User:ada. */
  principal: string;
  /** The names in the client's token, without Group:. */
  groups: string[];
  /** Some listener of this broker has caudal.oauthbearer.groups.claim. */
  readsGroups: boolean;
  unknownTags?: UnknownTag[];
}

export function describeLoginResponse(fields: Partial<DescribeLoginResponse> = {}): DescribeLoginResponse {
  return { errorCode: 0, principal: '', groups: [], readsGroups: false, ...fields };
}

export function readDescribeLoginResponse(reader: Reader, _version: number): DescribeLoginResponse {
  const errorCode: number = reader.int16();
  const principal: string = reader.compactString();
  let groups: string[] = [];
  {
    const count = reader.compactArrayLength();
    groups = reader.compactStrings(count);
  }
  const readsGroups: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeLoginResponse = { errorCode, principal, groups, readsGroups };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeLoginResponse(writer: Writer, value: DescribeLoginResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactString(value.principal);
  {
    const items = value.groups;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.bool(value.readsGroups);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeLoginApi: Api<DescribeLoginRequest, DescribeLoginResponse> = {
  key: 1088,
  name: 'DescribeLogin',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeLoginRequest,
  writeRequest: writeDescribeLoginRequest,
  readResponse: readDescribeLoginResponse,
  writeResponse: writeDescribeLoginResponse,
};
