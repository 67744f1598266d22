// Generated from common/protocol/schema/own/describe-balance.schema. Do not edit: change the schema, then `make generate`.
// Tells the load of brokers and partitions, and what the balancer does and why. The active controller answers. Kafka does not have this API.
// A load is in bytes per second: the bytes written and sent, and 16 KiB for each batch and each read.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeBalanceRequest {
  /** The response lists each partition of these topics. */
  topics: string[];
  /** It also lists so many partitions of each broker, at most 20. */
  busiestMax: number;
  unknownTags?: UnknownTag[];
}

export function describeBalanceRequest(fields: Partial<DescribeBalanceRequest> = {}): DescribeBalanceRequest {
  return { topics: [], busiestMax: 0, ...fields };
}

export function readDescribeBalanceRequest(reader: Reader, _version: number): DescribeBalanceRequest {
  let topics: string[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.compactStrings(count);
  }
  const busiestMax: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceRequest = { topics, busiestMax };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceRequest(writer: Writer, value: DescribeBalanceRequest, _version: number): void {
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.int32(value.busiestMax);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponseShare {
  topic: string;
  partition: number;
  isLeader: boolean;
  load: number;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponseShare(fields: Partial<DescribeBalanceResponseShare> = {}): DescribeBalanceResponseShare {
  return { topic: '', partition: 0, isLeader: false, load: 0, ...fields };
}

export function readDescribeBalanceResponseShare(reader: Reader, _version: number): DescribeBalanceResponseShare {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  const isLeader: boolean = reader.bool();
  const load: number = reader.float64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponseShare = { topic, partition, isLeader, load };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponseShare(writer: Writer, value: DescribeBalanceResponseShare, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.bool(value.isLeader);
  writer.float64(value.load);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponseBroker {
  brokerId: number;
  rack: string | null;
  /** False: it is away or new, or it runs an older release or Apache Kafka. */
  isMeasured: boolean;
  /** It has been in sync for a while, and is neither sick nor drained. */
  isSteady: boolean;
  /** It is new, and still gets its share of each topic. */
  isFilling: boolean;
  /** From 0 to 1: its load against its capacity. */
  busyShare: number;
  /** P99 of the delay of its event loop. */
  lagMs: number;
  /** Its CPU quota in cores, at most 1. */
  capacity: number;
  load: number;
  /** No move can bring its load below this: its busiest replica, or the topics that must not move. */
  fixedLoad: number;
  /** From producers. */
  bytesInPerSecond: number;
  /** To consumers. */
  bytesOutPerSecond: number;
  replicas: number;
  leaders: number;
  /** Of its volume; -1: unknown. */
  usedBytes: number;
  totalBytes: number;
  /** The bytes that a drain would copy. */
  copyBytes: number;
  /** The part of usedBytes that the bucket has too, so the broker can free it. */
  uploadedBytes: number;
  /** It has broker.drain, so it must become empty. */
  isDrained: boolean;
  /** From 0 to 1: the share of the time in which requests waited for its CPU or its disk; -1: unknown. */
  waitShare: number;
  /** From 0 to 1: the used part of what its disk can do; -1: unknown. */
  diskBusyShare: number;
  /** Below 1, it is a slow broker: the balancer counts it as so large a part of its size. */
  speed: number;
  /** The highest load first. */
  busiest: DescribeBalanceResponseShare[];
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponseBroker(fields: Partial<DescribeBalanceResponseBroker> = {}): DescribeBalanceResponseBroker {
  return { brokerId: 0, rack: null, isMeasured: false, isSteady: false, isFilling: false, busyShare: 0, lagMs: 0, capacity: 1, load: 0, fixedLoad: 0, bytesInPerSecond: 0, bytesOutPerSecond: 0, replicas: 0, leaders: 0, usedBytes: -1, totalBytes: -1, copyBytes: 0, uploadedBytes: 0, isDrained: false, waitShare: -1, diskBusyShare: -1, speed: 1, busiest: [], ...fields };
}

export function readDescribeBalanceResponseBroker(reader: Reader, version: number): DescribeBalanceResponseBroker {
  const brokerId: number = reader.int32();
  const rack: string | null = reader.compactStringOrNull();
  const isMeasured: boolean = reader.bool();
  const isSteady: boolean = reader.bool();
  const isFilling: boolean = reader.bool();
  const busyShare: number = reader.float64();
  const lagMs: number = reader.float64();
  const capacity: number = reader.float64();
  const load: number = reader.float64();
  const fixedLoad: number = reader.float64();
  const bytesInPerSecond: number = reader.float64();
  const bytesOutPerSecond: number = reader.float64();
  const replicas: number = reader.int32();
  const leaders: number = reader.int32();
  const usedBytes: number = reader.int64();
  const totalBytes: number = reader.int64();
  const copyBytes: number = reader.int64();
  let busiest: DescribeBalanceResponseShare[] = [];
  {
    const count = reader.compactArrayLength();
    busiest = reader.list(count, readDescribeBalanceResponseShare, version);
  }
  let uploadedBytes: number = 0;
  let isDrained: boolean = false;
  let waitShare: number = -1;
  let diskBusyShare: number = -1;
  let speed: number = 1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        uploadedBytes = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        isDrained = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        waitShare = reader.float64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        diskBusyShare = reader.float64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 4) {
        const outer = reader.beginTag(size);
        speed = reader.float64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponseBroker = { brokerId, rack, isMeasured, isSteady, isFilling, busyShare, lagMs, capacity, load, fixedLoad, bytesInPerSecond, bytesOutPerSecond, replicas, leaders, usedBytes, totalBytes, copyBytes, uploadedBytes, isDrained, waitShare, diskBusyShare, speed, busiest };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponseBroker(writer: Writer, value: DescribeBalanceResponseBroker, version: number): void {
  writer.int32(value.brokerId);
  writer.compactStringOrNull(value.rack);
  writer.bool(value.isMeasured);
  writer.bool(value.isSteady);
  writer.bool(value.isFilling);
  writer.float64(value.busyShare);
  writer.float64(value.lagMs);
  writer.float64(value.capacity);
  writer.float64(value.load);
  writer.float64(value.fixedLoad);
  writer.float64(value.bytesInPerSecond);
  writer.float64(value.bytesOutPerSecond);
  writer.int32(value.replicas);
  writer.int32(value.leaders);
  writer.int64(value.usedBytes);
  writer.int64(value.totalBytes);
  writer.int64(value.copyBytes);
  {
    const items = value.busiest;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponseShare, version);
  }
  {
    const has0 = value.uploadedBytes !== 0;
    const has1 = value.isDrained !== false;
    const has2 = value.waitShare !== -1;
    const has3 = value.diskBusyShare !== -1;
    const has4 = value.speed !== 1;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (has4 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.uploadedBytes);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.isDrained);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.float64(value.waitShare);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      tagged.float64(value.diskBusyShare);
      writer.endTag(3, tagged);
    }
    if (has4) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 4);
      const tagged = writer.beginTag();
      tagged.float64(value.speed);
      writer.endTag(4, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeBalanceResponsePartition {
  topic: string;
  partition: number;
  bytesInPerSecond: number;
  batchesPerSecond: number;
  bytesOutPerSecond: number;
  /** Of its largest replica. */
  sizeBytes: number;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponsePartition(fields: Partial<DescribeBalanceResponsePartition> = {}): DescribeBalanceResponsePartition {
  return { topic: '', partition: 0, bytesInPerSecond: 0, batchesPerSecond: 0, bytesOutPerSecond: 0, sizeBytes: 0, ...fields };
}

export function readDescribeBalanceResponsePartition(reader: Reader, _version: number): DescribeBalanceResponsePartition {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  const bytesInPerSecond: number = reader.float64();
  const batchesPerSecond: number = reader.float64();
  const bytesOutPerSecond: number = reader.float64();
  const sizeBytes: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponsePartition = { topic, partition, bytesInPerSecond, batchesPerSecond, bytesOutPerSecond, sizeBytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponsePartition(writer: Writer, value: DescribeBalanceResponsePartition, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.float64(value.bytesInPerSecond);
  writer.float64(value.batchesPerSecond);
  writer.float64(value.bytesOutPerSecond);
  writer.int64(value.sizeBytes);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponseMove {
  topic: string;
  partition: number;
  /** The first one is the preferred leader. */
  before: number[];
  after: number[];
  /** Running, planned, done, cancelled, or suggested: it would run with caudal.balance.by=load. */
  state: string;
  /** A word of common/admin-api/balance.ts. */
  reason: string;
  /** The reason as a sentence with its figures. */
  message: string;
  copyBytes: number;
  /** Time since its start, or since its end. */
  ageMs: number;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponseMove(fields: Partial<DescribeBalanceResponseMove> = {}): DescribeBalanceResponseMove {
  return { topic: '', partition: 0, before: [], after: [], state: '', reason: '', message: '', copyBytes: 0, ageMs: 0, ...fields };
}

export function readDescribeBalanceResponseMove(reader: Reader, _version: number): DescribeBalanceResponseMove {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  let before: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    before = items;
  }
  let after: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    after = items;
  }
  const state: string = reader.compactString();
  const reason: string = reader.compactString();
  const message: string = reader.compactString();
  const copyBytes: number = reader.int64();
  const ageMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponseMove = { topic, partition, before, after, state, reason, message, copyBytes, ageMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponseMove(writer: Writer, value: DescribeBalanceResponseMove, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  {
    const items = value.before;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  {
    const items = value.after;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  writer.compactString(value.state);
  writer.compactString(value.reason);
  writer.compactString(value.message);
  writer.int64(value.copyBytes);
  writer.int64(value.ageMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponseWait {
  /** A word of common/admin-api/balance.ts. */
  reason: string;
  /** The broker that must lose the replicas; -1: none. */
  brokerId: number;
  /** Their number. */
  partitions: number;
  /** The first of them; empty if the client may not describe it. */
  topic: string;
  partition: number;
  /** The cause and the cure; it names no topic. */
  message: string;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponseWait(fields: Partial<DescribeBalanceResponseWait> = {}): DescribeBalanceResponseWait {
  return { reason: '', brokerId: 0, partitions: 0, topic: '', partition: 0, message: '', ...fields };
}

export function readDescribeBalanceResponseWait(reader: Reader, _version: number): DescribeBalanceResponseWait {
  const reason: string = reader.compactString();
  const brokerId: number = reader.int32();
  const partitions: number = reader.int32();
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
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
  const value: DescribeBalanceResponseWait = { reason, brokerId, partitions, topic, partition, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponseWait(writer: Writer, value: DescribeBalanceResponseWait, _version: number): void {
  writer.compactString(value.reason);
  writer.int32(value.brokerId);
  writer.int32(value.partitions);
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.compactString(value.message);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponseHotPartition {
  topic: string;
  partition: number;
  brokerId: number;
  /** Of the load of that broker, from 0 to 1. */
  share: number;
  /** A word of common/admin-api/balance.ts. */
  cause: string;
  /** The id of the largest client of the topic. */
  client: string | null;
  /** Sentences that name no topic and no client. */
  cure: string;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponseHotPartition(fields: Partial<DescribeBalanceResponseHotPartition> = {}): DescribeBalanceResponseHotPartition {
  return { topic: '', partition: 0, brokerId: 0, share: 0, cause: '', client: null, cure: '', ...fields };
}

export function readDescribeBalanceResponseHotPartition(reader: Reader, _version: number): DescribeBalanceResponseHotPartition {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  const brokerId: number = reader.int32();
  const share: number = reader.float64();
  const cause: string = reader.compactString();
  const client: string | null = reader.compactStringOrNull();
  const cure: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponseHotPartition = { topic, partition, brokerId, share, cause, client, cure };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponseHotPartition(writer: Writer, value: DescribeBalanceResponseHotPartition, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int32(value.brokerId);
  writer.float64(value.share);
  writer.compactString(value.cause);
  writer.compactStringOrNull(value.client);
  writer.compactString(value.cure);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeBalanceResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  /** Caudal.balance.by: load or count. */
  by: string;
  /** Auto.replica.rebalance.enable. */
  movesReplicas: boolean;
  /** Each broker that runs has reported its load. */
  isMeasured: boolean;
  /** All registered ones. */
  brokers: DescribeBalanceResponseBroker[];
  partitions: DescribeBalanceResponsePartition[];
  /** Reassignments that run. */
  runningMoves: number;
  /** Moves that wait for their turn. */
  plannedMoves: number;
  /** The bytes that they will copy. */
  plannedBytes: number;
  /** Running and planned moves of the rebalance that a person has begun. */
  requestedMoves: number;
  /** At most 100 of each state. */
  moves: DescribeBalanceResponseMove[];
  /** Moves that are needed, and cannot begin. */
  waits: DescribeBalanceResponseWait[];
  /** Each causes over half of the load of a busy broker, so no move helps. */
  hotPartitions: DescribeBalanceResponseHotPartition[];
  /** Sentences, if the racks have different numbers of brokers and that makes their loads unequal. */
  unequalRacks: string | null;
  unknownTags?: UnknownTag[];
}

export function describeBalanceResponse(fields: Partial<DescribeBalanceResponse> = {}): DescribeBalanceResponse {
  return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, by: '', movesReplicas: false, isMeasured: false, brokers: [], partitions: [], runningMoves: 0, plannedMoves: 0, plannedBytes: 0, requestedMoves: 0, moves: [], waits: [], hotPartitions: [], unequalRacks: null, ...fields };
}

export function readDescribeBalanceResponse(reader: Reader, version: number): DescribeBalanceResponse {
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  const by: string = reader.compactString();
  const movesReplicas: boolean = reader.bool();
  const isMeasured: boolean = reader.bool();
  let brokers: DescribeBalanceResponseBroker[] = [];
  {
    const count = reader.compactArrayLength();
    brokers = reader.list(count, readDescribeBalanceResponseBroker, version);
  }
  let partitions: DescribeBalanceResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readDescribeBalanceResponsePartition, version);
  }
  const runningMoves: number = reader.int32();
  const plannedMoves: number = reader.int32();
  const plannedBytes: number = reader.int64();
  const requestedMoves: number = reader.int32();
  let moves: DescribeBalanceResponseMove[] = [];
  {
    const count = reader.compactArrayLength();
    moves = reader.list(count, readDescribeBalanceResponseMove, version);
  }
  let waits: DescribeBalanceResponseWait[] = [];
  {
    const count = reader.compactArrayLength();
    waits = reader.list(count, readDescribeBalanceResponseWait, version);
  }
  let hotPartitions: DescribeBalanceResponseHotPartition[] = [];
  {
    const count = reader.compactArrayLength();
    hotPartitions = reader.list(count, readDescribeBalanceResponseHotPartition, version);
  }
  const unequalRacks: string | null = reader.compactStringOrNull();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeBalanceResponse = { throttleTimeMs, errorCode, errorMessage, by, movesReplicas, isMeasured, brokers, partitions, runningMoves, plannedMoves, plannedBytes, requestedMoves, moves, waits, hotPartitions, unequalRacks };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeBalanceResponse(writer: Writer, value: DescribeBalanceResponse, version: number): void {
  writer.int32(value.throttleTimeMs);
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  writer.compactString(value.by);
  writer.bool(value.movesReplicas);
  writer.bool(value.isMeasured);
  {
    const items = value.brokers;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponseBroker, version);
  }
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponsePartition, version);
  }
  writer.int32(value.runningMoves);
  writer.int32(value.plannedMoves);
  writer.int64(value.plannedBytes);
  writer.int32(value.requestedMoves);
  {
    const items = value.moves;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponseMove, version);
  }
  {
    const items = value.waits;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponseWait, version);
  }
  {
    const items = value.hotPartitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeBalanceResponseHotPartition, version);
  }
  writer.compactStringOrNull(value.unequalRacks);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeBalanceApi: Api<DescribeBalanceRequest, DescribeBalanceResponse> = {
  key: 1131,
  name: 'DescribeBalance',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeBalanceRequest,
  writeRequest: writeDescribeBalanceRequest,
  readResponse: readDescribeBalanceResponse,
  writeResponse: writeDescribeBalanceResponse,
};
