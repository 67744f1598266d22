// The tagged fields that leaders and followers add to the partitions of Fetch. Other programs ignore them.
//
//   request   10000  no bytes: the follower has a bucket, so it need not copy the records that are there
//   response  10000  from i64, end i64: verified objects have these offsets
//             10001  with OFFSET_MOVED_TO_TIERED_STORAGE: offset i64, leader epochs, producer snapshot
//             10002  i64: the leader's `compactionEnd`, with records below it
//             10003  end i64, count i32, then first i64 and last i64 of each range of ids: the producers that the leader knows
//
// Field 10000 of the response tells a follower which segments it may remove from its disk. Field 10001 is a
// *resumption*: it tells the follower to skip the records that are in the bucket.

import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader, type UnknownTag } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { KnownProducers } from './known-producers.ts';

const bucketTag = 10_000;
const uploadedTag = 10_000;
const resumptionTag = 10_001;
const compactionTag = 10_002;
const producersTag = 10_003;

type Tags = readonly UnknownTag[] | undefined;

/** Verified objects have the offsets from `from` to `end - 1`. */
export interface UploadedOffsets {
  readonly from: number;
  readonly end: number;
}

/** Tells a follower to skip the records in the bucket: it empties its log, and continues at `offset`. */
export interface ResumptionField {
  readonly offset: Offset;
  /** The leader epochs that begin below `offset`. */
  readonly epochs: readonly EpochStart[];
  /** The state of the producers at `offset`, as an encoded producer snapshot. */
  readonly snapshot: Uint8Array;
}

export const bucketTags = (): UnknownTag[] => [{ tag: bucketTag, bytes: new Uint8Array(0) }];

/** True if the follower has said that it has a bucket. Only then may the leader tell it to skip records. */
export const hasBucketTag = (tags: Tags): boolean => tags?.some(({ tag }) => tag === bucketTag) === true;

export function writeEpochs(writer: Writer, epochs: readonly EpochStart[]): void {
  writer.int32(epochs.length);
  for (const { epoch, startOffset } of epochs) {
    writer.int32(epoch);
    writer.int64(startOffset);
  }
}

export const readEpochs = (reader: Reader): EpochStart[] =>
  Array.from({ length: reader.arrayLength() }, () => ({
    epoch: reader.int32() as LeaderEpoch,
    startOffset: reader.int64() as Offset,
  }));

/** Decodes the tagged field `wanted`. Returns undefined if the field is missing or too short. */
function read<T>(tags: Tags, wanted: number, decode: (reader: Reader) => T): T | undefined {
  const field = tags?.find(({ tag }) => tag === wanted);
  try {
    return field && decode(new Reader(field.bytes));
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

export function uploadedTags({ from, end }: UploadedOffsets): UnknownTag[] {
  const writer = new Writer(16);
  writer.int64(from);
  writer.int64(end);
  return [{ tag: uploadedTag, bytes: writer.toBytes() }];
}

export const uploadedIn = (tags: Tags): UploadedOffsets | undefined =>
  read(tags, uploadedTag, (reader) => ({ from: reader.int64(), end: reader.int64() }));

export function withCompactionEnd(tags: Tags, end: number): UnknownTag[] {
  const writer = new Writer(8);
  writer.int64(end);
  return [...(tags ?? []), { tag: compactionTag, bytes: writer.toBytes() }];
}

export const compactionEndIn = (tags: Tags): number | undefined =>
  read(tags, compactionTag, (reader) => reader.int64());

export function knownProducersTag({ end, bounds }: KnownProducers): UnknownTag {
  const writer = new Writer(12 + 8 * bounds.length);
  writer.int64(end);
  writer.int32(bounds.length / 2);
  for (const id of bounds) writer.int64(id);
  return { tag: producersTag, bytes: writer.toBytes() };
}

export const knownProducersIn = (tags: Tags): KnownProducers | undefined =>
  read(tags, producersTag, (reader) => ({
    end: reader.int64(),
    bounds: Array.from({ length: 2 * reader.arrayLength() }, () => reader.int64()),
  }));

export function resumptionTags({ offset, epochs, snapshot }: ResumptionField): UnknownTag[] {
  const writer = new Writer();
  writer.int64(offset);
  writeEpochs(writer, epochs);
  writer.blob(snapshot);
  return [{ tag: resumptionTag, bytes: writer.toBytes() }];
}

/** The returned snapshot is not a copy: it shares its bytes with the Fetch response. */
export const resumptionIn = (tags: Tags): ResumptionField | undefined =>
  read(tags, resumptionTag, (reader) => ({
    offset: reader.int64() as Offset,
    epochs: readEpochs(reader),
    snapshot: reader.blob(),
  }));
