// Downloads consecutive blocks of an object with one request, and verifies them.
//
// A *block* is a sequence of whole batches, and the smallest unit that can be verified. A `RangePlan` names
// the blocks of one download. See `docs/internals/formats.md#the-bucket`.

import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import { batchBaseOffset, batchBytes } from '../../../../common/protocol/record-batch.ts';
import { isIntactBlock, type ObjectBlock, type ObjectTrailer } from '../../bucket/rules/object-format.ts';
import { overlapping } from '../../../log/read/read-result.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import { type FoundObject, wrongBytes } from './object-finder.ts';

/** The blocks have all records of the offsets [from, end), and may have others around them. */
export interface RangePlan extends FoundObject {
  readonly blocks: readonly ObjectBlock[];
  /** The byte position of the first block in the object. */
  readonly position: number;
  readonly bytes: number;
  /** The aborted transactions that overlap these offsets. A `read_committed` consumer needs them with the batches. */
  readonly aborted: readonly AbortedTxn[];
}

/**
 * Plans the download of the block with `offset`, and of further blocks up to `bytesMax`. The plan has no block if
 * compaction removed all records from `offset` on before the upload.
 */
export function planRange(
  found: FoundObject,
  trailer: ObjectTrailer,
  offset: number,
  bytesMax: number,
): RangePlan {
  const blocks: ObjectBlock[] = [];
  let { from, end } = found;
  let position = 0;
  let bytes = 0;
  for (const block of trailer.blocks) {
    if (block.endOffset <= offset) {
      from = Math.max(from, block.endOffset);
      position += block.bytes;
      continue;
    }
    const last = blocks.at(-1);
    if (last !== undefined && (last.endOffset >= end || bytes + block.bytes > bytesMax)) {
      end = Math.min(end, last.endOffset);
      break;
    }
    blocks.push(block);
    bytes += block.bytes;
  }
  const aborted = overlapping(trailer.aborted, from, end);
  return { object: found.object, from, end, blocks, position, bytes, aborted };
}

/**
 * Downloads the plan into `into`. Resolves to the size of the batches that begin below `plan.end`. Rejects with
 * ObjectStoreError.
 */
export async function downloadRange(
  {
    calls,
    crc32c,
    timers,
  }: { readonly calls: BucketCalls; readonly crc32c: Crc32c; readonly timers: Timers },
  plan: RangePlan,
  into: Uint8Array,
): Promise<number> {
  if (plan.bytes > 0) await calls.get(plan.object.key, plan.position, into.subarray(0, plan.bytes));
  let at = 0;
  for (const block of plan.blocks) {
    if (at > 0 && timers.budget.isSpent()) await timers.budget.nextSlice();
    if (!isIntactBlock(into.subarray(at, at + block.bytes), block, crc32c)) throw wrongBytes();
    at += block.bytes;
  }
  // The last block may reach beyond `plan.end`. Its batches there are on the disk or not valid, so they are cut off.
  if ((plan.blocks.at(-1)?.endOffset ?? 0) <= plan.end) return plan.bytes;
  let length = 0;
  while (length < plan.bytes && batchBaseOffset(into, length) < plan.end) length += batchBytes(into, length);
  return length;
}
