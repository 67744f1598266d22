// Generated from common/protocol/schema/api/write-txn-markers.schema. Do not edit: change the schema, then `make generate`.
// Sent by the transaction coordinator: makes partition leaders write the commit or abort marker of a transaction (KIP-98).

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface WriteTxnMarkersRequestTopic {
  name: string;
  partitionIndexes: number[];
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersRequestTopic(fields: Partial<WriteTxnMarkersRequestTopic> = {}): WriteTxnMarkersRequestTopic {
  return { name: '', partitionIndexes: [], ...fields };
}

export function readWriteTxnMarkersRequestTopic(reader: Reader, version: number): WriteTxnMarkersRequestTopic {
  const flexible = version >= 1;
  const name: string = (flexible ? reader.compactString() : reader.string());
  let partitionIndexes: number[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    partitionIndexes = items;
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersRequestTopic = { name, partitionIndexes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersRequestTopic(writer: Writer, value: WriteTxnMarkersRequestTopic, version: number): void {
  const flexible = version >= 1;
  { if (flexible) writer.compactString(value.name); else writer.string(value.name); }
  {
    const items = value.partitionIndexes;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersRequestMarker {
  producerId: number;
  producerEpoch: number;
  /** True: commit. */
  transactionResult: boolean;
  topics: WriteTxnMarkersRequestTopic[];
  coordinatorEpoch: number;
  /** 0 or 1: older protocol, 2: the marker has a higher producer epoch than the records. Since version 2. */
  transactionVersion: number;
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersRequestMarker(fields: Partial<WriteTxnMarkersRequestMarker> = {}): WriteTxnMarkersRequestMarker {
  return { producerId: 0, producerEpoch: 0, transactionResult: false, topics: [], coordinatorEpoch: 0, transactionVersion: 0, ...fields };
}

export function readWriteTxnMarkersRequestMarker(reader: Reader, version: number): WriteTxnMarkersRequestMarker {
  const flexible = version >= 1;
  const producerId: number = reader.int64();
  const producerEpoch: number = reader.int16();
  const transactionResult: boolean = reader.bool();
  let topics: WriteTxnMarkersRequestTopic[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    topics = reader.list(count, readWriteTxnMarkersRequestTopic, version);
  }
  const coordinatorEpoch: number = reader.int32();
  const transactionVersion: number = version >= 2 ? reader.int8() : 0;
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersRequestMarker = { producerId, producerEpoch, transactionResult, topics, coordinatorEpoch, transactionVersion };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersRequestMarker(writer: Writer, value: WriteTxnMarkersRequestMarker, version: number): void {
  const flexible = version >= 1;
  writer.int64(value.producerId);
  writer.int16(value.producerEpoch);
  writer.bool(value.transactionResult);
  {
    const items = value.topics;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeWriteTxnMarkersRequestTopic, version);
  }
  writer.int32(value.coordinatorEpoch);
  if (version >= 2) {
    writer.int8(value.transactionVersion);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersRequest {
  markers: WriteTxnMarkersRequestMarker[];
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersRequest(fields: Partial<WriteTxnMarkersRequest> = {}): WriteTxnMarkersRequest {
  return { markers: [], ...fields };
}

export function readWriteTxnMarkersRequest(reader: Reader, version: number): WriteTxnMarkersRequest {
  const flexible = version >= 1;
  let markers: WriteTxnMarkersRequestMarker[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    markers = reader.list(count, readWriteTxnMarkersRequestMarker, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersRequest = { markers };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersRequest(writer: Writer, value: WriteTxnMarkersRequest, version: number): void {
  const flexible = version >= 1;
  {
    const items = value.markers;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeWriteTxnMarkersRequestMarker, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersResponsePartition {
  partitionIndex: number;
  errorCode: number;
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersResponsePartition(fields: Partial<WriteTxnMarkersResponsePartition> = {}): WriteTxnMarkersResponsePartition {
  return { partitionIndex: 0, errorCode: 0, ...fields };
}

export function readWriteTxnMarkersResponsePartition(reader: Reader, version: number): WriteTxnMarkersResponsePartition {
  const flexible = version >= 1;
  const partitionIndex: number = reader.int32();
  const errorCode: number = reader.int16();
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersResponsePartition = { partitionIndex, errorCode };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersResponsePartition(writer: Writer, value: WriteTxnMarkersResponsePartition, version: number): void {
  const flexible = version >= 1;
  writer.int32(value.partitionIndex);
  writer.int16(value.errorCode);
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersResponseTopic {
  name: string;
  partitions: WriteTxnMarkersResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersResponseTopic(fields: Partial<WriteTxnMarkersResponseTopic> = {}): WriteTxnMarkersResponseTopic {
  return { name: '', partitions: [], ...fields };
}

export function readWriteTxnMarkersResponseTopic(reader: Reader, version: number): WriteTxnMarkersResponseTopic {
  const flexible = version >= 1;
  const name: string = (flexible ? reader.compactString() : reader.string());
  let partitions: WriteTxnMarkersResponsePartition[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    partitions = reader.list(count, readWriteTxnMarkersResponsePartition, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersResponseTopic = { name, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersResponseTopic(writer: Writer, value: WriteTxnMarkersResponseTopic, version: number): void {
  const flexible = version >= 1;
  { if (flexible) writer.compactString(value.name); else writer.string(value.name); }
  {
    const items = value.partitions;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeWriteTxnMarkersResponsePartition, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersResponseMarker {
  producerId: number;
  topics: WriteTxnMarkersResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersResponseMarker(fields: Partial<WriteTxnMarkersResponseMarker> = {}): WriteTxnMarkersResponseMarker {
  return { producerId: 0, topics: [], ...fields };
}

export function readWriteTxnMarkersResponseMarker(reader: Reader, version: number): WriteTxnMarkersResponseMarker {
  const flexible = version >= 1;
  const producerId: number = reader.int64();
  let topics: WriteTxnMarkersResponseTopic[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    topics = reader.list(count, readWriteTxnMarkersResponseTopic, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersResponseMarker = { producerId, topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersResponseMarker(writer: Writer, value: WriteTxnMarkersResponseMarker, version: number): void {
  const flexible = version >= 1;
  writer.int64(value.producerId);
  {
    const items = value.topics;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeWriteTxnMarkersResponseTopic, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface WriteTxnMarkersResponse {
  markers: WriteTxnMarkersResponseMarker[];
  unknownTags?: UnknownTag[];
}

export function writeTxnMarkersResponse(fields: Partial<WriteTxnMarkersResponse> = {}): WriteTxnMarkersResponse {
  return { markers: [], ...fields };
}

export function readWriteTxnMarkersResponse(reader: Reader, version: number): WriteTxnMarkersResponse {
  const flexible = version >= 1;
  let markers: WriteTxnMarkersResponseMarker[] = [];
  {
    const count = (flexible ? reader.compactArrayLength() : reader.arrayLength());
    markers = reader.list(count, readWriteTxnMarkersResponseMarker, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  if (flexible) {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: WriteTxnMarkersResponse = { markers };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeWriteTxnMarkersResponse(writer: Writer, value: WriteTxnMarkersResponse, version: number): void {
  const flexible = version >= 1;
  {
    const items = value.markers;
    if (flexible) writer.compactArrayLength(items.length); else writer.arrayLength(items.length);
    writer.list(items, writeWriteTxnMarkersResponseMarker, version);
  }
  if (flexible) {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const writeTxnMarkersApi: Api<WriteTxnMarkersRequest, WriteTxnMarkersResponse> = {
  key: 27,
  name: 'WriteTxnMarkers',
  oldestVersion: 0,
  minVersion: 1,
  maxVersion: 2,
  stableVersion: 2,
  flexibleVersion: 1,
  readRequest: readWriteTxnMarkersRequest,
  writeRequest: writeWriteTxnMarkersRequest,
  readResponse: readWriteTxnMarkersResponse,
  writeResponse: writeWriteTxnMarkersResponse,
};
