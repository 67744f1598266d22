// Generated from common/protocol/schema/own-record/saved-partition.schema. Do not edit: change the schema, then `make generate`.
// One partition in a restore point. Kafka does not have this record.

import type { Uuid } from '../../../base/brand.ts';
import { zeroUuid } from '../../../base/uuid.ts';
import type { RecordSchema } from '../../schema.ts';
import type { Reader, UnknownTag } from '../../reader.ts';
import type { Writer } from '../../writer.ts';

export interface SavedPartitionEpoch {
  epoch: number;
  startOffset: number;
  unknownTags?: UnknownTag[];
}

export function savedPartitionEpoch(fields: Partial<SavedPartitionEpoch> = {}): SavedPartitionEpoch {
  return { epoch: 0, startOffset: 0, ...fields };
}

export function readSavedPartitionEpoch(reader: Reader, _version: number): SavedPartitionEpoch {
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
  const value: SavedPartitionEpoch = { epoch, startOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavedPartitionEpoch(writer: Writer, value: SavedPartitionEpoch, _version: number): void {
  writer.int32(value.epoch);
  writer.int64(value.startOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavedPartitionFile {
  /** The point that wrote it. */
  pointId: string;
  baseOffset: number;
  endOffset: number;
  /** Of its last offset. */
  leaderEpoch: number;
  bytes: number;
  crc: number;
  unknownTags?: UnknownTag[];
}

export function savedPartitionFile(fields: Partial<SavedPartitionFile> = {}): SavedPartitionFile {
  return { pointId: '', baseOffset: 0, endOffset: 0, leaderEpoch: 0, bytes: 0, crc: 0, ...fields };
}

export function readSavedPartitionFile(reader: Reader, _version: number): SavedPartitionFile {
  const pointId: string = reader.compactString();
  const baseOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  const bytes: number = reader.int32();
  const crc: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavedPartitionFile = { pointId, baseOffset, endOffset, leaderEpoch, bytes, crc };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavedPartitionFile(writer: Writer, value: SavedPartitionFile, _version: number): void {
  writer.compactString(value.pointId);
  writer.int64(value.baseOffset);
  writer.int64(value.endOffset);
  writer.int32(value.leaderEpoch);
  writer.int32(value.bytes);
  writer.int64(value.crc);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavedPartitionLostMarker {
  producerId: number;
  producerEpoch: number;
  isCommit: boolean;
  unknownTags?: UnknownTag[];
}

export function savedPartitionLostMarker(fields: Partial<SavedPartitionLostMarker> = {}): SavedPartitionLostMarker {
  return { producerId: 0, producerEpoch: 0, isCommit: false, ...fields };
}

export function readSavedPartitionLostMarker(reader: Reader, _version: number): SavedPartitionLostMarker {
  const producerId: number = reader.int64();
  const producerEpoch: number = reader.int16();
  const isCommit: boolean = reader.bool();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavedPartitionLostMarker = { producerId, producerEpoch, isCommit };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavedPartitionLostMarker(writer: Writer, value: SavedPartitionLostMarker, _version: number): void {
  writer.int64(value.producerId);
  writer.int16(value.producerEpoch);
  writer.bool(value.isCommit);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface SavedPartition {
  topicId: Uuid;
  index: number;
  /** It has the records that were committed a second before; older than the point if it has failed; 0: it was never saved. */
  timeMs: number;
  /** Objects may continue it. */
  isTiered: boolean;
  /** Its records are not saved, because of remote.log.copy.disable. */
  isLeftOut: boolean;
  startOffset: number;
  /** Objects have the records from the start to here, and point files the rest. */
  filesOffset: number;
  endOffset: number;
  /** When it changes, compaction has outdated the point files; -1: they are outdated. */
  cleanedOffset: number;
  epochs: SavedPartitionEpoch[];
  /** Each continues the one before. */
  files: SavedPartitionFile[];
  /** Only in the plan of a restore: they end the transactions that are open after the last object. */
  lostMarkers: SavedPartitionLostMarker[];
  /** It ends at the cut of its time. */
  isCut: boolean;
  /** Only if the start of a tiered log has moved between the cut and the save. */
  startAtCut: number;
  unknownTags?: UnknownTag[];
}

export function savedPartition(fields: Partial<SavedPartition> = {}): SavedPartition {
  return { topicId: zeroUuid, index: 0, timeMs: 0, isTiered: false, isLeftOut: false, startOffset: 0, filesOffset: 0, endOffset: 0, cleanedOffset: 0, epochs: [], files: [], lostMarkers: [], isCut: false, startAtCut: -1, ...fields };
}

export function readSavedPartition(reader: Reader, version: number): SavedPartition {
  const topicId: Uuid = reader.uuid();
  const indexField: number = reader.int32();
  const timeMs: number = reader.int64();
  const isTiered: boolean = reader.bool();
  const isLeftOut: boolean = reader.bool();
  const startOffset: number = reader.int64();
  const filesOffset: number = reader.int64();
  const endOffset: number = reader.int64();
  const cleanedOffset: number = reader.int64();
  let epochs: SavedPartitionEpoch[] = [];
  {
    const count = reader.compactArrayLength();
    epochs = reader.list(count, readSavedPartitionEpoch, version);
  }
  let files: SavedPartitionFile[] = [];
  {
    const count = reader.compactArrayLength();
    files = reader.list(count, readSavedPartitionFile, version);
  }
  let lostMarkers: SavedPartitionLostMarker[] = [];
  let isCut: boolean = false;
  let startAtCut: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        const count = reader.compactArrayLength();
        const items: SavedPartitionLostMarker[] = [];
        for (let index = 0; index < count; index++) items.push(readSavedPartitionLostMarker(reader, version));
        lostMarkers = items;
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        isCut = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        startAtCut = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: SavedPartition = { topicId, index: indexField, timeMs, isTiered, isLeftOut, startOffset, filesOffset, endOffset, cleanedOffset, epochs, files, lostMarkers, isCut, startAtCut };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeSavedPartition(writer: Writer, value: SavedPartition, version: number): void {
  writer.uuid(value.topicId);
  writer.int32(value.index);
  writer.int64(value.timeMs);
  writer.bool(value.isTiered);
  writer.bool(value.isLeftOut);
  writer.int64(value.startOffset);
  writer.int64(value.filesOffset);
  writer.int64(value.endOffset);
  writer.int64(value.cleanedOffset);
  {
    const items = value.epochs;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavedPartitionEpoch, version);
  }
  {
    const items = value.files;
    writer.compactArrayLength(items.length);
    writer.list(items, writeSavedPartitionFile, version);
  }
  {
    const has0 = (value.lostMarkers.length > 0);
    const has1 = value.isCut !== false;
    const has3 = value.startAtCut !== -1;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has3 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      {
        const items = value.lostMarkers;
        tagged.compactArrayLength(items.length);
        tagged.list(items, writeSavedPartitionLostMarker, version);
      }
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.isCut);
      writer.endTag(1, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      tagged.int64(value.startAtCut);
      writer.endTag(3, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const savedPartitionSchema: RecordSchema<SavedPartition> = {
  name: 'SavedPartition',
  minVersion: 0,
  maxVersion: 0,
  read: readSavedPartition,
  write: writeSavedPartition,
};
