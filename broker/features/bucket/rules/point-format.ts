// The content of a restore point. All numbers are big-endian.
//
//   version i16 = 1 | time i64
//   count i32 | metadata records, as in the metadata log:  length i32, bytes
//   count i32 | partitions:                                SavedPartition
//   CRC-32C of all before it, u32
//
// A *restore point* is a backup of the cluster in the bucket. It has no records of topics itself: each `SavedPartition`
// describes a log, whose records are in other files of the bucket.

import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import {
  type MetadataRecord,
  readMetadataRecord,
  writeMetadataRecord,
} from '../../../core/metadata/metadata-record.ts';
import { offset } from '../../../../common/base/brand.ts';
import { MetadataDelta } from '../../../core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../core/metadata/image.ts';
import { type SavedLog, type KeepPage, readSavedLog, writeSavedLog } from './points/saved-log-format.ts';
import { mapInSteps, type Steps } from '../../../../common/protocol/steps/steps.ts';
import type { PieceReader } from './points/piece-reader.ts';
import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';

type Checksum = (bytes: Uint8Array, start: number, end: number) => number;

export interface RestorePoint {
  /**
   * The point has all records that were committed a second before this time. A partition that could not be saved has an earlier
   * `timeMs` of its own.
   */
  readonly timeMs: number;
  /** The metadata of the cluster, without the records about single nodes (`isAboutCluster`). */
  readonly metadata: readonly MetadataRecord[];
  /** One entry for each partition in the metadata. */
  readonly partitions: readonly SavedLog[];
}

const version = 1;

export const partitionKey = ({ topicId, index }: Pick<SavedLog, 'topicId' | 'index'>): string =>
  `${topicId}/${index}`;

/** The partitions that could not be saved for this point. They have the content of an earlier point, or none. */
export const failedPartitionsOf = ({ timeMs, partitions }: RestorePoint): SavedLog[] =>
  partitions.filter((saved) => saved.timeMs < timeMs);

/** True if all logs end at one moment. Each transaction is then whole or absent. */
export const isOneCut = ({ timeMs, partitions }: RestorePoint): boolean =>
  partitions.every((saved) => saved.isCut && saved.timeMs === timeMs);

export const checksumBytes = 4;

export interface EncodedPoint {
  /** The pages of the lists of files are among them, without a copy. */
  readonly parts: readonly Uint8Array[];
  readonly bytes: number;
  /** The checksum of all parts. */
  readonly crc: number;
}

export function* writePoint(
  { timeMs, metadata, partitions }: RestorePoint,
  crc32c: Checksum,
): Steps<EncodedPoint> {
  const parts: Uint8Array[] = [];
  const writer = new Writer();
  writer.int16(version);
  writer.int64(timeMs);
  writer.int32(metadata.length);
  for (const record of metadata) {
    const one = new Writer(128);
    writeMetadataRecord(one, record);
    writer.blob(one.toBytes());
    yield;
  }
  writer.int32(partitions.length);
  for (const saved of partitions) {
    writeSavedLog(writer, saved, (page) => parts.push(...writer.take(), page));
    yield;
  }
  parts.push(...writer.take());
  const sum = { bytes: 0, crc: 0 };
  const count = (part: Uint8Array): void => {
    sum.crc = joinCrc32c(sum.crc, crc32c(part, 0, part.length), part.length);
    sum.bytes += part.length;
  };
  yield* mapInSteps(parts, count);
  writer.uint32(sum.crc);
  parts.push(writer.toBytes());
  count(parts.at(-1)!);
  return { parts, ...sum };
}

/** A point whose checksum is not known yet. Its metadata is still encoded. */
export interface UncheckedPoint extends Omit<RestorePoint, 'metadata'> {
  readonly metadata: readonly Uint8Array[];
}

/** Reads all bytes before the checksum. Throws ProtocolError if they are damaged, or have a newer format. */
export function* readPointBody(input: PieceReader, keep?: KeepPage): Steps<UncheckedPoint> {
  const found = yield* input.read((reader) => reader.int16());
  if (found !== version) throw new ProtocolError(`version ${found} of restore points is not known`);
  function* list<Item>(readItem: () => Steps<Item>): Steps<Item[]> {
    const items: Item[] = [];
    for (let left = yield* input.read((reader) => reader.int32()); left > 0; left--) {
      items.push(yield* readItem());
      yield;
    }
    return items;
  }
  return {
    timeMs: yield* input.read((reader) => reader.int64()),
    metadata: yield* list(() => input.read((reader) => reader.blob())),
    partitions: yield* list(() => readSavedLog(input, keep)),
  };
}

/** Throws ProtocolError if a record has a newer format. */
export function* withMetadata(point: UncheckedPoint): Steps<RestorePoint> {
  // A record may keep a view of its bytes, and must not keep a whole piece alive.
  const metadata = yield* mapInSteps(point.metadata, (bytes) => readMetadataRecord(new Uint8Array(bytes)));
  return { ...point, metadata };
}

/** Replays the metadata of a point. */
export function imageOf(records: readonly MetadataRecord[]): MetadataImage {
  const delta = new MetadataDelta(emptyImage);
  for (const record of records) delta.apply(record, offset(0));
  return delta.toImage();
}
