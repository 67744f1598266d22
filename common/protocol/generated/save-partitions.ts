// Generated from common/protocol/schema/own/save-partitions.schema. Do not edit: change the schema, then `make generate`.
// The controller asks a leader to save partitions for a restore point, and asks again until it has. Kafka does not have this API.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface SavePartitionsRequestPartition {
  topicId: Uuid;
  index: number;
  /** Its SavedPartition in the last point, whose copies may be used again. */
  previous: Uint8Array | null;
  /** The size of those copies, if they may keep records that compaction has removed; otherwise 0. */
  outdatedBytes: number;
  unknownTags?: UnknownTag[];
}

export function savePartitionsRequestPartition(fields: Partial<SavePartitionsRequestPartition> = {}): SavePartitionsRequestPartition {
  return { topicId: zeroUuid, index: 0, previous: null, outdatedBytes: 0, ...fields };
}

export function readSavePartitionsRequestPartition(reader: Reader, _version: number): SavePartitionsRequestPartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const previous: Uint8Array | null = reader.compactBlobOrNull();
  let outdatedBytes: number = 0;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        outdatedBytes = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsRequestPartition = { topicId, index: indexField, previous, outdatedBytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsRequestPartition(writer: Writer, value: SavePartitionsRequestPartition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.compactBlobOrNull(value.previous);
  {
    const has0 = value.outdatedBytes !== 0;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int64(value.outdatedBytes);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SavePartitionsRequestNote {
  topicId: Uuid;
  index: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function savePartitionsRequestNote(fields: Partial<SavePartitionsRequestNote> = {}): SavePartitionsRequestNote {
  return { topicId: zeroUuid, index: 0, leaderEpoch: 0, ...fields };
}

export function readSavePartitionsRequestNote(reader: Reader, _version: number): SavePartitionsRequestNote {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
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
  const value: SavePartitionsRequestNote = { topicId, index: indexField, leaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsRequestNote(writer: Writer, value: SavePartitionsRequestNote, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.int32(value.leaderEpoch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsRequest {
  pointId: string;
  /** Another point or round ends all earlier work. */
  round: number;
  partitions: SavePartitionsRequestPartition[];
  /** Greet, hold, note or release; such a request saves nothing, and the saves of its round end at its notes. */
  cutStep: string;
  /** The partitions whose end the leader must note. */
  notes: SavePartitionsRequestNote[];
  unknownTags?: UnknownTag[];
}

export function savePartitionsRequest(fields: Partial<SavePartitionsRequest> = {}): SavePartitionsRequest {
  return { pointId: '', round: 0, partitions: [], cutStep: '', notes: [], ...fields };
}

export function readSavePartitionsRequest(reader: Reader, version: number): SavePartitionsRequest {
  const pointId: string = reader.compactString();
  const round: number = reader.int32();
  let partitions: SavePartitionsRequestPartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSavePartitionsRequestPartition, version);
  }
  let cutStep: string = '';
  let notes: SavePartitionsRequestNote[] = [];
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        cutStep = reader.compactString();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: SavePartitionsRequestNote[] = [];
        for (let index = 0; index < count; index++) items.push(readSavePartitionsRequestNote(reader, version));
        notes = items;
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsRequest = { pointId, round, partitions, cutStep, notes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsRequest(writer: Writer, value: SavePartitionsRequest, version: number): void {
  writer.compactString(value.pointId);
  writer.int32(value.round);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavePartitionsRequestPartition, version);
  }
  {
    const has0 = value.cutStep !== '';
    const has1 = (value.notes.length > 0);
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.compactString(value.cutStep);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      {
        const items = value.notes;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeSavePartitionsRequestNote, version);
      }
      writer.endTag(1, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface SavePartitionsResponsePartition {
  topicId: Uuid;
  index: number;
  /** A SavedPartition; null after a failure. */
  saved: Uint8Array | null;
  problem: string;
  unknownTags?: UnknownTag[];
}

export function savePartitionsResponsePartition(fields: Partial<SavePartitionsResponsePartition> = {}): SavePartitionsResponsePartition {
  return { topicId: zeroUuid, index: 0, saved: null, problem: '', ...fields };
}

export function readSavePartitionsResponsePartition(reader: Reader, _version: number): SavePartitionsResponsePartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const saved: Uint8Array | null = reader.compactBlobOrNull();
  const problem: string = reader.compactString();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsResponsePartition = { topicId, index: indexField, saved, problem };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsResponsePartition(writer: Writer, value: SavePartitionsResponsePartition, _version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.compactBlobOrNull(value.saved);
  writer.compactString(value.problem);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsResponseQuietShard {
  index: number;
  leaderEpoch: number;
  unknownTags?: UnknownTag[];
}

export function savePartitionsResponseQuietShard(fields: Partial<SavePartitionsResponseQuietShard> = {}): SavePartitionsResponseQuietShard {
  return { index: 0, leaderEpoch: 0, ...fields };
}

export function readSavePartitionsResponseQuietShard(reader: Reader, _version: number): SavePartitionsResponseQuietShard {
  const indexField: number = reader.int32();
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
  const value: SavePartitionsResponseQuietShard = { index: indexField, leaderEpoch };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsResponseQuietShard(writer: Writer, value: SavePartitionsResponseQuietShard, _version: number): void {
  writer.int32(value.index);
  writer.int32(value.leaderEpoch);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavePartitionsResponse {
  errorCode: number;
  /** Without those that are still being saved. */
  partitions: SavePartitionsResponsePartition[];
  /** Release 0.5.0 knows no cutStep. */
  isStepDone: boolean;
  /** After release: the partitions of __transaction_state without a commit since hold. */
  quietShards: SavePartitionsResponseQuietShard[];
  /** The progress of the asked partitions since their last response. */
  copiedBytes: number;
  /** An estimate for those that are still being saved. */
  leftBytes: number;
  unknownTags?: UnknownTag[];
}

export function savePartitionsResponse(fields: Partial<SavePartitionsResponse> = {}): SavePartitionsResponse {
  return { errorCode: 0, partitions: [], isStepDone: false, quietShards: [], copiedBytes: 0, leftBytes: 0, ...fields };
}

export function readSavePartitionsResponse(reader: Reader, version: number): SavePartitionsResponse {
  const errorCode: number = reader.int16();
  let partitions: SavePartitionsResponsePartition[] = [];
  {
    const count = reader.compactArrayLength();
    partitions = reader.list(count, readSavePartitionsResponsePartition, version);
  }
  let isStepDone: boolean = false;
  let quietShards: SavePartitionsResponseQuietShard[] = [];
  let copiedBytes: number = 0;
  let leftBytes: number = 0;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        isStepDone = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: SavePartitionsResponseQuietShard[] = [];
        for (let index = 0; index < count; index++) items.push(readSavePartitionsResponseQuietShard(reader, version));
        quietShards = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 4) {
        const outer = reader.beginTag(size);
        copiedBytes = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 5) {
        const outer = reader.beginTag(size);
        leftBytes = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavePartitionsResponse = { errorCode, partitions, isStepDone, quietShards, copiedBytes, leftBytes };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavePartitionsResponse(writer: Writer, value: SavePartitionsResponse, version: number): void {
  writer.int16(value.errorCode);
  {
    const items = value.partitions;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavePartitionsResponsePartition, version);
  }
  {
    const has0 = value.isStepDone !== false;
    const has1 = (value.quietShards.length > 0);
    const has4 = value.copiedBytes !== 0;
    const has5 = value.leftBytes !== 0;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has4 ? 1 : 0) + (has5 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.isStepDone);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      {
        const items = value.quietShards;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeSavePartitionsResponseQuietShard, version);
      }
      writer.endTag(1, tagged);
    }
    if (has4) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 4);
      const tagged = writer.beginTag();
      tagged.int64(value.copiedBytes);
      writer.endTag(4, tagged);
    }
    if (has5) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 5);
      const tagged = writer.beginTag();
      tagged.int64(value.leftBytes);
      writer.endTag(5, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const savePartitionsApi: Api<SavePartitionsRequest, SavePartitionsResponse> = {
  key: 1070,
  name: 'SavePartitions',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readSavePartitionsRequest,
  writeRequest: writeSavePartitionsRequest,
  readResponse: readSavePartitionsResponse,
  writeResponse: writeSavePartitionsResponse,
};
