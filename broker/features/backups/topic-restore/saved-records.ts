// Finds and reads the records of one partition of a restore point: first those in objects, then those in point files. Each download is verified.
// All calls reject with ObjectStoreError while the bucket fails, and with RestoreError if records are missing or damaged.

import type { BrokerPorts } from '../../../ports.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { decodeTrailer, isIntactBlock } from '../../bucket/rules/object-format.ts';
import { partitionPrefix } from '../../bucket/rules/object-key.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import type { ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import { listObjects, objectsOf } from '../restore/object-listings.ts';
import { RestoreError, type RestoreRun } from '../restore/restore-run.ts';
import {
  type BlockRange,
  blockRanges,
  hasObjects,
  type ValidObject,
  validPartsOf,
} from '../rules/saved-log.ts';
import type { ObjectOutcomes } from '../rules/topic-restore/restored-batches.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';

export interface SavedBucket extends Pick<RestoreRun, 'ports' | 'calls' | 'retry'> {
  readonly store: PointStore;
}

export interface BrokerBucket extends SavedBucket {
  readonly ports: BrokerPorts;
}

/** One download: consecutive blocks of an object, or one point file. Its batches from `end` on are not part of the log. */
export interface SavedRun {
  readonly end: number;
  readonly download: () => Promise<Uint8Array>;
  /** The outcomes of the transactions in an object. Undefined for a point file, whose markers decide them. */
  readonly outcomes: ObjectOutcomes | undefined;
}

const lost = (key: string): RestoreError => new RestoreError(`${key} is missing or damaged`);

/** The joined objects with the records below `filesOffset`, sorted by their first valid offset. They may overlap, or leave gaps. */
export async function validObjects(bucket: SavedBucket, saved: SavedLog): Promise<ValidObject[]> {
  if (!hasObjects(saved)) return [];
  const prefix = partitionPrefix(bucket.store.clusterId, saved.topicId, saved.index);
  const { objects } = await listObjects(bucket, prefix, { from: saved.startOffset, edges: [] });
  return validPartsOf(saved, objects, saved.startOffset);
}

/** Yields the single objects of some entries of `validObjects`. Only those of one entry are in memory. */
export async function* singleObjects(
  bucket: SavedBucket,
  saved: SavedLog,
  entries: readonly ValidObject[],
): AsyncGenerator<ValidObject> {
  const prefix = partitionPrefix(bucket.store.clusterId, saved.topicId, saved.index);
  for (const { object } of entries)
    yield* validPartsOf(saved, await objectsOf(bucket, prefix, object), saved.startOffset);
}

/** The downloads that have the offsets from `from` to `end`, in order. The first one may begin earlier. */
export async function* savedRuns(
  bucket: SavedBucket,
  saved: SavedLog,
  { from, end }: ValidOffsets,
): AsyncGenerator<SavedRun> {
  const { store } = bucket;
  let next = from;
  const entries = from < saved.filesOffset ? await validObjects(bucket, saved) : [];
  const needed = entries.filter((entry) => entry.end > from);
  for await (const valid of singleObjects(bucket, saved, needed)) {
    if (valid.from > next || next >= end) break;
    if (valid.end <= next) continue;
    const { object } = valid;
    const epochEnd = saved.epochs.find(({ epoch }) => epoch > object.leaderEpoch)?.startOffset ?? Infinity;
    yield* objectRuns(bucket, { object, from: next, end: Math.min(end, valid.end) }, epochEnd);
    next = valid.end;
  }
  if (next < Math.min(end, saved.filesOffset))
    throw new RestoreError(`no object has offset ${next} any more`);
  for (const file of saved.files.between(next)) {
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
  for (const range of blockRanges(trailer.blocks, { from, end }))
    yield { end, download: () => downloadBlocks(bucket, object.key, range), outcomes };
}

async function downloadBlocks(
  { store, ports }: SavedBucket,
  key: string,
  { position, length, blocks }: BlockRange,
): Promise<Uint8Array> {
  const content = await store.download(key, [position, length], (bytes) => {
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
