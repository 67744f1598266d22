// Generated from common/protocol/schema/own/describe-clients.schema. Do not edit: change the schema, then `make generate`.
// Asks one broker for the clients that it has seen lately. The answer comes in pages. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeClientsRequest {
  /** Null: all. */
  clientId: string | null;
  /** A principal, such as User:ada; null: all. */
  user: string | null;
  /** Only the clients that write or read it, and no other topic of theirs; null: all. */
  topic: string | null;
  /** 0, or nextCursor of the previous page. */
  cursor: number;
  /** Asks for the budgets of the broker in place of its clients. */
  onlyBudgets: boolean;
  unknownTags?: UnknownTag[];
}

export function describeClientsRequest(fields: Partial<DescribeClientsRequest> = {}): DescribeClientsRequest {
  return { clientId: null, user: null, topic: null, cursor: 0, onlyBudgets: false, ...fields };
}

export function readDescribeClientsRequest(reader: Reader, _version: number): DescribeClientsRequest {
  const clientId: string | null = reader.compactStringOrNull();
  const user: string | null = reader.compactStringOrNull();
  const topic: string | null = reader.compactStringOrNull();
  const cursor: number = reader.int64();
  let onlyBudgets: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        onlyBudgets = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsRequest = { clientId, user, topic, cursor, onlyBudgets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsRequest(writer: Writer, value: DescribeClientsRequest, _version: number): void {
  writer.compactStringOrNull(value.clientId);
  writer.compactStringOrNull(value.user);
  writer.compactStringOrNull(value.topic);
  writer.int64(value.cursor);
  {
    const has0 = value.onlyBudgets !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.onlyBudgets);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeClientsResponseInstance {
  address: string;
  listener: string;
  /** Empty if the client has not reported it. */
  softwareName: string;
  softwareVersion: string;
  connections: number;
  lastSeenMs: number;
  isOutdated: boolean;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseInstance(fields: Partial<DescribeClientsResponseInstance> = {}): DescribeClientsResponseInstance {
  return { address: '', listener: '', softwareName: '', softwareVersion: '', connections: 0, lastSeenMs: 0, isOutdated: false, ...fields };
}

export function readDescribeClientsResponseInstance(reader: Reader, _version: number): DescribeClientsResponseInstance {
  const address: string = reader.compactString();
  const listener: string = reader.compactString();
  const softwareName: string = reader.compactString();
  const softwareVersion: string = reader.compactString();
  const connections: number = reader.int32();
  const lastSeenMs: number = reader.int64();
  const isOutdated: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseInstance = { address, listener, softwareName, softwareVersion, connections, lastSeenMs, isOutdated };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseInstance(writer: Writer, value: DescribeClientsResponseInstance, _version: number): void {
  writer.compactString(value.address);
  writer.compactString(value.listener);
  writer.compactString(value.softwareName);
  writer.compactString(value.softwareVersion);
  writer.int32(value.connections);
  writer.int64(value.lastSeenMs);
  writer.bool(value.isOutdated);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseTraffic {
  /** Null: the sum of all topics. */
  topic: string | null;
  isWrite: boolean;
  bytes: number;
  records: number;
  requests: number;
  bytesPerSecond: number;
  recordsPerSecond: number;
  requestsPerSecond: number;
  lastMs: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseTraffic(fields: Partial<DescribeClientsResponseTraffic> = {}): DescribeClientsResponseTraffic {
  return { topic: null, isWrite: false, bytes: 0, records: 0, requests: 0, bytesPerSecond: 0, recordsPerSecond: 0, requestsPerSecond: 0, lastMs: 0, ...fields };
}

export function readDescribeClientsResponseTraffic(reader: Reader, _version: number): DescribeClientsResponseTraffic {
  const topic: string | null = reader.compactStringOrNull();
  const isWrite: boolean = reader.bool();
  const bytes: number = reader.int64();
  const records: number = reader.int64();
  const requests: number = reader.int64();
  const bytesPerSecond: number = reader.float64();
  const recordsPerSecond: number = reader.float64();
  const requestsPerSecond: number = reader.float64();
  const lastMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseTraffic = { topic, isWrite, bytes, records, requests, bytesPerSecond, recordsPerSecond, requestsPerSecond, lastMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseTraffic(writer: Writer, value: DescribeClientsResponseTraffic, _version: number): void {
  writer.compactStringOrNull(value.topic);
  writer.bool(value.isWrite);
  writer.int64(value.bytes);
  writer.int64(value.records);
  writer.int64(value.requests);
  writer.float64(value.bytesPerSecond);
  writer.float64(value.recordsPerSecond);
  writer.float64(value.requestsPerSecond);
  writer.int64(value.lastMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseFailure {
  code: number;
  api: string;
  /** Empty if the error names none. */
  topic: string;
  count: number;
  lastMs: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseFailure(fields: Partial<DescribeClientsResponseFailure> = {}): DescribeClientsResponseFailure {
  return { code: 0, api: '', topic: '', count: 0, lastMs: 0, ...fields };
}

export function readDescribeClientsResponseFailure(reader: Reader, _version: number): DescribeClientsResponseFailure {
  const code: number = reader.int16();
  const api: string = reader.compactString();
  const topic: string = reader.compactString();
  const countField: number = reader.int64();
  const lastMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseFailure = { code, api, topic, count: countField, lastMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseFailure(writer: Writer, value: DescribeClientsResponseFailure, _version: number): void {
  writer.int16(value.code);
  writer.compactString(value.api);
  writer.compactString(value.topic);
  writer.int64(value.count);
  writer.int64(value.lastMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseDenial {
  operation: string;
  resourceType: string;
  resourceName: string;
  count: number;
  lastMs: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseDenial(fields: Partial<DescribeClientsResponseDenial> = {}): DescribeClientsResponseDenial {
  return { operation: '', resourceType: '', resourceName: '', count: 0, lastMs: 0, ...fields };
}

export function readDescribeClientsResponseDenial(reader: Reader, _version: number): DescribeClientsResponseDenial {
  const operation: string = reader.compactString();
  const resourceType: string = reader.compactString();
  const resourceName: string = reader.compactString();
  const countField: number = reader.int64();
  const lastMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseDenial = { operation, resourceType, resourceName, count: countField, lastMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseDenial(writer: Writer, value: DescribeClientsResponseDenial, _version: number): void {
  writer.compactString(value.operation);
  writer.compactString(value.resourceType);
  writer.compactString(value.resourceName);
  writer.int64(value.count);
  writer.int64(value.lastMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseOldVersion {
  api: string;
  version: number;
  /** The oldest version that Kafka 4 has. */
  currentVersion: number;
  isRefused: boolean;
  count: number;
  lastMs: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseOldVersion(fields: Partial<DescribeClientsResponseOldVersion> = {}): DescribeClientsResponseOldVersion {
  return { api: '', version: 0, currentVersion: 0, isRefused: false, count: 0, lastMs: 0, ...fields };
}

export function readDescribeClientsResponseOldVersion(reader: Reader, _version: number): DescribeClientsResponseOldVersion {
  const api: string = reader.compactString();
  const versionField: number = reader.int16();
  const currentVersion: number = reader.int16();
  const isRefused: boolean = reader.bool();
  const countField: number = reader.int64();
  const lastMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseOldVersion = { api, version: versionField, currentVersion, isRefused, count: countField, lastMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseOldVersion(writer: Writer, value: DescribeClientsResponseOldVersion, _version: number): void {
  writer.compactString(value.api);
  writer.int16(value.version);
  writer.int16(value.currentVersion);
  writer.bool(value.isRefused);
  writer.int64(value.count);
  writer.int64(value.lastMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseValue {
  /** See reported-values.ts; a reader ignores names that it does not know. */
  name: string;
  value: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseValue(fields: Partial<DescribeClientsResponseValue> = {}): DescribeClientsResponseValue {
  return { name: '', value: 0, ...fields };
}

export function readDescribeClientsResponseValue(reader: Reader, _version: number): DescribeClientsResponseValue {
  const name: string = reader.compactString();
  const valueField: number = reader.float64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseValue = { name, value: valueField };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseValue(writer: Writer, value: DescribeClientsResponseValue, _version: number): void {
  writer.compactString(value.name);
  writer.float64(value.value);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseReport {
  instanceId: Uuid;
  address: string;
  softwareName: string;
  softwareVersion: string;
  receivedMs: number;
  intervalMs: number;
  /** The process has said that it closes. */
  isFinal: boolean;
  /** It is not final, and the process has not missed two pushes. */
  isCurrent: boolean;
  values: DescribeClientsResponseValue[];
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseReport(fields: Partial<DescribeClientsResponseReport> = {}): DescribeClientsResponseReport {
  return { instanceId: zeroUuid, address: '', softwareName: '', softwareVersion: '', receivedMs: 0, intervalMs: 0, isFinal: false, isCurrent: false, values: [], ...fields };
}

export function readDescribeClientsResponseReport(reader: Reader, version: number): DescribeClientsResponseReport {
  const instanceId: Uuid = reader.uuid();
  const address: string = reader.compactString();
  const softwareName: string = reader.compactString();
  const softwareVersion: string = reader.compactString();
  const receivedMs: number = reader.int64();
  const intervalMs: number = reader.int32();
  const isFinal: boolean = reader.bool();
  const isCurrent: boolean = reader.bool();
  let values: DescribeClientsResponseValue[] = [];
  {
    const count = reader.compactArrayLength();
    values = reader.list(count, readDescribeClientsResponseValue, version);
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
  const value: DescribeClientsResponseReport = { instanceId, address, softwareName, softwareVersion, receivedMs, intervalMs, isFinal, isCurrent, values };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseReport(writer: Writer, value: DescribeClientsResponseReport, version: number): void {
  writer.uuid(value.instanceId);
  writer.compactString(value.address);
  writer.compactString(value.softwareName);
  writer.compactString(value.softwareVersion);
  writer.int64(value.receivedMs);
  writer.int32(value.intervalMs);
  writer.bool(value.isFinal);
  writer.bool(value.isCurrent);
  {
    const items = value.values;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseValue, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseClient {
  clientId: string;
  user: string;
  connections: number;
  firstSeenMs: number;
  lastSeenMs: number;
  requests: number;
  requestsPerSecond: number;
  throttledMs: number;
  lastThrottledMs: number;
  /** One of its lists has reached a limit. */
  isIncomplete: boolean;
  /** Topics, groups and transactional ids that the caller may not describe. */
  hiddenNames: number;
  groups: string[];
  transactionalIds: string[];
  instances: DescribeClientsResponseInstance[];
  traffic: DescribeClientsResponseTraffic[];
  errors: DescribeClientsResponseFailure[];
  denials: DescribeClientsResponseDenial[];
  oldVersions: DescribeClientsResponseOldVersion[];
  /** The summary of the last push (KIP-714) of each of its processes that pushes to this broker. */
  reports: DescribeClientsResponseReport[];
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseClient(fields: Partial<DescribeClientsResponseClient> = {}): DescribeClientsResponseClient {
  return { clientId: '', user: '', connections: 0, firstSeenMs: 0, lastSeenMs: 0, requests: 0, requestsPerSecond: 0, throttledMs: 0, lastThrottledMs: -1, isIncomplete: false, hiddenNames: 0, groups: [], transactionalIds: [], instances: [], traffic: [], errors: [], denials: [], oldVersions: [], reports: [], ...fields };
}

export function readDescribeClientsResponseClient(reader: Reader, version: number): DescribeClientsResponseClient {
  const clientId: string = reader.compactString();
  const user: string = reader.compactString();
  const connections: number = reader.int32();
  const firstSeenMs: number = reader.int64();
  const lastSeenMs: number = reader.int64();
  const requests: number = reader.int64();
  const requestsPerSecond: number = reader.float64();
  const throttledMs: number = reader.int64();
  const lastThrottledMs: number = reader.int64();
  const isIncomplete: boolean = reader.bool();
  const hiddenNames: number = reader.int32();
  let groups: string[] = [];
  {
    const count = reader.compactArrayLength();
    groups = reader.compactStrings(count);
  }
  let transactionalIds: string[] = [];
  {
    const count = reader.compactArrayLength();
    transactionalIds = reader.compactStrings(count);
  }
  let instances: DescribeClientsResponseInstance[] = [];
  {
    const count = reader.compactArrayLength();
    instances = reader.list(count, readDescribeClientsResponseInstance, version);
  }
  let traffic: DescribeClientsResponseTraffic[] = [];
  {
    const count = reader.compactArrayLength();
    traffic = reader.list(count, readDescribeClientsResponseTraffic, version);
  }
  let errors: DescribeClientsResponseFailure[] = [];
  {
    const count = reader.compactArrayLength();
    errors = reader.list(count, readDescribeClientsResponseFailure, version);
  }
  let denials: DescribeClientsResponseDenial[] = [];
  {
    const count = reader.compactArrayLength();
    denials = reader.list(count, readDescribeClientsResponseDenial, version);
  }
  let oldVersions: DescribeClientsResponseOldVersion[] = [];
  {
    const count = reader.compactArrayLength();
    oldVersions = reader.list(count, readDescribeClientsResponseOldVersion, version);
  }
  let reports: DescribeClientsResponseReport[] = [];
  {
    const count = reader.compactArrayLength();
    reports = reader.list(count, readDescribeClientsResponseReport, version);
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
  const value: DescribeClientsResponseClient = { clientId, user, connections, firstSeenMs, lastSeenMs, requests, requestsPerSecond, throttledMs, lastThrottledMs, isIncomplete, hiddenNames, groups, transactionalIds, instances, traffic, errors, denials, oldVersions, reports };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseClient(writer: Writer, value: DescribeClientsResponseClient, version: number): void {
  writer.compactString(value.clientId);
  writer.compactString(value.user);
  writer.int32(value.connections);
  writer.int64(value.firstSeenMs);
  writer.int64(value.lastSeenMs);
  writer.int64(value.requests);
  writer.float64(value.requestsPerSecond);
  writer.int64(value.throttledMs);
  writer.int64(value.lastThrottledMs);
  writer.bool(value.isIncomplete);
  writer.int32(value.hiddenNames);
  {
    const items = value.groups;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    const items = value.transactionalIds;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    const items = value.instances;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseInstance, version);
  }
  {
    const items = value.traffic;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseTraffic, version);
  }
  {
    const items = value.errors;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseFailure, version);
  }
  {
    const items = value.denials;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseDenial, version);
  }
  {
    const items = value.oldVersions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseOldVersion, version);
  }
  {
    const items = value.reports;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseReport, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseHolder {
  /** A * stands for any text. */
  clientId: string;
  user: string;
  address: string;
  amount: number;
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseHolder(fields: Partial<DescribeClientsResponseHolder> = {}): DescribeClientsResponseHolder {
  return { clientId: '', user: '', address: '', amount: 0, ...fields };
}

export function readDescribeClientsResponseHolder(reader: Reader, _version: number): DescribeClientsResponseHolder {
  const clientId: string = reader.compactString();
  const user: string = reader.compactString();
  const address: string = reader.compactString();
  const amount: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponseHolder = { clientId, user, address, amount };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseHolder(writer: Writer, value: DescribeClientsResponseHolder, _version: number): void {
  writer.compactString(value.clientId);
  writer.compactString(value.user);
  writer.compactString(value.address);
  writer.int64(value.amount);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponseBudget {
  name: string;
  used: number;
  limit: number;
  /** These three count from the start of the broker. */
  slowed: number;
  refused: number;
  closed: number;
  largest: DescribeClientsResponseHolder[];
  unknownTags?: UnknownTag[];
}

export function describeClientsResponseBudget(fields: Partial<DescribeClientsResponseBudget> = {}): DescribeClientsResponseBudget {
  return { name: '', used: 0, limit: 0, slowed: 0, refused: 0, closed: 0, largest: [], ...fields };
}

export function readDescribeClientsResponseBudget(reader: Reader, version: number): DescribeClientsResponseBudget {
  const name: string = reader.compactString();
  const used: number = reader.int64();
  const limit: number = reader.int64();
  const slowed: number = reader.int64();
  const refused: number = reader.int64();
  const closed: number = reader.int64();
  let largest: DescribeClientsResponseHolder[] = [];
  {
    const count = reader.compactArrayLength();
    largest = reader.list(count, readDescribeClientsResponseHolder, version);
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
  const value: DescribeClientsResponseBudget = { name, used, limit, slowed, refused, closed, largest };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponseBudget(writer: Writer, value: DescribeClientsResponseBudget, version: number): void {
  writer.compactString(value.name);
  writer.int64(value.used);
  writer.int64(value.limit);
  writer.int64(value.slowed);
  writer.int64(value.refused);
  writer.int64(value.closed);
  {
    const items = value.largest;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseHolder, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeClientsResponse {
  errorCode: number;
  /** -1: this is the last page. */
  nextCursor: number;
  /** The table has nothing from before this time. */
  sinceMs: number;
  /** How often a client or some of its topics were left out lately, because the table was full. */
  leftOut: number;
  clients: DescribeClientsResponseClient[];
  /** Only with onlyBudgets; release 0.3.0 has none. */
  budgets: DescribeClientsResponseBudget[];
  unknownTags?: UnknownTag[];
}

export function describeClientsResponse(fields: Partial<DescribeClientsResponse> = {}): DescribeClientsResponse {
  return { errorCode: 0, nextCursor: -1, sinceMs: 0, leftOut: 0, clients: [], budgets: [], ...fields };
}

export function readDescribeClientsResponse(reader: Reader, version: number): DescribeClientsResponse {
  const errorCode: number = reader.int16();
  const nextCursor: number = reader.int64();
  const sinceMs: number = reader.int64();
  const leftOut: number = reader.int64();
  let clients: DescribeClientsResponseClient[] = [];
  {
    const count = reader.compactArrayLength();
    clients = reader.list(count, readDescribeClientsResponseClient, version);
  }
  let budgets: DescribeClientsResponseBudget[] = [];
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: DescribeClientsResponseBudget[] = [];
        for (let index = 0; index < count; index++) items.push(readDescribeClientsResponseBudget(reader, version));
        budgets = items;
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeClientsResponse = { errorCode, nextCursor, sinceMs, leftOut, clients, budgets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeClientsResponse(writer: Writer, value: DescribeClientsResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.nextCursor);
  writer.int64(value.sinceMs);
  writer.int64(value.leftOut);
  {
    const items = value.clients;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeClientsResponseClient, version);
  }
  {
    const has0 = (value.budgets.length > 0);
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      {
        const items = value.budgets;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeDescribeClientsResponseBudget, version);
      }
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const describeClientsApi: Api<DescribeClientsRequest, DescribeClientsResponse> = {
  key: 1100,
  name: 'DescribeClients',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeClientsRequest,
  writeRequest: writeDescribeClientsRequest,
  readResponse: readDescribeClientsResponse,
  writeResponse: writeDescribeClientsResponse,
};
