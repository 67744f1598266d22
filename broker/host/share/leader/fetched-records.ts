// The records that one fetch takes from one share partition, with the memory that holds them.

import type { Chunk } from '../../../../common/base/chunk.ts';
import { Claim, type ClaimTerms } from '../../../core/share/partition/claim.ts';
import type { DataBatch } from './share-log.ts';

/** What a fetch may still take from its partitions. */
export interface FetchBudget {
  records: number;
  bytes: number;
  /** True until it has a batch. The first one may be larger than `bytes`. */
  isEmpty: boolean;
  /** Nobody would get the records. */
  isCancelled: boolean;
}

export class FetchedRecords {
  readonly claim: Claim;
  readonly budget: FetchBudget;
  /** Batches. Each has an acquired record. */
  readonly parts: Uint8Array[] = [];
  readonly chunks: Chunk[] = [];
  bytes = 0;
  /** The next read begins here or later. */
  nextOffset = 0;
  reads = 0;
  hasFailed = false;
  #last: DataBatch | undefined;

  constructor(terms: ClaimTerms, budget: FetchBudget) {
    this.claim = new Claim(terms);
    this.budget = budget;
  }

  add(batch: DataBatch): void {
    const { bytes, start, length } = batch;
    const last = this.#last;
    const joinedBytes =
      last?.bytes === bytes && last.start + last.length === start ? this.parts.pop()!.length : 0;
    this.parts.push(bytes.subarray(start - joinedBytes, start + length));
    this.#last = batch;
    this.bytes += length;
    this.budget.bytes -= length;
    this.budget.isEmpty = false;
  }
}
