// A source of intact batches for a repair: another replica, or the bucket.

import type { BrokerId } from '../../../common/base/brand.ts';

export interface WantedOffsets {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The receiver may have removed aborted records, and may not know of their abort. So their batches must be empty. */
  readonly dropsAborted: boolean;
  /** No replica has a confirmed copy of the first batch. So one between two damaged batches will do, if it has the right checksum. */
  readonly takesUnconfirmed?: boolean;
}

export interface IntactBatches {
  /** Each element is one batch. They are all that the source has from the wanted start up to `endOffset`. */
  readonly batches: readonly Uint8Array[];
  readonly endOffset: number;
  /** The leader epoch of the offset before `endOffset`, or -1. */
  readonly leaderEpoch: number;
  /** The records below it are deleted. */
  readonly logStartOffset: number;
  /** `StoredPartition.compactionEnd`, or `unknownCompaction`. */
  readonly compactionEnd: number;
}

/** The source may have records that the replicas have removed, or lack others. Only its unchanged batches are of use. */
export const unknownCompaction = -1;

/** Resolves to undefined if the source does not answer. */
export type BatchSource = (wanted: WantedOffsets) => Promise<IntactBatches | undefined>;

/**
 * Appends the same sources again, as the last resort: they then give a batch between two damaged ones. Only a compacted log needs that,
 * because any other repairs those neighbours in place. First, each replica must have answered that it has no better copy.
 */
export function withUnconfirmed(
  sources: ReadonlyMap<BrokerId, BatchSource>,
  replicas: readonly BrokerId[],
  buckets: readonly BatchSource[] = [],
): BatchSource[] {
  const answeredAt = new Map<BrokerId, number>();
  const usual = [...sources].map(
    ([id, source]): BatchSource =>
      async (wanted) => {
        const answer = await source(wanted);
        const lacksIt = answer?.batches.length === 0 && answer.endOffset <= wanted.startOffset;
        answeredAt.set(id, lacksIt ? wanted.startOffset : -1);
        return answer;
      },
  );
  const lastResorts = [...sources.values()].map(
    (source): BatchSource =>
      async (wanted) =>
        replicas.every((id) => answeredAt.get(id) === wanted.startOffset)
          ? source({ ...wanted, takesUnconfirmed: true })
          : undefined,
  );
  return [...usual, ...buckets, ...lastResorts];
}
