// Generated from common/protocol/schema/own-record/topic-mirror-record.schema. Do not edit: change the schema, then `make generate`.
// The state of a mirrored topic, in a tagged field of the TopicRecord. Kafka does not have this record.

import type { Uuid } from '../../../base/brand.ts';
import { zeroUuid } from '../../../base/uuid.ts';
import type { RecordSchema } from '../../schema.ts';
import type { Reader, UnknownTag } from '../../reader.ts';
import type { Writer } from '../../writer.ts';

export interface TopicMirrorRecordLayout {
  /** See copy-fetch.ts. */
  foldStamp: number;
  foldRevision: number;
  /** Of the source's partition 0, when that fold was read. */
  leaderEpoch: number;
  /** The start of the source's last barrier that has begun one here. */
  barrierMs: number;
  /** A fold has emptied the source's partitions from this one on; -1: none. */
  endedFrom: number;
  /** Of the partitions that folds have emptied or removed. */
  lostOffsets: number;
  /** The source has lost a fold or the records before it, so a recovery replaces the topic. */
  isLost: boolean;
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordLayout(fields: Partial<TopicMirrorRecordLayout> = {}): TopicMirrorRecordLayout {
  return { foldStamp: 0, foldRevision: 0, leaderEpoch: 0, barrierMs: 0, endedFrom: -1, lostOffsets: 0, isLost: false, ...fields };
}

export function readTopicMirrorRecordLayout(reader: Reader, _version: number): TopicMirrorRecordLayout {
  const foldStamp: number = reader.int64();
  const foldRevision: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  const barrierMs: number = reader.int64();
  const endedFrom: number = reader.int32();
  const lostOffsets: number = reader.int64();
  const isLost: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicMirrorRecordLayout = { foldStamp, foldRevision, leaderEpoch, barrierMs, endedFrom, lostOffsets, isLost };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordLayout(writer: Writer, value: TopicMirrorRecordLayout, _version: number): void {
  writer.int64(value.foldStamp);
  writer.int64(value.foldRevision);
  writer.int32(value.leaderEpoch);
  writer.int64(value.barrierMs);
  writer.int32(value.endedFrom);
  writer.int64(value.lostOffsets);
  writer.bool(value.isLost);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

function isDefaultTopicMirrorRecordLayout(value: TopicMirrorRecordLayout): boolean {
  return !(value.foldStamp !== 0) && !(value.foldRevision !== 0) && !(value.leaderEpoch !== 0) && !(value.barrierMs !== 0) && !(value.endedFrom !== -1) && !(value.lostOffsets !== 0) && !(value.isLost !== false);
}

export interface TopicMirrorRecordCut {
  /** A replica removes its records from here on, unless its log has reached leaderEpoch. */
  offset: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordCut(fields: Partial<TopicMirrorRecordCut> = {}): TopicMirrorRecordCut {
  return { offset: 0, leaderEpoch: 0, ...fields };
}

export function readTopicMirrorRecordCut(reader: Reader, _version: number): TopicMirrorRecordCut {
  const offset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicMirrorRecordCut = { offset, leaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordCut(writer: Writer, value: TopicMirrorRecordCut, _version: number): void {
  writer.int64(value.offset);
  writer.int32(value.leaderEpoch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface TopicMirrorRecordAbortedTransaction {
  producerId: number;
  firstOffset: number;
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordAbortedTransaction(fields: Partial<TopicMirrorRecordAbortedTransaction> = {}): TopicMirrorRecordAbortedTransaction {
  return { producerId: 0, firstOffset: 0, ...fields };
}

export function readTopicMirrorRecordAbortedTransaction(reader: Reader, _version: number): TopicMirrorRecordAbortedTransaction {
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
  const value: TopicMirrorRecordAbortedTransaction = { producerId, firstOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordAbortedTransaction(writer: Writer, value: TopicMirrorRecordAbortedTransaction, _version: number): void {
  writer.int64(value.producerId);
  writer.int64(value.firstOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface TopicMirrorRecordSourceEpoch {
  epoch: number;
  /** The first offset that is known to have it. */
  startOffset: number;
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordSourceEpoch(fields: Partial<TopicMirrorRecordSourceEpoch> = {}): TopicMirrorRecordSourceEpoch {
  return { epoch: 0, startOffset: 0, ...fields };
}

export function readTopicMirrorRecordSourceEpoch(reader: Reader, _version: number): TopicMirrorRecordSourceEpoch {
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
  const value: TopicMirrorRecordSourceEpoch = { epoch, startOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordSourceEpoch(writer: Writer, value: TopicMirrorRecordSourceEpoch, _version: number): void {
  writer.int32(value.epoch);
  writer.int64(value.startOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface TopicMirrorRecordUnmarkedTransaction {
  producerId: number;
  firstOffset: number;
  isCommitted: boolean;
  /** It is committed, but the log may have joined a part of the next transaction to it; isCommitted is then false. */
  isJoined: boolean;
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordUnmarkedTransaction(fields: Partial<TopicMirrorRecordUnmarkedTransaction> = {}): TopicMirrorRecordUnmarkedTransaction {
  return { producerId: 0, firstOffset: 0, isCommitted: false, isJoined: false, ...fields };
}

export function readTopicMirrorRecordUnmarkedTransaction(reader: Reader, _version: number): TopicMirrorRecordUnmarkedTransaction {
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
  const value: TopicMirrorRecordUnmarkedTransaction = { producerId, firstOffset, isCommitted, isJoined };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordUnmarkedTransaction(writer: Writer, value: TopicMirrorRecordUnmarkedTransaction, _version: number): void {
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

export interface TopicMirrorRecordPartition {
  /** Lower epochs are those of the source cluster. */
  firstLeaderEpoch: number;
  /** Of the committed reset marker; -1: clients cannot write yet. */
  resetOffset: number;
  /** Offsets that the source cluster deleted before they were copied. */
  lostOffsets: number;
  /** The cause that ended the copy until a person recovers it; empty without one. */
  failure: string;
  failureMessage: string;
  /** In a failback: the last epoch before the mirror took the topic. */
  formerLeaderEpoch: number;
  /** The last 16, with ascending offsets and epochs. */
  cuts: TopicMirrorRecordCut[];
  /** The transactions that were open at the reset marker. */
  abortedTransactionCount: number;
  /** The first 100 of them. */
  abortedTransactions: TopicMirrorRecordAbortedTransaction[];
  /** The epoch of the source's leader whose log was last found to have the copy, in a check or a cut. */
  checkedLeaderEpoch: number;
  /** The last 4 epochs that the copied batches have in the source cluster, ascending. */
  sourceEpochs: TopicMirrorRecordSourceEpoch[];
  /** LostOffsets has counted the offsets below it. */
  lostEndOffset: number;
  /** Open in the copy, because the source cluster has ended them and lost their markers. */
  unmarkedTransactions: TopicMirrorRecordUnmarkedTransaction[];
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecordPartition(fields: Partial<TopicMirrorRecordPartition> = {}): TopicMirrorRecordPartition {
  return { firstLeaderEpoch: 0, resetOffset: -1, lostOffsets: 0, failure: '', failureMessage: '', formerLeaderEpoch: -1, cuts: [], abortedTransactionCount: 0, abortedTransactions: [], checkedLeaderEpoch: -1, sourceEpochs: [], lostEndOffset: 0, unmarkedTransactions: [], ...fields };
}

export function readTopicMirrorRecordPartition(reader: Reader, version: number): TopicMirrorRecordPartition {
  const firstLeaderEpoch: number = reader.int32();
  const resetOffset: number = reader.int64();
  const lostOffsets: number = reader.int64();
  const failure: string = reader.compactString();
  const failureMessage: string = reader.compactString();
  const formerLeaderEpoch: number = reader.int32();
  let cuts: TopicMirrorRecordCut[] = [];
  {
    const count = reader.compactArrayLength();
    cuts = reader.list(count, readTopicMirrorRecordCut, version);
  }
  const abortedTransactionCount: number = reader.int32();
  let abortedTransactions: TopicMirrorRecordAbortedTransaction[] = [];
  {
    const count = reader.compactArrayLength();
    abortedTransactions = reader.list(count, readTopicMirrorRecordAbortedTransaction, version);
  }
  let checkedLeaderEpoch: number = -1;
  let sourceEpochs: TopicMirrorRecordSourceEpoch[] = [];
  let lostEndOffset: number = 0;
  let unmarkedTransactions: TopicMirrorRecordUnmarkedTransaction[] = [];
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        checkedLeaderEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: TopicMirrorRecordSourceEpoch[] = [];
        for (let index = 0; index < count; index++) items.push(readTopicMirrorRecordSourceEpoch(reader, version));
        sourceEpochs = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        lostEndOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: TopicMirrorRecordUnmarkedTransaction[] = [];
        for (let index = 0; index < count; index++) items.push(readTopicMirrorRecordUnmarkedTransaction(reader, version));
        unmarkedTransactions = items;
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicMirrorRecordPartition = { firstLeaderEpoch, resetOffset, lostOffsets, failure, failureMessage, formerLeaderEpoch, cuts, abortedTransactionCount, abortedTransactions, checkedLeaderEpoch, sourceEpochs, lostEndOffset, unmarkedTransactions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecordPartition(writer: Writer, value: TopicMirrorRecordPartition, version: number): void {
  writer.int32(value.firstLeaderEpoch);
  writer.int64(value.resetOffset);
  writer.int64(value.lostOffsets);
  writer.compactString(value.failure);
  writer.compactString(value.failureMessage);
  writer.int32(value.formerLeaderEpoch);
  {
    const items = value.cuts;
    writer.compactArrayLength(items.length);
    writer.list(items, writeTopicMirrorRecordCut, version);
  }
  writer.int32(value.abortedTransactionCount);
  {
    const items = value.abortedTransactions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeTopicMirrorRecordAbortedTransaction, version);
  }
  {
    const has0 = value.checkedLeaderEpoch !== -1;
    const has1 = (value.sourceEpochs.length > 0);
    const has2 = value.lostEndOffset !== 0;
    const has3 = (value.unmarkedTransactions.length > 0);
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int32(value.checkedLeaderEpoch);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      {
        const items = value.sourceEpochs;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeTopicMirrorRecordSourceEpoch, version);
      }
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.lostEndOffset);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      {
        const items = value.unmarkedTransactions;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeTopicMirrorRecordUnmarkedTransaction, version);
      }
      writer.endTag(3, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface TopicMirrorRecord {
  /** The name of the mirror. */
  mirror: string;
  phase: string;
  /** The offset in the metadata log of the decision that began this phase; topics that are promoted together share it. */
  attempt: number;
  /** Wall-clock time of that decision. */
  changedAtMs: number;
  /** Zero if the source cluster has no topic ids. */
  sourceTopicId: Uuid;
  /** Wall-clock time before the first record was copied; it bounds how long a compacted partition has lagged. */
  copyBeganAtMs: number;
  /** Why the last promotion was abandoned; empty otherwise. */
  promotionProblem: string;
  /** In a failback: when the mirror took the topic; copied offsets replace older commits. */
  startedAtMs: number;
  /** The mirror has created the topic, so a log that ends below firstLeaderEpoch is that of a purged topic. */
  beganEmpty: boolean;
  /** The folds and order barriers of the source, as far as this topic has followed them. */
  layout: TopicMirrorRecordLayout;
  /** A TopicFold record: the fold of the source that has not ended here. */
  followedFold: Uint8Array | null;
  /** By index. */
  partitions: TopicMirrorRecordPartition[];
  unknownTags?: UnknownTag[];
}

export function topicMirrorRecord(fields: Partial<TopicMirrorRecord> = {}): TopicMirrorRecord {
  return { mirror: '', phase: '', attempt: 0, changedAtMs: 0, sourceTopicId: zeroUuid, copyBeganAtMs: -1, promotionProblem: '', startedAtMs: -1, beganEmpty: false, layout: topicMirrorRecordLayout(), followedFold: null, partitions: [], ...fields };
}

export function readTopicMirrorRecord(reader: Reader, version: number): TopicMirrorRecord {
  const mirror: string = reader.compactString();
  const phase: string = reader.compactString();
  const attempt: number = reader.int64();
  const changedAtMs: number = reader.int64();
  const sourceTopicId: Uuid = reader.uuid();
  const copyBeganAtMs: number = reader.int64();
  const promotionProblem: string = reader.compactString();
  let partitions: TopicMirrorRecordPartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readTopicMirrorRecordPartition, version);
  }
  let startedAtMs: number = -1;
  let beganEmpty: boolean = false;
  let layout: TopicMirrorRecordLayout = { foldStamp: 0, foldRevision: 0, leaderEpoch: 0, barrierMs: 0, endedFrom: -1, lostOffsets: 0, isLost: false };
  let followedFold: Uint8Array | null = null;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        startedAtMs = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        beganEmpty = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 20) {
        const outer = reader.beginTag(size);
        layout = readTopicMirrorRecordLayout(reader, version);
        reader.endTag(outer);
        continue;
      }
      if (tag === 21) {
        const outer = reader.beginTag(size);
        followedFold = reader.compactBlobOrNull();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicMirrorRecord = { mirror, phase, attempt, changedAtMs, sourceTopicId, copyBeganAtMs, promotionProblem, startedAtMs, beganEmpty, layout, followedFold, partitions };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicMirrorRecord(writer: Writer, value: TopicMirrorRecord, version: number): void {
  writer.compactString(value.mirror);
  writer.compactString(value.phase);
  writer.int64(value.attempt);
  writer.int64(value.changedAtMs);
  writer.uuid(value.sourceTopicId);
  writer.int64(value.copyBeganAtMs);
  writer.compactString(value.promotionProblem);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeTopicMirrorRecordPartition, version);
  }
  {
    const has0 = value.startedAtMs !== -1;
    const has1 = value.beganEmpty !== false;
    const has20 = (!isDefaultTopicMirrorRecordLayout(value.layout));
    const has21 = value.followedFold !== null;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has20 ? 1 : 0) + (has21 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.startedAtMs);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.beganEmpty);
      writer.endTag(1, tagged);
    }
    if (has20) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 20);
      const tagged = writer.beginTag();
      writeTopicMirrorRecordLayout(tagged, value.layout, version);
      writer.endTag(20, tagged);
    }
    if (has21) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 21);
      const tagged = writer.beginTag();
      tagged.compactBlobOrNull(value.followedFold);
      writer.endTag(21, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const topicMirrorRecordSchema: RecordSchema<TopicMirrorRecord> = {
  name: 'TopicMirrorRecord',
  minVersion: 0,
  maxVersion: 0,
  read: readTopicMirrorRecord,
  write: writeTopicMirrorRecord,
};
