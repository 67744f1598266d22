// Generated from common/protocol/schema/own/describe-group-status.schema. Do not edit: change the schema, then `make generate`.
// Asks the coordinator of a group for facts that Kafka's APIs lack. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeGroupStatusRequest {
  groupId: string;
  asksCommits: boolean;
  unknownTags?: UnknownTag[];
}

export function describeGroupStatusRequest(fields: Partial<DescribeGroupStatusRequest> = {}): DescribeGroupStatusRequest {
  return { groupId: '', asksCommits: false, ...fields };
}

export function readDescribeGroupStatusRequest(reader: Reader, _version: number): DescribeGroupStatusRequest {
  const groupId: string = reader.compactString();
  let asksCommits: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        asksCommits = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeGroupStatusRequest = { groupId, asksCommits };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupStatusRequest(writer: Writer, value: DescribeGroupStatusRequest, _version: number): void {
  writer.compactString(value.groupId);
  {
    const has0 = value.asksCommits !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.asksCommits);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeGroupStatusResponseCommit {
  topic: string;
  partition: number;
  /** The time of the last commit. */
  committedMs: number;
  /** The time of the first commit of this offset that the coordinator knows. */
  movedMs: number;
  unknownTags?: UnknownTag[];
}

export function describeGroupStatusResponseCommit(fields: Partial<DescribeGroupStatusResponseCommit> = {}): DescribeGroupStatusResponseCommit {
  return { topic: '', partition: 0, committedMs: 0, movedMs: 0, ...fields };
}

export function readDescribeGroupStatusResponseCommit(reader: Reader, _version: number): DescribeGroupStatusResponseCommit {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  const committedMs: number = reader.int64();
  const movedMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeGroupStatusResponseCommit = { topic, partition, committedMs, movedMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupStatusResponseCommit(writer: Writer, value: DescribeGroupStatusResponseCommit, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int64(value.committedMs);
  writer.int64(value.movedMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeGroupStatusResponse {
  errorCode: number;
  /** -1: none since the start of the broker. */
  lastRebalanceMs: number;
  lastRebalanceReason: string;
  /** The Kubernetes resource, as kind/namespace/name; empty: none. */
  owner: string;
  /** Why a mirror holds back the members of the group; empty: it does not. */
  waitReason: string;
  /** The members for which the running rebalance waits. */
  awaitedMemberIds: string[];
  /** In the last five minutes; members that start together count once; the count stops at 20. */
  recentRebalances: number;
  /** Answers asksCommits, for the topics that the caller may describe. */
  commits: DescribeGroupStatusResponseCommit[];
  unknownTags?: UnknownTag[];
}

export function describeGroupStatusResponse(fields: Partial<DescribeGroupStatusResponse> = {}): DescribeGroupStatusResponse {
  return { errorCode: 0, lastRebalanceMs: -1, lastRebalanceReason: '', owner: '', waitReason: '', awaitedMemberIds: [], recentRebalances: 0, commits: [], ...fields };
}

export function readDescribeGroupStatusResponse(reader: Reader, version: number): DescribeGroupStatusResponse {
  const errorCode: number = reader.int16();
  const lastRebalanceMs: number = reader.int64();
  const lastRebalanceReason: string = reader.compactString();
  const owner: string = reader.compactString();
  let waitReason: string = '';
  let awaitedMemberIds: string[] = [];
  let recentRebalances: number = 0;
  let commits: DescribeGroupStatusResponseCommit[] = [];
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        waitReason = reader.compactString();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: string[] = [];
        for (let index = 0; index < count; index++) items.push(reader.compactString());
        awaitedMemberIds = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        recentRebalances = reader.int32();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: DescribeGroupStatusResponseCommit[] = [];
        for (let index = 0; index < count; index++) items.push(readDescribeGroupStatusResponseCommit(reader, version));
        commits = items;
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeGroupStatusResponse = { errorCode, lastRebalanceMs, lastRebalanceReason, owner, waitReason, awaitedMemberIds, recentRebalances, commits };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeGroupStatusResponse(writer: Writer, value: DescribeGroupStatusResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.lastRebalanceMs);
  writer.compactString(value.lastRebalanceReason);
  writer.compactString(value.owner);
  {
    const has0 = value.waitReason !== '';
    const has1 = (value.awaitedMemberIds.length > 0);
    const has2 = value.recentRebalances !== 0;
    const has3 = (value.commits.length > 0);
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.compactString(value.waitReason);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      {
        const items = value.awaitedMemberIds;
        tagged.compactArrayLength(items.length);
        for (const item of items) tagged.compactString(item);
      }
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int32(value.recentRebalances);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      {
        const items = value.commits;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeDescribeGroupStatusResponseCommit, version);
      }
      writer.endTag(3, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const describeGroupStatusApi: Api<DescribeGroupStatusRequest, DescribeGroupStatusResponse> = {
  key: 1004,
  name: 'DescribeGroupStatus',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeGroupStatusRequest,
  writeRequest: writeDescribeGroupStatusRequest,
  readResponse: readDescribeGroupStatusResponse,
  writeResponse: writeDescribeGroupStatusResponse,
};
