// Generated from common/protocol/schema/own/alter-mirror.schema. Do not edit: change the schema, then `make generate`.
// Creates, changes or deletes a mirror, or changes the phase of its topics. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface AlterMirrorRequestConfig {
  name: string;
  /** Null removes the setting. */
  value: string | null;
  unknownTags?: UnknownTag[];
}

export function alterMirrorRequestConfig(fields: Partial<AlterMirrorRequestConfig> = {}): AlterMirrorRequestConfig {
  return { name: '', value: null, ...fields };
}

export function readAlterMirrorRequestConfig(reader: Reader, _version: number): AlterMirrorRequestConfig {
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
  const value: AlterMirrorRequestConfig = { name, value: valueField };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorRequestConfig(writer: Writer, value: AlterMirrorRequestConfig, _version: number): void {
  writer.compactString(value.name);
  writer.compactStringOrNull(value.value);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AlterMirrorRequestAgreedCut {
  topic: string;
  index: number;
  offset: number;
  endOffset: number;
  /** The plan had the kind cut, so the records below the offset must stay. */
  keepsLog: boolean;
  unknownTags?: UnknownTag[];
}

export function alterMirrorRequestAgreedCut(fields: Partial<AlterMirrorRequestAgreedCut> = {}): AlterMirrorRequestAgreedCut {
  return { topic: '', index: 0, offset: 0, endOffset: 0, keepsLog: false, ...fields };
}

export function readAlterMirrorRequestAgreedCut(reader: Reader, _version: number): AlterMirrorRequestAgreedCut {
  const topic: string = reader.compactString();
  const indexField: number = reader.int32();
  const offset: number = reader.int64();
  const endOffset: number = reader.int64();
  let keepsLog: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        keepsLog = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AlterMirrorRequestAgreedCut = { topic, index: indexField, offset, endOffset, keepsLog };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorRequestAgreedCut(writer: Writer, value: AlterMirrorRequestAgreedCut, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.index);
  writer.int64(value.offset);
  writer.int64(value.endOffset);
  {
    const has0 = value.keepsLog !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.keepsLog);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface AlterMirrorRequest {
  name: string;
  /** Create, alter, start, pause, resume, promote, stop or delete; for cuts: plan-failback, fence, fail-back, plan-recovery or recover. */
  action: string;
  /** For create and alter. */
  configs: AlterMirrorRequestConfig[];
  /** Names or regular expressions; empty: all topics of the mirror. */
  topics: string[];
  /** Store the settings although the source cluster does not answer. */
  skipsSourceCheck: boolean;
  validateOnly: boolean;
  /** For the actions of cuts; a request with the same id continues the search for the offsets of the cuts. */
  planId: number;
  /** A failback also takes a named topic that has only its name in common with its source. */
  replacesUnrelated: boolean;
  /** For fail-back: the plan that a person has agreed to had `listsRevokedAcls`. */
  deletesRevokedAcls: boolean;
  /** For stop: also abort committed transactions that are joined to an incomplete one. */
  abortsCommitted: boolean;
  /** For fail-back and recover: the offsets whose removal a person has agreed to. */
  agreedCuts: AlterMirrorRequestAgreedCut[];
  unknownTags?: UnknownTag[];
}

export function alterMirrorRequest(fields: Partial<AlterMirrorRequest> = {}): AlterMirrorRequest {
  return { name: '', action: '', configs: [], topics: [], skipsSourceCheck: false, validateOnly: false, planId: 0, replacesUnrelated: false, deletesRevokedAcls: false, abortsCommitted: false, agreedCuts: [], ...fields };
}

export function readAlterMirrorRequest(reader: Reader, version: number): AlterMirrorRequest {
  const name: string = reader.compactString();
  const action: string = reader.compactString();
  let configs: AlterMirrorRequestConfig[] = [];
  {
    const count = reader.compactArrayLength();
    configs = reader.list(count, readAlterMirrorRequestConfig, version);
  }
  let topics: string[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.compactStrings(count);
  }
  const skipsSourceCheck: boolean = reader.bool();
  const validateOnly: boolean = reader.bool();
  const planId: number = reader.int64();
  let agreedCuts: AlterMirrorRequestAgreedCut[] = [];
  {
    const count = reader.compactArrayLength();
    agreedCuts = reader.list(count, readAlterMirrorRequestAgreedCut, version);
  }
  let replacesUnrelated: boolean = false;
  let deletesRevokedAcls: boolean = false;
  let abortsCommitted: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        replacesUnrelated = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        deletesRevokedAcls = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        abortsCommitted = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AlterMirrorRequest = { name, action, configs, topics, skipsSourceCheck, validateOnly, planId, replacesUnrelated, deletesRevokedAcls, abortsCommitted, agreedCuts };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorRequest(writer: Writer, value: AlterMirrorRequest, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.action);
  {
    const items = value.configs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorRequestConfig, version);
  }
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.bool(value.skipsSourceCheck);
  writer.bool(value.validateOnly);
  writer.int64(value.planId);
  {
    const items = value.agreedCuts;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorRequestAgreedCut, version);
  }
  {
    const has0 = value.replacesUnrelated !== false;
    const has1 = value.deletesRevokedAcls !== false;
    const has2 = value.abortsCommitted !== false;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.replacesUnrelated);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.deletesRevokedAcls);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.bool(value.abortsCommitted);
      writer.endTag(2, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface AlterMirrorResponseBlocker {
  /** Empty if it concerns the whole mirror. */
  topic: string;
  cause: string;
  message: string;
  unknownTags?: UnknownTag[];
}

export function alterMirrorResponseBlocker(fields: Partial<AlterMirrorResponseBlocker> = {}): AlterMirrorResponseBlocker {
  return { topic: '', cause: '', message: '', ...fields };
}

export function readAlterMirrorResponseBlocker(reader: Reader, _version: number): AlterMirrorResponseBlocker {
  const topic: string = reader.compactString();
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
  const value: AlterMirrorResponseBlocker = { topic, cause, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorResponseBlocker(writer: Writer, value: AlterMirrorResponseBlocker, _version: number): void {
  writer.compactString(value.topic);
  writer.compactString(value.cause);
  writer.compactString(value.message);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AlterMirrorResponseWarning {
  topic: string;
  cause: string;
  message: string;
  unknownTags?: UnknownTag[];
}

export function alterMirrorResponseWarning(fields: Partial<AlterMirrorResponseWarning> = {}): AlterMirrorResponseWarning {
  return { topic: '', cause: '', message: '', ...fields };
}

export function readAlterMirrorResponseWarning(reader: Reader, _version: number): AlterMirrorResponseWarning {
  const topic: string = reader.compactString();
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
  const value: AlterMirrorResponseWarning = { topic, cause, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorResponseWarning(writer: Writer, value: AlterMirrorResponseWarning, _version: number): void {
  writer.compactString(value.topic);
  writer.compactString(value.cause);
  writer.compactString(value.message);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AlterMirrorResponseTornTransaction {
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[];
}

export function alterMirrorResponseTornTransaction(fields: Partial<AlterMirrorResponseTornTransaction> = {}): AlterMirrorResponseTornTransaction {
  return { producerId: 0, firstOffset: 0, ...fields };
}

export function readAlterMirrorResponseTornTransaction(reader: Reader, _version: number): AlterMirrorResponseTornTransaction {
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
  const value: AlterMirrorResponseTornTransaction = { producerId, firstOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorResponseTornTransaction(writer: Writer, value: AlterMirrorResponseTornTransaction, _version: number): void {
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface AlterMirrorResponseCut {
  topic: string;
  index: number;
  /** Cut, copy-again or replace. */
  kind: string;
  /** The records from here on are removed. */
  offset: number;
  startOffset: number;
  endOffset: number;
  sourceStartOffset: number;
  /** They begin below the cut, and the source cluster has aborted them after it. */
  tornTransactions: AlterMirrorResponseTornTransaction[];
  /** Of the first record below sourceStartOffset that retention would keep; -1: none. */
  retainedOffset: number;
  unknownTags?: UnknownTag[];
}

export function alterMirrorResponseCut(fields: Partial<AlterMirrorResponseCut> = {}): AlterMirrorResponseCut {
  return { topic: '', index: 0, kind: '', offset: 0, startOffset: 0, endOffset: 0, sourceStartOffset: 0, tornTransactions: [], retainedOffset: -1, ...fields };
}

export function readAlterMirrorResponseCut(reader: Reader, version: number): AlterMirrorResponseCut {
  const topic: string = reader.compactString();
  const indexField: number = reader.int32();
  const kind: string = reader.compactString();
  const offset: number = reader.int64();
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const sourceStartOffset: number = reader.int64();
  let tornTransactions: AlterMirrorResponseTornTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    tornTransactions = reader.list(count, readAlterMirrorResponseTornTransaction, version);
  }
  let retainedOffset: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        retainedOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AlterMirrorResponseCut = { topic, index: indexField, kind, offset, startOffset, endOffset, sourceStartOffset, tornTransactions, retainedOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorResponseCut(writer: Writer, value: AlterMirrorResponseCut, version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.index);
  writer.compactString(value.kind);
  writer.int64(value.offset);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.int64(value.sourceStartOffset);
  {
    const items = value.tornTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorResponseTornTransaction, version);
  }
  {
    const has0 = value.retainedOffset !== -1;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.retainedOffset);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface AlterMirrorResponse {
  errorCode: number;
  errorMessage: string | null;
  /** The topics that the action has selected. */
  topics: string[];
  /** What keeps the topics from a promotion, or why the check of the source cluster has failed. */
  blockers: AlterMirrorResponseBlocker[];
  /** What a person should know before a promotion or a failover. */
  warnings: AlterMirrorResponseWarning[];
  /** Some leader still searches for its cut, so nothing was decided; send the request again. */
  isPending: boolean;
  /** In the plan of a failback: sentences about the ACLs and users that the source cluster lacks. */
  notes: string[];
  /** The comparison behind `notes` has found all ACLs that the source cluster has revoked. */
  listsRevokedAcls: boolean;
  cuts: AlterMirrorResponseCut[];
  unknownTags?: UnknownTag[];
}

export function alterMirrorResponse(fields: Partial<AlterMirrorResponse> = {}): AlterMirrorResponse {
  return { errorCode: 0, errorMessage: null, topics: [], blockers: [], warnings: [], isPending: false, notes: [], listsRevokedAcls: false, cuts: [], ...fields };
}

export function readAlterMirrorResponse(reader: Reader, version: number): AlterMirrorResponse {
  const errorCode: number = reader.int16();
  const errorMessage: string | null = reader.compactStringOrNull();
  let topics: string[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.compactStrings(count);
  }
  let blockers: AlterMirrorResponseBlocker[] = [];
  {
    const count = reader.compactArrayLength();
    blockers = reader.list(count, readAlterMirrorResponseBlocker, version);
  }
  let warnings: AlterMirrorResponseWarning[] = [];
  {
    const count = reader.compactArrayLength();
    warnings = reader.list(count, readAlterMirrorResponseWarning, version);
  }
  const isPending: boolean = reader.bool();
  let cuts: AlterMirrorResponseCut[] = [];
  {
    const count = reader.compactArrayLength();
    cuts = reader.list(count, readAlterMirrorResponseCut, version);
  }
  let notes: string[] = [];
  let listsRevokedAcls: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 20) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: string[] = [];
        for (let index = 0; index < count; index++) items.push(reader.compactString());
        notes = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 21) {
        const outer = reader.beginTag(size);
        listsRevokedAcls = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: AlterMirrorResponse = { errorCode, errorMessage, topics, blockers, warnings, isPending, notes, listsRevokedAcls, cuts };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeAlterMirrorResponse(writer: Writer, value: AlterMirrorResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.compactStringOrNull(value.errorMessage);
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    const items = value.blockers;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorResponseBlocker, version);
  }
  {
    const items = value.warnings;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorResponseWarning, version);
  }
  writer.bool(value.isPending);
  {
    const items = value.cuts;
    writer.compactArrayLength(items.length);
    writer.list(items, writeAlterMirrorResponseCut, version);
  }
  {
    const has20 = (value.notes.length > 0);
    const has21 = value.listsRevokedAcls !== false;
    writer.uvarint((has20 ? 1 : 0) + (has21 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has20) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 20);
      const tagged = writer.beginTag();
      {
        const items = value.notes;
        tagged.compactArrayLength(items.length);
        for (const item of items) tagged.compactString(item);
      }
      writer.endTag(20, tagged);
    }
    if (has21) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 21);
      const tagged = writer.beginTag();
      tagged.bool(value.listsRevokedAcls);
      writer.endTag(21, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const alterMirrorApi: Api<AlterMirrorRequest, AlterMirrorResponse> = {
  key: 1090,
  name: 'AlterMirror',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readAlterMirrorRequest,
  writeRequest: writeAlterMirrorRequest,
  readResponse: readAlterMirrorResponse,
  writeResponse: writeAlterMirrorResponse,
};
