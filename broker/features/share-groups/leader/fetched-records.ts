// The records that one fetch takes from one share partition, with the memory that holds them.

import type { Chunk } from '../../../../common/base/chunk.ts';
import { Claim, type ClaimTerms } from '../rules/partition/claim.ts';
import type { DataBatch } from './share-log.ts';

/** The records and bytes that a fetch may still take. All partitions of the fetch share one budget. */
export interface FetchBudget {
  records: number;
  bytes: number;
  /** True until the fetch has a batch. The first batch may be larger than `bytes`, so that a large one cannot block the member. */
  isEmpty: boolean;
  /** True if the fetch was cancelled. It then locks no more records, because the member might never get them. */
  isCancelled: boolean;
}

export class FetchedRecords {
  /** The offsets that this fetch has locked for the member, with their delivery counts. */
  readonly claim: Claim;
  readonly budget: FetchBudget;
  /** The bytes for the response. Each part is one or more record batches, and each batch has an acquired record. */
  parts: Uint8Array[] = [];
  /** The buffers that hold `parts`. They must be released after the response. */
  chunks: Chunk[] = [];
  bytes = 0;
  /** The next read of the log begins at this offset or later. */
  nextOffset = 0;
  /** Number of reads of the log so far. `shareLimits.readsPerFetch` limits it. */
  reads = 0;
  /** True if a read of the log has failed. */
  hasFailed = false;
  #last: DataBatch | undefined;

  constructor(terms: ClaimTerms, budget: FetchBudget) {
    this.claim = new Claim(terms);
    this.budget = budget;
  }

  /** Adds a batch. If it follows the previous one in the same buffer, the two become one part. */
  add(batch: DataBatch): void {
    const { bytes, start, length } = batch;
    const last = this.#last;
    const isAdjacent = last?.bytes === bytes && last.start + last.length === start;
    const joinedBytes = isAdjacent ? this.parts.pop()!.length : 0;
    this.parts.push(bytes.subarray(start - joinedBytes, start + length));
    this.#last = batch;
    this.bytes += length;
    this.budget.bytes -= length;
    this.budget.isEmpty = false;
  }
}
