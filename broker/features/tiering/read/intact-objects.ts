// Reads batches that are still on this disk from the bucket, for the repair of a damaged segment.

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../../common/protocol/record-batch.ts';
import { isCompacted } from '../../../log/log-config.ts';
import {
  type IntactBatches,
  unknownCompaction,
  type WantedOffsets,
} from '../../../log/repair/batch-source.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import { type FoundObject, ObjectFinder } from './object-finder.ts';
import { downloadRange, planRange } from './range-download.ts';
import type { RemoteReaderOptions } from './remote-reader.ts';

const listedKeys = 100;

/** Downloads one block. Rejects with ObjectStoreError. */
async function batchesOf(
  options: RemoteReaderOptions,
  found: FoundObject,
  wanted: WantedOffsets,
): Promise<Uint8Array[]> {
  const plan = planRange(
    found,
    await new ObjectFinder(options).trailerOf(found.object),
    wanted.startOffset,
    0,
  );
  const bytes = new Uint8Array(plan.bytes);
  const length = await downloadRange(options, plan, bytes);
  const batches: Uint8Array[] = [];
  for (let at = 0; at < length && batchBaseOffset(bytes, at) < wanted.endOffset; at += batchBytes(bytes, at))
    if (batchLastOffset(bytes, at) >= wanted.startOffset)
      batches.push(bytes.slice(at, at + batchBytes(bytes, at)));
  return batches;
}

function ignoreStoreError(error: unknown): undefined {
  if (error instanceof ObjectStoreError) return undefined;
  throw error;
}

/** Resolves to undefined if no intact object has the first offset, or if the bucket does not answer. */
export async function readIntactObject(
  options: RemoteReaderOptions,
  wanted: WantedOffsets,
): Promise<IntactBatches | undefined> {
  const { calls, log, prefix } = options;
  const { startOffset } = wanted;
  const listing = await calls.objects(prefix, startOffset, listedKeys).next().catch(ignoreStoreError);
  for (const object of listing?.value ?? []) {
    const valid = validOffsets(object, log.epochs.starts, 0);
    if (valid === undefined || startOffset < valid.from || startOffset >= valid.end) continue;
    const batches = await batchesOf(options, { object, ...valid }, wanted).catch(ignoreStoreError);
    if (batches === undefined) continue;
    // An object may have old records whose tombstone all replicas have removed since.
    const compactionEnd = isCompacted(log.config) || wanted.dropsAborted ? unknownCompaction : 0;
    return { batches, endOffset: startOffset, leaderEpoch: -1, logStartOffset: 0, compactionEnd };
  }
  return undefined;
}
