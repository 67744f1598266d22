/** The committed offsets of a consumer group, as its members know them. A committed offset never goes back. */
import { Violation } from '../../support/violation.ts';

export class CommittedPositions {
  readonly #acknowledged = new Map<number, number>();

  /** The highest offset of the partition whose commit was acknowledged. */
  of(partition: number): number {
    return this.#acknowledged.get(partition) ?? 0;
  }

  acknowledged(partition: number, offset: number): void {
    this.#acknowledged.set(partition, Math.max(offset, this.of(partition)));
  }

  /** The coordinator has told `offset`. When the client asked, `before` was acknowledged. */
  fetched(partition: number, offset: number, before: number): void {
    if (offset < before)
      throw new Violation(`the committed offset of partition ${partition} is ${offset}, and was ${before}`);
  }
}
