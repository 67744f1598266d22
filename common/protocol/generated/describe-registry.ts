// Generated from common/protocol/schema/own/describe-registry.schema. Do not edit: change the schema, then `make generate`.
// Tells the address of the schema registry of one broker. Only a broker with a registry serves this API. Kafka does not have it.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeRegistryRequest {
  unknownTags?: UnknownTag[];
}

export function describeRegistryRequest(fields: Partial<DescribeRegistryRequest> = {}): DescribeRegistryRequest {
  return { ...fields };
}

export function readDescribeRegistryRequest(reader: Reader, _version: number): DescribeRegistryRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeRegistryRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeRegistryRequest(writer: Writer, value: DescribeRegistryRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeRegistryResponse {
  errorCode: number;
  url: string;
  /** Requests need the password or the token of a user. */
  needsLogin: boolean;
  unknownTags?: UnknownTag[];
}

export function describeRegistryResponse(fields: Partial<DescribeRegistryResponse> = {}): DescribeRegistryResponse {
  return { errorCode: 0, url: '', needsLogin: false, ...fields };
}

export function readDescribeRegistryResponse(reader: Reader, _version: number): DescribeRegistryResponse {
  const errorCode: number = reader.int16();
  const url: string = reader.compactString();
  const needsLogin: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeRegistryResponse = { errorCode, url, needsLogin };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeRegistryResponse(writer: Writer, value: DescribeRegistryResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.compactString(value.url);
  writer.bool(value.needsLogin);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeRegistryApi: Api<DescribeRegistryRequest, DescribeRegistryResponse> = {
  key: 1069,
  name: 'DescribeRegistry',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeRegistryRequest,
  writeRequest: writeDescribeRegistryRequest,
  readResponse: readDescribeRegistryResponse,
  writeResponse: writeDescribeRegistryResponse,
};
