// Turns the batches of a saved partition into those of a restored topic. Each record keeps its offset, its timestamp and its bytes.
//
// - A batch loses its producer. The producer may still run, and its next batch would count as a duplicate, or as out of order.
// - A batch of a transaction needs a producer id, because consumers find aborted records by it. It gets an id that no producer has.
// - A transaction in an object may have lost its marker, and the next marker of its producer would then decide it. So its committed batches
//   become plain ones. Its aborted batches are left out if the marker may be lost.

import type { Crc32c } from '../../../../../common/port/checksum.ts';
import { laneSize } from '../../../../../common/protocol/fold.ts';
import type { AbortedTxn } from '../../../../../common/protocol/generated/record/aborted-txn.ts';
import {
  attribute,
  batchBaseOffset,
  batchHeader,
  type BatchHeader,
  batchHeaderBytes,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  buildBatch,
  crcStart,
  isControlBatch,
  isTransactionalBatch,
  setBatchCrc,
} from '../../../../../common/protocol/record-batch.ts';

/**
 * Each transaction in an object has ended. But its marker may come after the object, and a restore or an unclean
 * election may have lost that marker.
 */
export interface ObjectOutcomes {
  readonly aborted: readonly AbortedTxn[];
  /** The start of the next leader epoch. The log has all markers below it. */
  readonly epochEnd: number;
}

/**
 * Producer ids are divided into ranges of `laneSize`, called lanes. The controller assigns ids from 0 upwards, and
 * never reaches the upper half of a lane. Restored batches use that half. Lanes exist for topics that lose partitions:
 * the batches of a closed partition get producer ids in another lane.
 */
const unusedIds = laneSize / 2;
const noProducer = { producerId: -1, producerEpoch: -1, baseSequence: -1 } as const;

/**
 * Maps a producer id to one that is never assigned. If a restored topic is restored again, the older and the newer
 * batches of a producer get the same id. That does no harm, because the first restore has ended all transactions of the
 * older batches.
 */
const restoredProducerId = (id: number): number => (id % laneSize < unusedIds ? id + unusedIds : id);

/** Builds a batch, and sets its checksum. */
function sealed(header: BatchHeader, payload: Uint8Array, crc32c: Crc32c): Uint8Array {
  const batch = buildBatch(header, payload);
  setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
  return batch;
}

/**
 * `batch` must be verified, because the result gets a new checksum that would hide damage. Returns undefined if the
 * batch is left out. `outcomes` is undefined unless the batch comes from an object of tiered storage. It has the
 * aborted transactions of that object, and `epochEnd`, the start of the next leader epoch. Only markers below
 * `epochEnd` are surely in the log.
 */
export function restoredBatch(
  batch: Uint8Array,
  { leaderEpoch, outcomes }: { readonly leaderEpoch: number; readonly outcomes: ObjectOutcomes | undefined },
  crc32c: Crc32c,
): Uint8Array | undefined {
  const header = { ...batchHeader(batch, 0), leaderEpoch };
  const payload = batch.subarray(batchHeaderBytes);
  const asPlain = (): Uint8Array =>
    sealed(
      { ...header, ...noProducer, attributes: header.attributes & ~attribute.transactional },
      payload,
      crc32c,
    );
  if (!isTransactionalBatch(batch, 0)) return asPlain();
  const producerId = batchProducerId(batch, 0);
  if (outcomes !== undefined && !isControlBatch(batch, 0)) {
    const offset = batchBaseOffset(batch, 0);
    const aborted = outcomes.aborted.find(
      (one) => Number(one.producerId) === producerId && one.firstOffset <= offset && offset <= one.lastOffset,
    );
    if (aborted === undefined) return asPlain();
    if (aborted.lastOffset >= outcomes.epochEnd) return undefined;
  }
  return sealed({ ...header, producerId: restoredProducerId(producerId) }, payload, crc32c);
}

/** Tells how a saved batch fits a new log that ends at `logEnd`, and whose records begin at `startOffset`. */
export function fitOf(
  batch: Uint8Array,
  logEnd: number,
  startOffset: number,
): 'continues' | 'needless' | 'conflicts' {
  if (batchLastOffset(batch, 0) < Math.max(logEnd, startOffset)) return 'needless';
  if (batchBaseOffset(batch, 0) >= logEnd) return 'continues';
  // Compaction may have merged empty batches between the times of two point files. The rest of such a batch counts as a gap.
  return batchRecordsCount(batch, 0) === 0 ? 'needless' : 'conflicts';
}
