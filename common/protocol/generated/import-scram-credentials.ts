// Generated from common/protocol/schema/own/import-scram-credentials.schema. Do not edit: change the schema, then `make generate`.
// Stores SCRAM credentials of another cluster, so that its users keep their passwords. Kafka does not have this API. Its
// AlterUserScramCredentials needs the salted password, which no cluster stores.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface ImportScramCredentialsRequestCredential {
  name: string;
  /** 1: SCRAM-SHA-256, 2: SCRAM-SHA-512. */
  mechanism: number;
  salt: Uint8Array;
  storedKey: Uint8Array;
  serverKey: Uint8Array;
  iterations: number;
  unknownTags?: UnknownTag[];
}

export function importScramCredentialsRequestCredential(fields: Partial<ImportScramCredentialsRequestCredential> = {}): ImportScramCredentialsRequestCredential {
  return { name: '', mechanism: 0, salt: new Uint8Array(0), storedKey: new Uint8Array(0), serverKey: new Uint8Array(0), iterations: 0, ...fields };
}

export function readImportScramCredentialsRequestCredential(reader: Reader, _version: number): ImportScramCredentialsRequestCredential {
  const name: string = reader.compactString();
  const mechanism: number = reader.int8();
  const salt: Uint8Array = reader.compactBlob();
  const storedKey: Uint8Array = reader.compactBlob();
  const serverKey: Uint8Array = reader.compactBlob();
  const iterations: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ImportScramCredentialsRequestCredential = { name, mechanism, salt, storedKey, serverKey, iterations };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeImportScramCredentialsRequestCredential(writer: Writer, value: ImportScramCredentialsRequestCredential, _version: number): void {
  writer.compactString(value.name);
  writer.int8(value.mechanism);
  writer.compactBlob(value.salt);
  writer.compactBlob(value.storedKey);
  writer.compactBlob(value.serverKey);
  writer.int32(value.iterations);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ImportScramCredentialsRequest {
  /** All credentials of one user must be in the same request. */
  credentials: ImportScramCredentialsRequestCredential[];
  /** A user that exists gets these credentials, and loses all others. */
  replace: boolean;
  validateOnly: boolean;
  unknownTags?: UnknownTag[];
}

export function importScramCredentialsRequest(fields: Partial<ImportScramCredentialsRequest> = {}): ImportScramCredentialsRequest {
  return { credentials: [], replace: false, validateOnly: false, ...fields };
}

export function readImportScramCredentialsRequest(reader: Reader, version: number): ImportScramCredentialsRequest {
  let credentials: ImportScramCredentialsRequestCredential[] = [];
  {
    const count = reader.compactArrayLength();
    credentials = reader.list(count, readImportScramCredentialsRequestCredential, version);
  }
  const replace: boolean = reader.bool();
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
  const value: ImportScramCredentialsRequest = { credentials, replace, validateOnly };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeImportScramCredentialsRequest(writer: Writer, value: ImportScramCredentialsRequest, version: number): void {
  {
    const items = value.credentials;
    writer.compactArrayLength(items.length);
    writer.list(items, writeImportScramCredentialsRequestCredential, version);
  }
  writer.bool(value.replace);
  writer.bool(value.validateOnly);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ImportScramCredentialsResponseResult {
  user: string;
  errorCode: number;
  errorMessage: string | null;
  /** Created, replaced, equal, or kept (it has other credentials here); empty after an error. */
  outcome: string;
  unknownTags?: UnknownTag[];
}

export function importScramCredentialsResponseResult(fields: Partial<ImportScramCredentialsResponseResult> = {}): ImportScramCredentialsResponseResult {
  return { user: '', errorCode: 0, errorMessage: '', outcome: '', ...fields };
}

export function readImportScramCredentialsResponseResult(reader: Reader, _version: number): ImportScramCredentialsResponseResult {
  const user: string = reader.compactString();
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const outcome: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ImportScramCredentialsResponseResult = { user, errorCode, errorMessage, outcome };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeImportScramCredentialsResponseResult(writer: Writer, value: ImportScramCredentialsResponseResult, _version: number): void {
  writer.compactString(value.user);
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.compactString(value.outcome);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ImportScramCredentialsResponse {
  results: ImportScramCredentialsResponseResult[];
  unknownTags?: UnknownTag[];
}

export function importScramCredentialsResponse(fields: Partial<ImportScramCredentialsResponse> = {}): ImportScramCredentialsResponse {
  return { results: [], ...fields };
}

export function readImportScramCredentialsResponse(reader: Reader, version: number): ImportScramCredentialsResponse {
  let results: ImportScramCredentialsResponseResult[] = [];
  {
    const count = reader.compactArrayLength();
    results = reader.list(count, readImportScramCredentialsResponseResult, version);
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
  const value: ImportScramCredentialsResponse = { results };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeImportScramCredentialsResponse(writer: Writer, value: ImportScramCredentialsResponse, version: number): void {
  {
    const items = value.results;
    writer.compactArrayLength(items.length);
    writer.list(items, writeImportScramCredentialsResponseResult, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const importScramCredentialsApi: Api<ImportScramCredentialsRequest, ImportScramCredentialsResponse> = {
  key: 1089,
  name: 'ImportScramCredentials',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readImportScramCredentialsRequest,
  writeRequest: writeImportScramCredentialsRequest,
  readResponse: readImportScramCredentialsResponse,
  writeResponse: writeImportScramCredentialsResponse,
};
