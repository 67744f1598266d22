// The content of a restore point. All numbers are big-endian.
//
//   version i16 = 1 | time i64
//   count i32 | metadata records, as in the metadata log:  length i32, bytes
//   count i32 | partitions:                                SavedPartition
//   CRC-32C of all before it, u32
//
// A *restore point* is a backup of the cluster in the bucket. It has no records of topics itself: each `SavedPartition`
// describes a log, whose records are in other files of the bucket.

import {
  readSavedPartition,
  type SavedPartition,
  writeSavedPartition,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import {
  type MetadataRecord,
  readMetadataRecord,
  writeMetadataRecord,
} from '../../../core/metadata/metadata-record.ts';
import { offset } from '../../../../common/base/brand.ts';
import { MetadataDelta } from '../../../core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../core/metadata/image.ts';

type Checksum = (bytes: Uint8Array, start: number, end: number) => number;

export interface RestorePoint {
  /**
   * The point has all records that were committed before this time. A partition that could not be saved has an earlier
   * `timeMs` of its own.
   */
  readonly timeMs: number;
  /** The metadata of the cluster, without the records about single nodes (`isAboutCluster`). */
  readonly metadata: readonly MetadataRecord[];
  /** One entry for each partition in the metadata. */
  readonly partitions: readonly SavedPartition[];
}

const version = 1;

export const partitionKey = ({ topicId, index }: Pick<SavedPartition, 'topicId' | 'index'>): string =>
  `${topicId}/${index}`;

/** The partitions that could not be saved for this point. They have the content of an earlier point, or none. */
export const failedPartitionsOf = ({ timeMs, partitions }: RestorePoint): SavedPartition[] =>
  partitions.filter((saved) => saved.timeMs < timeMs);

export function encodeSaved(saved: SavedPartition): Uint8Array {
  const writer = new Writer(256);
  writeSavedPartition(writer, saved, 0);
  return writer.toBytes();
}

/** Throws ProtocolError. */
export const decodeSaved = (bytes: Uint8Array): SavedPartition =>
  readSavedPartition(new Reader(bytes, 0, bytes.length, Infinity), 0);

export function encodePoint({ timeMs, metadata, partitions }: RestorePoint, crc32c: Checksum): Uint8Array {
  const writer = new Writer();
  writer.int16(version);
  writer.int64(timeMs);
  writer.int32(metadata.length);
  for (const record of metadata) {
    const one = new Writer(128);
    writeMetadataRecord(one, record);
    writer.blob(one.toBytes());
  }
  writer.int32(partitions.length);
  for (const saved of partitions) writeSavedPartition(writer, saved, 0);
  writer.uint32(0);
  const bytes = writer.toBytes();
  const end = bytes.length - 4;
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(end, crc32c(bytes, 0, end));
  return bytes;
}

/** Returns undefined if the bytes are damaged. Throws ProtocolError if they are intact, but have a newer format. */
export function decodePoint(bytes: Uint8Array, crc32c: Checksum): RestorePoint | undefined {
  const end = bytes.length - 4;
  if (end <= 0 || new Reader(bytes, end).uint32() !== crc32c(bytes, 0, end)) return undefined;
  const reader = new Reader(bytes, 0, end, Infinity);
  const found = reader.int16();
  if (found !== version) throw new ProtocolError(`version ${found} of restore points is not known`);
  return {
    timeMs: reader.int64(),
    metadata: Array.from({ length: reader.arrayLength() }, () => readMetadataRecord(reader.blob())),
    partitions: Array.from({ length: reader.arrayLength() }, () => readSavedPartition(reader, 0)),
  };
}

/** Replays the metadata of a point. */
export function imageOf(records: readonly MetadataRecord[]): MetadataImage {
  const delta = new MetadataDelta(emptyImage);
  for (const record of records) delta.apply(record, offset(0));
  return delta.toImage();
}
