// Finds and reads the records of one partition of a restore point: first those in objects, then those in point files. Each download is verified.
// All calls reject with ObjectStoreError while the bucket fails, and with RestoreError if records are missing or damaged.
//
// - The *trailer* is the index at the end of an object: its blocks of batches, the leader epochs of the log, and its
//   aborted transactions (`broker/features/bucket/rules/object-format.ts`).
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - A *run* (`SavedRun`) is the content of one download: consecutive blocks of an object, or one point file.
// - A `SavedPartition` is one partition in a restore point. Objects have its records from `startOffset` to
//   `filesOffset`, and point files have the rest, up to `endOffset`.
// An offset of an object is *valid* if the saved log has it in the leader epoch of that object. An object of a former
// leader may end with offsets that are not.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import { decodeTrailer, isIntactBlock, type ObjectBlock } from '../../bucket/rules/object-format.ts';
import { partitionPrefix, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { startAfterInvalid } from '../../bucket/rules/object-runs.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { ListedRemoteObject } from '../../bucket/bucket-calls.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { RestoreError, type RestoreRun } from '../restore/restore-run.ts';

export interface SavedBucket extends Pick<RestoreRun, 'ports' | 'calls' | 'retry'> {
  readonly store: PointStore;
}

export interface BrokerBucket extends SavedBucket {
  readonly ports: BrokerPorts;
}

export interface ValidObject extends ValidOffsets {
  readonly object: RemoteObject;
}

/** One download. Its batches from `end` on are not part of the log. */
export interface SavedRun {
  readonly end: number;
  readonly download: () => Promise<Uint8Array>;
  /** The outcomes of the transactions in an object. Undefined for a point file, whose markers decide them. */
  readonly outcomes: ObjectOutcomes | undefined;
}

/**
 * Each transaction in an object has ended. But its marker may come after the object, and a restore or an unclean
 * election may have lost that marker.
 */
export interface ObjectOutcomes {
  readonly aborted: readonly AbortedTxn[];
  /** The start of the next leader epoch. The log has all markers below it. */
  readonly epochEnd: number;
}

const runBytesMax = 8 << 20;

const lost = (key: string): RestoreError => new RestoreError(`${key} is missing or damaged`);

/**
 * Returns the offset from which the leader epochs of the partition identify the valid objects. Epochs from a later
 * trailer may begin above the start of the point. Below them, only the invalidations tell which objects are invalid.
 * `startAfterInvalid` returns the first offset at which no invalid object looks valid.
 */
async function firstValidOffset(
  { ports, calls, retry, store }: SavedBucket,
  { topicId, index, startOffset, epochs }: SavedPartition,
  objects: readonly RemoteObject[],
): Promise<number> {
  if ((epochs[0]?.startOffset ?? 0) <= startOffset) return startOffset;
  const invalidations = new InvalidationStore({
    calls,
    retry,
    crc32c: ports.crc32c,
    clusterId: store.clusterId,
  });
  const known = await invalidations.list(topicId, index);
  return Math.max(startOffset, startAfterInvalid(objects, epochs as EpochStart[], known));
}

/** The objects with the records below `filesOffset`, sorted by their first valid offset. They may overlap, or leave gaps. */
export async function validObjects(bucket: SavedBucket, saved: SavedPartition): Promise<ValidObject[]> {
  const { startOffset, filesOffset } = saved;
  if (startOffset >= filesOffset) return [];
  const prefix = partitionPrefix(bucket.store.clusterId, saved.topicId, saved.index);
  const listed = await bucket.retry(async () => {
    const all: ListedRemoteObject[] = [];
    for await (const page of bucket.calls.objects(prefix, startOffset, 1_000)) all.push(...page);
    return all;
  });
  const validFrom = await firstValidOffset(bucket, saved, listed);
  // `isWhole` is false if the size of an object differs from the size in its key. That object is damaged.
  const found = listed.flatMap((object) => {
    const valid = object.isWhole ? validOffsets(object, saved.epochs as EpochStart[], validFrom) : undefined;
    return valid === undefined || valid.from >= filesOffset
      ? []
      : [{ object, from: valid.from, end: Math.min(valid.end, filesOffset) }];
  });
  return found.sort((left, right) => left.from - right.from);
}

/**
 * Returns the offset from which the bucket has all records up to the end. Intact records before a gap are given up too.
 * The gap may have held the abort marker of their transaction, and the next commit marker would then make them visible.
 */
export function firstWholeOffset(
  saved: SavedPartition,
  objects: readonly ValidOffsets[],
  hasFile: (file: SavedPartition['files'][number]) => boolean,
): number {
  const lastLost = saved.files.findLast((file) => !hasFile(file));
  if (lastLost !== undefined) return lastLost.endOffset;
  let first = saved.startOffset;
  let covered = saved.startOffset;
  for (const { from, end } of objects) {
    if (from > covered) first = from;
    covered = Math.max(covered, end);
  }
  return covered < saved.filesOffset ? saved.filesOffset : first;
}

/** The downloads that have the offsets from `from` to `end`, in order. The first one may begin earlier. */
export async function* savedRuns(
  bucket: SavedBucket,
  saved: SavedPartition,
  { from, end }: ValidOffsets,
): AsyncGenerator<SavedRun> {
  const { store } = bucket;
  let next = from;
  for (const valid of next < saved.filesOffset ? await validObjects(bucket, saved) : []) {
    if (valid.from > next || next >= end) break;
    if (valid.end <= next) continue;
    const { object } = valid;
    const epochEnd = saved.epochs.find(({ epoch }) => epoch > object.leaderEpoch)?.startOffset ?? Infinity;
    yield* objectRuns(bucket, { object, from: next, end: Math.min(end, valid.end) }, epochEnd);
    next = valid.end;
  }
  if (next < Math.min(end, saved.filesOffset))
    throw new RestoreError(`no object has offset ${next} any more`);
  for (const file of saved.files.filter(({ endOffset }) => endOffset > next)) {
    const download = async (): Promise<Uint8Array> => {
      const content = await store.readPointFile(saved, file);
      if (content === undefined) throw lost(pointFileKey(store.clusterId, saved, file));
      return content;
    };
    yield { end, download, outcomes: undefined };
  }
}

async function* objectRuns(
  bucket: SavedBucket,
  { object, from, end }: ValidObject,
  epochEnd: number,
): AsyncGenerator<SavedRun> {
  const trailer = await bucket.store.download(object.key, [object.dataBytes, object.trailerBytes], (bytes) =>
    decodeTrailer(bytes, object, bucket.ports.crc32c),
  );
  if (trailer === undefined) throw lost(object.key);
  const outcomes = { aborted: trailer.aborted, epochEnd };
  let position = 0;
  let run: ObjectBlock[] = [];
  for (const block of trailer.blocks) {
    if (block.endOffset <= from) {
      position += block.bytes;
      continue;
    }
    run.push(block);
    const isLast = block.endOffset >= end || block === trailer.blocks.at(-1);
    if (!isLast && bytesOf(run) < runBytesMax) continue;
    const range = { key: object.key, position, blocks: run };
    yield { end, download: () => downloadBlocks(bucket, range), outcomes };
    if (isLast) return;
    position += bytesOf(run);
    run = [];
  }
}

const bytesOf = (blocks: readonly ObjectBlock[]): number => blocks.reduce((sum, { bytes }) => sum + bytes, 0);

async function downloadBlocks(
  { store, ports }: SavedBucket,
  { key, position, blocks }: { key: string; position: number; blocks: readonly ObjectBlock[] },
): Promise<Uint8Array> {
  const content = await store.download(key, [position, bytesOf(blocks)], (bytes) => {
    let at = 0;
    for (const block of blocks) {
      if (!isIntactBlock(bytes.subarray(at, at + block.bytes), block, ports.crc32c)) return undefined;
      at += block.bytes;
    }
    return bytes;
  });
  if (content === undefined) throw lost(key);
  return content;
}
