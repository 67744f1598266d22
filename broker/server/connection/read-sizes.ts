// Limits the connections that read into the large buffer of the network. A socket chooses its buffer long before its bytes arrive,
// and the broker must keep what it has read. So all connections together must not be able to read more than their budget at once.

import { connectionLimits } from '../../../common/peer/limits.ts';
import type { Budget } from '../../budget/budget.ts';

const largeReadBytes = 256 << 10;

export class ReadSizes {
  readonly smallBuffer: Uint8Array = new Uint8Array(32 << 10);
  readonly #budget: Budget;
  readonly #withLargeReads = new Set<object>();

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Undefined: it may use the large buffer until its end. Half of these places are for connections that have filled the small one. */
  bufferFor(connection: object, hasFilled: boolean): Uint8Array | undefined {
    const places = Math.min(this.#budget.limit / 4, connectionLimits.receiveBudgetBytes) / largeReadBytes;
    if (this.#withLargeReads.size >= (hasFilled ? places : places / 2)) return this.smallBuffer;
    this.#withLargeReads.add(connection);
    return undefined;
  }

  remove(connection: object): void {
    this.#withLargeReads.delete(connection);
  }
}
