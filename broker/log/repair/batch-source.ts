// A source of intact batches for a repair: another replica, or the bucket.

export interface WantedOffsets {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The receiver may have removed aborted records, and may not know of their abort. So their batches must be empty. */
  readonly dropsAborted: boolean;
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
