// Lends the reserved descriptors that the broker does not use to the connections of clients.
//
// The loan follows from a count of the open files of the process, and leaves a margin for those that it opens before the next count.
// The cache of segments does not take a loan back. It works with fewer files, so it only stops growing.

import { Budget } from './budget.ts';
import type { BudgetTable } from './budget-table.ts';

export class OpenFiles {
  /** The budget `descriptors`. */
  readonly ofClients: Budget = new Budget(() => Math.max(this.#ownShare, this.#left()));
  /** The files that the cache of segments has open. */
  segments: () => number = () => 0;
  /** Descriptors that are never lent, because the clients of another port can take them all between two counts. */
  withheld = 0;
  readonly margin: number;
  readonly #ownShare: number;
  readonly #limit: number;
  readonly #segmentsMin: number;
  /** All files but those of clients and segments, at the last count. */
  #others = Infinity;

  constructor({ limits, files, shares }: BudgetTable) {
    this.#ownShare = shares.descriptors.max;
    this.#limit = limits.openFiles;
    this.#segmentsMin = Math.ceil(files.segments / 4);
    this.margin = Math.max(64, files.peers);
  }

  onCount(open: number): void {
    this.#others = open - this.ofClients.used - this.segments();
  }

  /** False if clients have borrowed the place of a further segment. */
  hasRoomForSegment(): boolean {
    const { used, room } = this.ofClients;
    return used <= this.#ownShare || room > 0 || this.segments() < this.#segmentsMin;
  }

  #left(): number {
    const segments = Math.max(this.#segmentsMin, this.segments());
    return this.#limit - this.margin - this.withheld - this.#others - segments;
  }
}
