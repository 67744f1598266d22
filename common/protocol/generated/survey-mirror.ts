// Generated from common/protocol/schema/own/survey-mirror.schema. Do not edit: change the schema, then `make generate`.
// The active controller asks a broker how far its work for one mirror is. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface SurveyMirrorRequest {
  name: string;
  /** The topics that hold their writes in this attempt are copied to the end, so copy the final offsets of groups. */
  finalOffsetsAttempt: number;
  /** Names one search for cuts. */
  cutPlanId: number;
  /** The answer has only the cuts of these topics. */
  cutTopics: string[];
  /** The controller stores the folds and barriers of the source; release 0.2.0 does not. */
  storesLayouts: boolean;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorRequest(fields: Partial<SurveyMirrorRequest> = {}): SurveyMirrorRequest {
  return { name: '', finalOffsetsAttempt: -1, cutPlanId: 0, cutTopics: [], storesLayouts: false, ...fields };
}

export function readSurveyMirrorRequest(reader: Reader, _version: number): SurveyMirrorRequest {
  const name: string = reader.compactString();
  const finalOffsetsAttempt: number = reader.int64();
  const cutPlanId: number = reader.int64();
  let cutTopics: string[] = [];
  {
    const count = reader.compactArrayLength();
    cutTopics = reader.compactStrings(count);
  }
  let storesLayouts: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 20) {
        const outer = reader.beginTag(size);
        storesLayouts = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorRequest = { name, finalOffsetsAttempt, cutPlanId, cutTopics, storesLayouts };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorRequest(writer: Writer, value: SurveyMirrorRequest, _version: number): void {
  writer.compactString(value.name);
  writer.int64(value.finalOffsetsAttempt);
  writer.int64(value.cutPlanId);
  {
    const items = value.cutTopics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    const has20 = value.storesLayouts !== false;
    writer.uvarint((has20 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has20) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 20);
      const tagged = writer.beginTag();
      tagged.bool(value.storesLayouts);
      writer.endTag(20, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SurveyMirrorResponseProblem {
  cause: string;
  message: string;
  /** Empty if it concerns the whole mirror. */
  topic: string;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseProblem(fields: Partial<SurveyMirrorResponseProblem> = {}): SurveyMirrorResponseProblem {
  return { cause: '', message: '', topic: '', ...fields };
}

export function readSurveyMirrorResponseProblem(reader: Reader, _version: number): SurveyMirrorResponseProblem {
  const cause: string = reader.compactString();
  const message: string = reader.compactString();
  const topic: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorResponseProblem = { cause, message, topic };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseProblem(writer: Writer, value: SurveyMirrorResponseProblem, _version: number): void {
  writer.compactString(value.cause);
  writer.compactString(value.message);
  writer.compactString(value.topic);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyMirrorResponseAbortedTransaction {
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseAbortedTransaction(fields: Partial<SurveyMirrorResponseAbortedTransaction> = {}): SurveyMirrorResponseAbortedTransaction {
  return { producerId: 0, firstOffset: 0, ...fields };
}

export function readSurveyMirrorResponseAbortedTransaction(reader: Reader, _version: number): SurveyMirrorResponseAbortedTransaction {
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
  const value: SurveyMirrorResponseAbortedTransaction = { producerId, firstOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseAbortedTransaction(writer: Writer, value: SurveyMirrorResponseAbortedTransaction, _version: number): void {
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyMirrorResponseSourceEpoch {
  epoch: number;
  startOffset: number;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseSourceEpoch(fields: Partial<SurveyMirrorResponseSourceEpoch> = {}): SurveyMirrorResponseSourceEpoch {
  return { epoch: 0, startOffset: 0, ...fields };
}

export function readSurveyMirrorResponseSourceEpoch(reader: Reader, _version: number): SurveyMirrorResponseSourceEpoch {
  const epoch: number = reader.int32();
  const startOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorResponseSourceEpoch = { epoch, startOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseSourceEpoch(writer: Writer, value: SurveyMirrorResponseSourceEpoch, _version: number): void {
  writer.int32(value.epoch);
  writer.int64(value.startOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyMirrorResponseUnmarkedTransaction {
  producerId: number;
  firstOffset: number;
  isCommitted: boolean;
  isJoined: boolean;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseUnmarkedTransaction(fields: Partial<SurveyMirrorResponseUnmarkedTransaction> = {}): SurveyMirrorResponseUnmarkedTransaction {
  return { producerId: 0, firstOffset: 0, isCommitted: false, isJoined: false, ...fields };
}

export function readSurveyMirrorResponseUnmarkedTransaction(reader: Reader, _version: number): SurveyMirrorResponseUnmarkedTransaction {
  const producerId: number = reader.int64();
  const firstOffset: number = reader.int64();
  const isCommitted: boolean = reader.bool();
  let isJoined: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        isJoined = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorResponseUnmarkedTransaction = { producerId, firstOffset, isCommitted, isJoined };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseUnmarkedTransaction(writer: Writer, value: SurveyMirrorResponseUnmarkedTransaction, _version: number): void {
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  writer.bool(value.isCommitted);
  {
    const has0 = value.isJoined !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.isJoined);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SurveyMirrorResponseHistory {
  checkedLeaderEpoch: number;
  sourceEpochs: SurveyMirrorResponseSourceEpoch[];
  unmarkedTransactions: SurveyMirrorResponseUnmarkedTransaction[];
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseHistory(fields: Partial<SurveyMirrorResponseHistory> = {}): SurveyMirrorResponseHistory {
  return { checkedLeaderEpoch: -1, sourceEpochs: [], unmarkedTransactions: [], ...fields };
}

export function readSurveyMirrorResponseHistory(reader: Reader, version: number): SurveyMirrorResponseHistory {
  const checkedLeaderEpoch: number = reader.int32();
  let sourceEpochs: SurveyMirrorResponseSourceEpoch[] = [];
  {
    const count = reader.compactArrayLength();
    sourceEpochs = reader.list(count, readSurveyMirrorResponseSourceEpoch, version);
  }
  let unmarkedTransactions: SurveyMirrorResponseUnmarkedTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    unmarkedTransactions = reader.list(count, readSurveyMirrorResponseUnmarkedTransaction, version);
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
  const value: SurveyMirrorResponseHistory = { checkedLeaderEpoch, sourceEpochs, unmarkedTransactions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseHistory(writer: Writer, value: SurveyMirrorResponseHistory, version: number): void {
  writer.int32(value.checkedLeaderEpoch);
  {
    const items = value.sourceEpochs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseSourceEpoch, version);
  }
  {
    const items = value.unmarkedTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseUnmarkedTransaction, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyMirrorResponsePartition {
  topicId: Uuid;
  index: number;
  leaderEpoch: number;
  /** Of the topic, as the receiver knows it. */
  attempt: number;
  /** The local high watermark. */
  endOffset: number;
  /** -1: the source cluster has not answered. */
  sourceEndOffset: number;
  lagMs: number;
  /** In total, including those in the metadata. */
  lostOffsets: number;
  openTransactions: number;
  /** No record that was not forwarded is younger than this; -1: unknown. */
  quietMs: number;
  /** Of a problem; empty without one. */
  cause: string;
  message: string;
  /** Writes are held, and everything up to the source's end is committed here. */
  isAtFinalEnd: boolean;
  /** Of the committed reset marker. */
  resetOffset: number;
  abortedTransactions: SurveyMirrorResponseAbortedTransaction[];
  /** One entry while the metadata has other values for these fields of TopicMirrorRecord; else none. */
  history: SurveyMirrorResponseHistory[];
  /** LostOffsets has counted the offsets below it. */
  lostEndOffset: number;
  /** Below endOffset: the source cluster has them, and this log has not. */
  missingOffsets: number;
  /** The copy waits until the metadata has a fold or a barrier of the source. */
  awaitsLayout: boolean;
  /** The source partition has proven that it has the copied records. */
  isChecked: boolean;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponsePartition(fields: Partial<SurveyMirrorResponsePartition> = {}): SurveyMirrorResponsePartition {
  return { topicId: zeroUuid, index: 0, leaderEpoch: 0, attempt: 0, endOffset: 0, sourceEndOffset: -1, lagMs: -1, lostOffsets: 0, openTransactions: 0, quietMs: -1, cause: '', message: '', isAtFinalEnd: false, resetOffset: -1, abortedTransactions: [], history: [], lostEndOffset: 0, missingOffsets: 0, awaitsLayout: false, isChecked: false, ...fields };
}

export function readSurveyMirrorResponsePartition(reader: Reader, version: number): SurveyMirrorResponsePartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const attempt: number = reader.int64();
  const endOffset: number = reader.int64();
  const sourceEndOffset: number = reader.int64();
  const lagMs: number = reader.int64();
  const lostOffsets: number = reader.int64();
  const openTransactions: number = reader.int32();
  const quietMs: number = reader.int64();
  const cause: string = reader.compactString();
  const message: string = reader.compactString();
  const isAtFinalEnd: boolean = reader.bool();
  const resetOffset: number = reader.int64();
  let abortedTransactions: SurveyMirrorResponseAbortedTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    abortedTransactions = reader.list(count, readSurveyMirrorResponseAbortedTransaction, version);
  }
  let history: SurveyMirrorResponseHistory[] = [];
  let lostEndOffset: number = 0;
  let missingOffsets: number = 0;
  let awaitsLayout: boolean = false;
  let isChecked: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: SurveyMirrorResponseHistory[] = [];
        for (let index = 0; index < count; index++) items.push(readSurveyMirrorResponseHistory(reader, version));
        history = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        lostEndOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        missingOffsets = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 20) {
        const outer = reader.beginTag(size);
        awaitsLayout = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 21) {
        const outer = reader.beginTag(size);
        isChecked = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorResponsePartition = { topicId, index: indexField, leaderEpoch, attempt, endOffset, sourceEndOffset, lagMs, lostOffsets, openTransactions, quietMs, cause, message, isAtFinalEnd, resetOffset, abortedTransactions, history, lostEndOffset, missingOffsets, awaitsLayout, isChecked };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponsePartition(writer: Writer, value: SurveyMirrorResponsePartition, version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.int32(value.leaderEpoch);
  writer.int64(value.attempt);
  writer.int64(value.endOffset);
  writer.int64(value.sourceEndOffset);
  writer.int64(value.lagMs);
  writer.int64(value.lostOffsets);
  writer.int32(value.openTransactions);
  writer.int64(value.quietMs);
  writer.compactString(value.cause);
  writer.compactString(value.message);
  writer.bool(value.isAtFinalEnd);
  writer.int64(value.resetOffset);
  {
    const items = value.abortedTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseAbortedTransaction, version);
  }
  {
    const has0 = (value.history.length > 0);
    const has1 = value.lostEndOffset !== 0;
    const has2 = value.missingOffsets !== 0;
    const has20 = value.awaitsLayout !== false;
    const has21 = value.isChecked !== false;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has20 ? 1 : 0) + (has21 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      {
        const items = value.history;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeSurveyMirrorResponseHistory, version);
      }
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.int64(value.lostEndOffset);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.missingOffsets);
      writer.endTag(2, tagged);
    }
    if (has20) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 20);
      const tagged = writer.beginTag();
      tagged.bool(value.awaitsLayout);
      writer.endTag(20, tagged);
    }
    if (has21) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 21);
      const tagged = writer.beginTag();
      tagged.bool(value.isChecked);
      writer.endTag(21, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SurveyMirrorResponseGroup {
  groupId: string;
  state: string;
  sourceMembers: number;
  topics: string[];
  /** Explains the state; empty if it needs no explanation. */
  message: string;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseGroup(fields: Partial<SurveyMirrorResponseGroup> = {}): SurveyMirrorResponseGroup {
  return { groupId: '', state: '', sourceMembers: -1, topics: [], message: '', ...fields };
}

export function readSurveyMirrorResponseGroup(reader: Reader, _version: number): SurveyMirrorResponseGroup {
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
  const value: SurveyMirrorResponseGroup = { groupId, state, sourceMembers, topics, message };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseGroup(writer: Writer, value: SurveyMirrorResponseGroup, _version: number): void {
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

export interface SurveyMirrorResponseTornTransaction {
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseTornTransaction(fields: Partial<SurveyMirrorResponseTornTransaction> = {}): SurveyMirrorResponseTornTransaction {
  return { producerId: 0, firstOffset: 0, ...fields };
}

export function readSurveyMirrorResponseTornTransaction(reader: Reader, _version: number): SurveyMirrorResponseTornTransaction {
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
  const value: SurveyMirrorResponseTornTransaction = { producerId, firstOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseTornTransaction(writer: Writer, value: SurveyMirrorResponseTornTransaction, _version: number): void {
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SurveyMirrorResponseCut {
  topicId: Uuid;
  index: number;
  leaderEpoch: number;
  /** The failure of the partition in the leader's metadata, on which the search depends. */
  failure: string;
  /** Of a failed search, which makes the following fields meaningless; empty otherwise. */
  cause: string;
  message: string;
  sourceTopicId: Uuid;
  /** By index; only in the report of partition 0. */
  sourceLeaderEpochs: number[];
  /** Both logs have the same record at some offset. */
  hasCommonRecord: boolean;
  /** A mirror of the source cluster has copied this topic, and has ended that copy. */
  isCopiedAtSource: boolean;
  /** Below it, the two logs agree. */
  offset: number;
  /** Compaction or tiering keeps the log from ending at that offset. */
  copiesAgain: boolean;
  startOffset: number;
  endOffset: number;
  sourceStartOffset: number;
  tornTransactions: SurveyMirrorResponseTornTransaction[];
  /** The log is copied again, because it lacks older records of the source, or might keep a transaction open. */
  cutsAtFirstOffset: boolean;
  /** Of the first record below sourceStartOffset that retention would keep; -1: none. */
  retainedOffset: number;
  /** Of the first aborted transaction that a cut in the bucket splits, or else the cut; -1: the cut is on the disk. */
  returnOffset: number;
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponseCut(fields: Partial<SurveyMirrorResponseCut> = {}): SurveyMirrorResponseCut {
  return { topicId: zeroUuid, index: 0, leaderEpoch: 0, failure: '', cause: '', message: '', sourceTopicId: zeroUuid, sourceLeaderEpochs: [], hasCommonRecord: false, isCopiedAtSource: false, offset: 0, copiesAgain: false, startOffset: 0, endOffset: 0, sourceStartOffset: 0, tornTransactions: [], cutsAtFirstOffset: false, retainedOffset: -1, returnOffset: -1, ...fields };
}

export function readSurveyMirrorResponseCut(reader: Reader, version: number): SurveyMirrorResponseCut {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const failure: string = reader.compactString();
  const cause: string = reader.compactString();
  const message: string = reader.compactString();
  const sourceTopicId: Uuid = reader.uuid();
  let sourceLeaderEpochs: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    sourceLeaderEpochs = items;
  }
  const hasCommonRecord: boolean = reader.bool();
  const isCopiedAtSource: boolean = reader.bool();
  const offset: number = reader.int64();
  const copiesAgain: boolean = reader.bool();
  const startOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const sourceStartOffset: number = reader.int64();
  let tornTransactions: SurveyMirrorResponseTornTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    tornTransactions = reader.list(count, readSurveyMirrorResponseTornTransaction, version);
  }
  let cutsAtFirstOffset: boolean = false;
  let retainedOffset: number = -1;
  let returnOffset: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        cutsAtFirstOffset = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        retainedOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        returnOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SurveyMirrorResponseCut = { topicId, index: indexField, leaderEpoch, failure, cause, message, sourceTopicId, sourceLeaderEpochs, hasCommonRecord, isCopiedAtSource, offset, copiesAgain, startOffset, endOffset, sourceStartOffset, tornTransactions, cutsAtFirstOffset, retainedOffset, returnOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponseCut(writer: Writer, value: SurveyMirrorResponseCut, version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.int32(value.leaderEpoch);
  writer.compactString(value.failure);
  writer.compactString(value.cause);
  writer.compactString(value.message);
  writer.uuid(value.sourceTopicId);
  {
    const items = value.sourceLeaderEpochs;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  writer.bool(value.hasCommonRecord);
  writer.bool(value.isCopiedAtSource);
  writer.int64(value.offset);
  writer.bool(value.copiesAgain);
  writer.int64(value.startOffset);
  writer.int64(value.endOffset);
  writer.int64(value.sourceStartOffset);
  {
    const items = value.tornTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseTornTransaction, version);
  }
  {
    const has0 = value.cutsAtFirstOffset !== false;
    const has1 = value.retainedOffset !== -1;
    const has2 = value.returnOffset !== -1;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.cutsAtFirstOffset);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.int64(value.retainedOffset);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.returnOffset);
      writer.endTag(2, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SurveyMirrorResponse {
  errorCode: number;
  /** The active controller has copied all topics and partitions that the source cluster had when the metadata had this offset. */
  syncedOffset: number;
  /** The id of _schemas, if the receiver leads it and it has never had a record. */
  emptySchemasTopicId: Uuid;
  /** Acknowledged since the receiver started. */
  forwardedRecords: number;
  /** Batches that were not forwarded, or not acknowledged. */
  forwardErrors: number;
  /** Those that belong to no partition that the receiver leads. */
  problems: SurveyMirrorResponseProblem[];
  /** Only those that the receiver leads. */
  partitions: SurveyMirrorResponsePartition[];
  /** Only those that the receiver coordinates. */
  groups: SurveyMirrorResponseGroup[];
  /** The partitions of the offsets topic whose groups have committed their final offsets. */
  finalOffsetsPartitions: number[];
  /** Of the partitions that the receiver leads, as far as their search has ended. */
  cuts: SurveyMirrorResponseCut[];
  unknownTags?: UnknownTag[];
}

export function surveyMirrorResponse(fields: Partial<SurveyMirrorResponse> = {}): SurveyMirrorResponse {
  return { errorCode: 0, syncedOffset: -1, emptySchemasTopicId: zeroUuid, forwardedRecords: 0, forwardErrors: 0, problems: [], partitions: [], groups: [], finalOffsetsPartitions: [], cuts: [], ...fields };
}

export function readSurveyMirrorResponse(reader: Reader, version: number): SurveyMirrorResponse {
  const errorCode: number = reader.int16();
  const syncedOffset: number = reader.int64();
  const emptySchemasTopicId: Uuid = reader.uuid();
  const forwardedRecords: number = reader.int64();
  const forwardErrors: number = reader.int64();
  let problems: SurveyMirrorResponseProblem[] = [];
  {
    const count = reader.compactArrayLength();
    problems = reader.list(count, readSurveyMirrorResponseProblem, version);
  }
  let partitions: SurveyMirrorResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSurveyMirrorResponsePartition, version);
  }
  let groups: SurveyMirrorResponseGroup[] = [];
  {
    const count = reader.compactArrayLength();
    groups = reader.list(count, readSurveyMirrorResponseGroup, version);
  }
  let finalOffsetsPartitions: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int32());
    finalOffsetsPartitions = items;
  }
  let cuts: SurveyMirrorResponseCut[] = [];
  {
    const count = reader.compactArrayLength();
    cuts = reader.list(count, readSurveyMirrorResponseCut, version);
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
  const value: SurveyMirrorResponse = { errorCode, syncedOffset, emptySchemasTopicId, forwardedRecords, forwardErrors, problems, partitions, groups, finalOffsetsPartitions, cuts };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSurveyMirrorResponse(writer: Writer, value: SurveyMirrorResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.syncedOffset);
  writer.uuid(value.emptySchemasTopicId);
  writer.int64(value.forwardedRecords);
  writer.int64(value.forwardErrors);
  {
    const items = value.problems;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseProblem, version);
  }
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponsePartition, version);
  }
  {
    const items = value.groups;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseGroup, version);
  }
  {
    const items = value.finalOffsetsPartitions;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int32(item);
  }
  {
    const items = value.cuts;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSurveyMirrorResponseCut, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const surveyMirrorApi: Api<SurveyMirrorRequest, SurveyMirrorResponse> = {
  key: 1092,
  name: 'SurveyMirror',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readSurveyMirrorRequest,
  writeRequest: writeSurveyMirrorRequest,
  readResponse: readSurveyMirrorResponse,
  writeResponse: writeSurveyMirrorResponse,
};
