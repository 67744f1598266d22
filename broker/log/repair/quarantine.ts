// The positions at which reads have found damage in a log. A position stays until a repair has read intact batches there, or until its
// segment leaves the log.

import type { CorruptLogError } from '../corrupt-log.ts';
import type { Segment } from '../segment/segment.ts';

export interface QuarantinedPosition {
  readonly segment: Segment;
  readonly position: number;
  readonly error: CorruptLogError;
}

/** The oldest report then makes room. A reader or the scrubber finds that damage again. */
const positionsMax = 64;

export class Quarantine {
  #positions: readonly QuarantinedPosition[] = [];

  /** The oldest report is first. */
  get positions(): readonly QuarantinedPosition[] {
    if (this.#positions.length > 0)
      this.#positions = this.#positions.filter(
        ({ segment, position }) => !segment.removed && position <= segment.size,
      );
    return this.#positions;
  }

  get size(): number {
    return this.positions.length;
  }

  /** Those for which another replica may have the right bytes. */
  get repairable(): QuarantinedPosition[] {
    return this.positions.filter(({ error }) => !error.isAsSent);
  }

  has({ path, position }: CorruptLogError): boolean {
    return this.positions.some((one) => one.error.path === path && one.position === position);
  }

  /** Returns false if the position is known. */
  add(segment: Segment, error: CorruptLogError): boolean {
    if (this.has(error)) return false;
    this.#positions = [...this.#positions, { segment, position: error.position, error }].slice(-positionsMax);
    return true;
  }

  remove(repaired: QuarantinedPosition): void {
    this.#positions = this.#positions.filter((one) => one !== repaired);
  }
}
