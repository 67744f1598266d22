// Generated from common/protocol/schema/own-record/topic-fold.schema. Do not edit: change the schema, then `make generate`.
// The state of a fold, in a tagged field of the TopicRecord. common/protocol/fold.ts explains the terms. Kafka does not have this record.

import type { RecordSchema } from '../../schema.ts';
import type { Reader, UnknownTag } from '../../reader.ts';
import type { Writer } from '../../writer.ts';

export interface TopicFoldIndexHistory {
  /** The state of producers from before this offset is invalid; -1: never closed. */
  resumeOffset: number;
  /** The end offset when a fold last hid the partition; a growth continues there. */
  startOffset: number;
  /** The leader epoch of the partition when a fold last removed partitions, also if this one stayed. */
  leaderEpoch: number;
  /** Earlier epochs belong to a removed partition with this index. */
  firstLeaderEpoch: number;
  /** The last leader epoch of such a partition that began with a possible loss of records. */
  lossEpoch: number;
  /** The last finished drain has deleted all records below this offset. */
  drainedOffset: number;
  /** The leader epoch at the end of that drain; no record of an earlier epoch is left. */
  drainedEpoch: number;
  unknownTags?: UnknownTag[];
}

export function topicFoldIndexHistory(fields: Partial<TopicFoldIndexHistory> = {}): TopicFoldIndexHistory {
  return { resumeOffset: -1, startOffset: 0, leaderEpoch: -1, firstLeaderEpoch: 0, lossEpoch: -1, drainedOffset: 0, drainedEpoch: 0, ...fields };
}

export function readTopicFoldIndexHistory(reader: Reader, _version: number): TopicFoldIndexHistory {
  const resumeOffset: number = reader.int64();
  const startOffset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  let firstLeaderEpoch: number = 0;
  let lossEpoch: number = -1;
  let drainedOffset: number = 0;
  let drainedEpoch: number = 0;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        firstLeaderEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        lossEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        drainedOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        drainedEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicFoldIndexHistory = { resumeOffset, startOffset, leaderEpoch, firstLeaderEpoch, lossEpoch, drainedOffset, drainedEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicFoldIndexHistory(writer: Writer, value: TopicFoldIndexHistory, _version: number): void {
  writer.int64(value.resumeOffset);
  writer.int64(value.startOffset);
  writer.int32(value.leaderEpoch);
  {
    const has0 = value.firstLeaderEpoch !== 0;
    const has1 = value.lossEpoch !== -1;
    const has2 = value.drainedOffset !== 0;
    const has3 = value.drainedEpoch !== 0;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int32(value.firstLeaderEpoch);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.int32(value.lossEpoch);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.drainedOffset);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      tagged.int32(value.drainedEpoch);
      writer.endTag(3, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface TopicFold {
  /** Differs for each fold of a topic; the lane of a source is this id plus the index of the source. */
  id: number;
  /** Rises with each change. */
  revision: number;
  phase: string;
  /** Start of the phase, wall clock. */
  sinceMs: number;
  /** Partitions before the fold. */
  from: number;
  /** Partitions after the fold, a divisor of `from`. */
  to: number;
  /** The topic is compacted, so the keys of closed partitions are copied. */
  copies: boolean;
  /** An undo was requested; it begins when the phase `fold` ends. */
  wantsUndo: boolean;
  /** Sources still send the state of the producer with each forwarded batch. */
  inherits: boolean;
  /** Wall-clock time at which the records of closed partitions expire; -1: only by retention. */
  drainUntilMs: number;
  /** For each target: all batches that its sources forward are at or after this offset. */
  cuts: number[];
  /** For each closed partition: all its records are before this offset. */
  ends: number[];
  /** Clients that write to closed partitions. */
  writers: string[];
  /** By partition; it stays after the fold. */
  history: TopicFoldIndexHistory[];
  unknownTags?: UnknownTag[];
}

export function topicFold(fields: Partial<TopicFold> = {}): TopicFold {
  return { id: 0, revision: 0, phase: '', sinceMs: 0, from: 0, to: 0, copies: false, wantsUndo: false, inherits: false, drainUntilMs: -1, cuts: [], ends: [], writers: [], history: [], ...fields };
}

export function readTopicFold(reader: Reader, version: number): TopicFold {
  const id: number = reader.int64();
  const revision: number = reader.int64();
  const phase: string = reader.compactString();
  const sinceMs: number = reader.int64();
  const from: number = reader.int32();
  const to: number = reader.int32();
  const copies: boolean = reader.bool();
  const wantsUndo: boolean = reader.bool();
  const inherits: boolean = reader.bool();
  const drainUntilMs: number = reader.int64();
  let cuts: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int64());
    cuts = items;
  }
  let ends: number[] = [];
  {
    const count = reader.compactArrayLength();
    const items: number[] = [];
    for (let index = 0; index < count; index++) items.push(reader.int64());
    ends = items;
  }
  let writers: string[] = [];
  {
    const count = reader.compactArrayLength();
    writers = reader.compactStrings(count);
  }
  let history: TopicFoldIndexHistory[] = [];
  {
    const count = reader.compactArrayLength();
    history = reader.list(count, readTopicFoldIndexHistory, version);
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
  const value: TopicFold = { id, revision, phase, sinceMs, from, to, copies, wantsUndo, inherits, drainUntilMs, cuts, ends, writers, history };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicFold(writer: Writer, value: TopicFold, version: number): void {
  writer.int64(value.id);
  writer.int64(value.revision);
  writer.compactString(value.phase);
  writer.int64(value.sinceMs);
  writer.int32(value.from);
  writer.int32(value.to);
  writer.bool(value.copies);
  writer.bool(value.wantsUndo);
  writer.bool(value.inherits);
  writer.int64(value.drainUntilMs);
  {
    const items = value.cuts;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int64(item);
  }
  {
    const items = value.ends;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.int64(item);
  }
  {
    const items = value.writers;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    const items = value.history;
    writer.compactArrayLength(items.length);
    writer.list(items, writeTopicFoldIndexHistory, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const topicFoldSchema: RecordSchema<TopicFold> = {
  name: 'TopicFold',
  minVersion: 0,
  maxVersion: 0,
  read: readTopicFold,
  write: writeTopicFold,
};
