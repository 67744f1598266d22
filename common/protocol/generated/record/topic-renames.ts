// Generated from common/protocol/schema/own-record/topic-renames.schema. Do not edit: change the schema, then `make generate`.
// The former names of a topic that was deleted with undelete on, in a tagged field of the TopicRecord. Kafka does not have this record.

import type { RecordSchema } from '../../schema.ts';
import type { Reader, UnknownTag } from '../../reader.ts';
import type { Writer } from '../../writer.ts';

export interface TopicRenamesFormerName {
  name: string;
  /** Wall-clock time of the deletion that took this name away. */
  untilMs: number;
  unknownTags?: UnknownTag[];
}

export function topicRenamesFormerName(fields: Partial<TopicRenamesFormerName> = {}): TopicRenamesFormerName {
  return { name: '', untilMs: 0, ...fields };
}

export function readTopicRenamesFormerName(reader: Reader, _version: number): TopicRenamesFormerName {
  const name: string = reader.compactString();
  const untilMs: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: TopicRenamesFormerName = { name, untilMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicRenamesFormerName(writer: Writer, value: TopicRenamesFormerName, _version: number): void {
  writer.compactString(value.name);
  writer.int64(value.untilMs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface TopicRenames {
  /** Wall-clock time at which the deleted topic is purged; -1: the topic is not deleted. */
  expiresAtMs: number;
  /** Oldest first. */
  formerNames: TopicRenamesFormerName[];
  unknownTags?: UnknownTag[];
}

export function topicRenames(fields: Partial<TopicRenames> = {}): TopicRenames {
  return { expiresAtMs: -1, formerNames: [], ...fields };
}

export function readTopicRenames(reader: Reader, version: number): TopicRenames {
  const expiresAtMs: number = reader.int64();
  let formerNames: TopicRenamesFormerName[] = [];
  {
    const count = reader.compactArrayLength();
    formerNames = reader.list(count, readTopicRenamesFormerName, version);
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
  const value: TopicRenames = { expiresAtMs, formerNames };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeTopicRenames(writer: Writer, value: TopicRenames, version: number): void {
  writer.int64(value.expiresAtMs);
  {
    const items = value.formerNames;
    writer.compactArrayLength(items.length);
    writer.list(items, writeTopicRenamesFormerName, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const topicRenamesSchema: RecordSchema<TopicRenames> = {
  name: 'TopicRenames',
  minVersion: 0,
  maxVersion: 0,
  read: readTopicRenames,
  write: writeTopicRenames,
};
