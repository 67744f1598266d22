// Generated from common/protocol/schema/own/describe-mirrors.schema. Do not edit: change the schema, then `make generate`.
// Asks the active controller for the state of mirrors. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeMirrorsRequest {
  /** Empty: all mirrors. */
  names: string[];
  includesPartitions: boolean;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsRequest(fields: Partial<DescribeMirrorsRequest> = {}): DescribeMirrorsRequest {
  return { names: [], includesPartitions: false, ...fields };
}

export function readDescribeMirrorsRequest(reader: Reader, _version: number): DescribeMirrorsRequest {
  let names: string[] = [];
  {
    const count = reader.compactArrayLength();
    names = reader.compactStrings(count);
  }
  const includesPartitions: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsRequest = { names, includesPartitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsRequest(writer: Writer, value: DescribeMirrorsRequest, _version: number): void {
  {
    const items = value.names;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.bool(value.includesPartitions);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseConfig {
  name: string;
  /** Null for a secret. */
  value: string | null;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseConfig(fields: Partial<DescribeMirrorsResponseConfig> = {}): DescribeMirrorsResponseConfig {
  return { name: '', value: null, ...fields };
}

export function readDescribeMirrorsResponseConfig(reader: Reader, _version: number): DescribeMirrorsResponseConfig {
  const name: string = reader.compactString();
  const valueField: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseConfig = { name, value: valueField };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseConfig(writer: Writer, value: DescribeMirrorsResponseConfig, _version: number): void {
  writer.compactString(value.name);
  writer.compactStringOrNull(value.value);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseProblem {
  cause: string;
  message: string;
  /** Empty if it concerns the whole mirror. */
  topic: string;
  partitionIndex: number;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseProblem(fields: Partial<DescribeMirrorsResponseProblem> = {}): DescribeMirrorsResponseProblem {
  return { cause: '', message: '', topic: '', partitionIndex: -1, ...fields };
}

export function readDescribeMirrorsResponseProblem(reader: Reader, _version: number): DescribeMirrorsResponseProblem {
  const cause: string = reader.compactString();
  const message: string = reader.compactString();
  const topic: string = reader.compactString();
  const partitionIndex: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseProblem = { cause, message, topic, partitionIndex };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseProblem(writer: Writer, value: DescribeMirrorsResponseProblem, _version: number): void {
  writer.compactString(value.cause);
  writer.compactString(value.message);
  writer.compactString(value.topic);
  writer.int32(value.partitionIndex);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseBlocker {
  cause: string;
  message: string;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseBlocker(fields: Partial<DescribeMirrorsResponseBlocker> = {}): DescribeMirrorsResponseBlocker {
  return { cause: '', message: '', ...fields };
}

export function readDescribeMirrorsResponseBlocker(reader: Reader, _version: number): DescribeMirrorsResponseBlocker {
  const cause: string = reader.compactString();
  const message: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseBlocker = { cause, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseBlocker(writer: Writer, value: DescribeMirrorsResponseBlocker, _version: number): void {
  writer.compactString(value.cause);
  writer.compactString(value.message);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponsePartition {
  index: number;
  endOffset: number;
  sourceEndOffset: number;
  lagMs: number;
  resetOffset: number;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponsePartition(fields: Partial<DescribeMirrorsResponsePartition> = {}): DescribeMirrorsResponsePartition {
  return { index: 0, endOffset: -1, sourceEndOffset: -1, lagMs: -1, resetOffset: -1, ...fields };
}

export function readDescribeMirrorsResponsePartition(reader: Reader, _version: number): DescribeMirrorsResponsePartition {
  const indexField: number = reader.int32();
  const endOffset: number = reader.int64();
  const sourceEndOffset: number = reader.int64();
  const lagMs: number = reader.int64();
  const resetOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponsePartition = { index: indexField, endOffset, sourceEndOffset, lagMs, resetOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponsePartition(writer: Writer, value: DescribeMirrorsResponsePartition, _version: number): void {
  writer.int32(value.index);
  writer.int64(value.endOffset);
  writer.int64(value.sourceEndOffset);
  writer.int64(value.lagMs);
  writer.int64(value.resetOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseTopic {
  name: string;
  phase: string;
  changedAtMs: number;
  /** Zero if the source cluster has no topic ids. */
  sourceTopicId: Uuid;
  partitionCount: number;
  /** -1: unknown. */
  lagRecords: number;
  lagMs: number;
  lostOffsets: number;
  /** Why its last promotion was abandoned; empty otherwise. */
  promotionProblem: string;
  /** When a failback has last fenced or cut it. */
  failbackAtMs: number;
  /** What keeps this topic from a promotion. */
  blockers: DescribeMirrorsResponseBlocker[];
  /** Only with includesPartitions. */
  partitions: DescribeMirrorsResponsePartition[];
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseTopic(fields: Partial<DescribeMirrorsResponseTopic> = {}): DescribeMirrorsResponseTopic {
  return { name: '', phase: '', changedAtMs: 0, sourceTopicId: zeroUuid, partitionCount: 0, lagRecords: -1, lagMs: -1, lostOffsets: 0, promotionProblem: '', failbackAtMs: -1, blockers: [], partitions: [], ...fields };
}

export function readDescribeMirrorsResponseTopic(reader: Reader, version: number): DescribeMirrorsResponseTopic {
  const name: string = reader.compactString();
  const phase: string = reader.compactString();
  const changedAtMs: number = reader.int64();
  const sourceTopicId: Uuid = reader.uuid();
  const partitionCount: number = reader.int32();
  const lagRecords: number = reader.int64();
  const lagMs: number = reader.int64();
  const lostOffsets: number = reader.int64();
  const promotionProblem: string = reader.compactString();
  let blockers: DescribeMirrorsResponseBlocker[] = [];
  {
    const count = reader.compactArrayLength();
    blockers = reader.list(count, readDescribeMirrorsResponseBlocker, version);
  }
  let partitions: DescribeMirrorsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeMirrorsResponsePartition, version);
  }
  let failbackAtMs: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 7) {
        const outer = reader.beginTag(size);
        failbackAtMs = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseTopic = { name, phase, changedAtMs, sourceTopicId, partitionCount, lagRecords, lagMs, lostOffsets, promotionProblem, failbackAtMs, blockers, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseTopic(writer: Writer, value: DescribeMirrorsResponseTopic, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.phase);
  writer.int64(value.changedAtMs);
  writer.uuid(value.sourceTopicId);
  writer.int32(value.partitionCount);
  writer.int64(value.lagRecords);
  writer.int64(value.lagMs);
  writer.int64(value.lostOffsets);
  writer.compactString(value.promotionProblem);
  {
    const items = value.blockers;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseBlocker, version);
  }
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponsePartition, version);
  }
  {
    const has7 = value.failbackAtMs !== -1;
    writer.uvarint((has7 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has7) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 7);
      const tagged = writer.beginTag();
      tagged.int64(value.failbackAtMs);
      writer.endTag(7, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeMirrorsResponseGroup {
  groupId: string;
  state: string;
  sourceMembers: number;
  topics: string[];
  /** Why its members wait. */
  message: string;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseGroup(fields: Partial<DescribeMirrorsResponseGroup> = {}): DescribeMirrorsResponseGroup {
  return { groupId: '', state: '', sourceMembers: -1, topics: [], message: '', ...fields };
}

export function readDescribeMirrorsResponseGroup(reader: Reader, _version: number): DescribeMirrorsResponseGroup {
  const groupId: string = reader.compactString();
  const state: string = reader.compactString();
  const sourceMembers: number = reader.int32();
  let topics: string[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.compactStrings(count);
  }
  const message: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseGroup = { groupId, state, sourceMembers, topics, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseGroup(writer: Writer, value: DescribeMirrorsResponseGroup, _version: number): void {
  writer.compactString(value.groupId);
  writer.compactString(value.state);
  writer.int32(value.sourceMembers);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.compactString(value.message);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseAbortedTransaction {
  topic: string;
  partitionIndex: number;
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseAbortedTransaction(fields: Partial<DescribeMirrorsResponseAbortedTransaction> = {}): DescribeMirrorsResponseAbortedTransaction {
  return { topic: '', partitionIndex: 0, producerId: 0, firstOffset: 0, ...fields };
}

export function readDescribeMirrorsResponseAbortedTransaction(reader: Reader, _version: number): DescribeMirrorsResponseAbortedTransaction {
  const topic: string = reader.compactString();
  const partitionIndex: number = reader.int32();
  const producerId: number = reader.int64();
  const firstOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeMirrorsResponseAbortedTransaction = { topic, partitionIndex, producerId, firstOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseAbortedTransaction(writer: Writer, value: DescribeMirrorsResponseAbortedTransaction, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partitionIndex);
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponseMirror {
  name: string;
  /** Sums up its topics and problems. */
  state: string;
  /** Empty until the source cluster has answered. */
  sourceClusterId: string;
  /** The sum over the brokers that have answered, each since its start. */
  forwardedRecords: number;
  /** Batches that were not forwarded, or not acknowledged; summed up in the same way. */
  forwardErrors: number;
  configs: DescribeMirrorsResponseConfig[];
  problems: DescribeMirrorsResponseProblem[];
  topics: DescribeMirrorsResponseTopic[];
  groups: DescribeMirrorsResponseGroup[];
  /** The list has at most 100 for each partition. */
  abortedTransactionCount: number;
  /** By a promotion or a failover. */
  abortedTransactions: DescribeMirrorsResponseAbortedTransaction[];
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponseMirror(fields: Partial<DescribeMirrorsResponseMirror> = {}): DescribeMirrorsResponseMirror {
  return { name: '', state: '', sourceClusterId: '', forwardedRecords: 0, forwardErrors: 0, configs: [], problems: [], topics: [], groups: [], abortedTransactionCount: 0, abortedTransactions: [], ...fields };
}

export function readDescribeMirrorsResponseMirror(reader: Reader, version: number): DescribeMirrorsResponseMirror {
  const name: string = reader.compactString();
  const state: string = reader.compactString();
  const sourceClusterId: string = reader.compactString();
  const forwardedRecords: number = reader.int64();
  const forwardErrors: number = reader.int64();
  let configs: DescribeMirrorsResponseConfig[] = [];
  {
    const count = reader.compactArrayLength();
    configs = reader.list(count, readDescribeMirrorsResponseConfig, version);
  }
  let problems: DescribeMirrorsResponseProblem[] = [];
  {
    const count = reader.compactArrayLength();
    problems = reader.list(count, readDescribeMirrorsResponseProblem, version);
  }
  let topics: DescribeMirrorsResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readDescribeMirrorsResponseTopic, version);
  }
  let groups: DescribeMirrorsResponseGroup[] = [];
  {
    const count = reader.compactArrayLength();
    groups = reader.list(count, readDescribeMirrorsResponseGroup, version);
  }
  const abortedTransactionCount: number = reader.int32();
  let abortedTransactions: DescribeMirrorsResponseAbortedTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    abortedTransactions = reader.list(count, readDescribeMirrorsResponseAbortedTransaction, version);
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
  const value: DescribeMirrorsResponseMirror = { name, state, sourceClusterId, forwardedRecords, forwardErrors, configs, problems, topics, groups, abortedTransactionCount, abortedTransactions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponseMirror(writer: Writer, value: DescribeMirrorsResponseMirror, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.state);
  writer.compactString(value.sourceClusterId);
  writer.int64(value.forwardedRecords);
  writer.int64(value.forwardErrors);
  {
    const items = value.configs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseConfig, version);
  }
  {
    const items = value.problems;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseProblem, version);
  }
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseTopic, version);
  }
  {
    const items = value.groups;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseGroup, version);
  }
  writer.int32(value.abortedTransactionCount);
  {
    const items = value.abortedTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseAbortedTransaction, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeMirrorsResponse {
  errorCode: number;
  errorMessage: string | null;
  mirrors: DescribeMirrorsResponseMirror[];
  unknownTags?: UnknownTag[];
}

export function describeMirrorsResponse(fields: Partial<DescribeMirrorsResponse> = {}): DescribeMirrorsResponse {
  return { errorCode: 0, errorMessage: null, mirrors: [], ...fields };
}

export function readDescribeMirrorsResponse(reader: Reader, version: number): DescribeMirrorsResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  let mirrors: DescribeMirrorsResponseMirror[] = [];
  {
    const count = reader.compactArrayLength();
    mirrors = reader.list(count, readDescribeMirrorsResponseMirror, version);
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
  const value: DescribeMirrorsResponse = { errorCode, errorMessage, mirrors };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeMirrorsResponse(writer: Writer, value: DescribeMirrorsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  {
    const items = value.mirrors;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeMirrorsResponseMirror, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeMirrorsApi: Api<DescribeMirrorsRequest, DescribeMirrorsResponse> = {
  key: 1091,
  name: 'DescribeMirrors',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeMirrorsRequest,
  writeRequest: writeDescribeMirrorsRequest,
  readResponse: readDescribeMirrorsResponse,
  writeResponse: writeDescribeMirrorsResponse,
};
