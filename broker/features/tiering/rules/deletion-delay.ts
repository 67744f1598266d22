// Delays the deletion of the objects below the log start by `file.delete.delay.ms`. Readers may still download them, and a replica that has
// just joined the ISR may not know the start yet.
//
// The *confirmed start* is the log start offset that every replica which can be elected has. It falls to 0 while that is unknown.

export class DeletionDelay {
  /** The confirmed start as it was at least one delay ago. */
  #aged = 0;
  /** Becomes `#aged` when the delay has passed. */
  #aging = { offset: 0, since: -Infinity };

  tick(now: number, confirmedStart: number, delayMs: number): void {
    if (now - this.#aging.since < delayMs) return;
    this.#aged = this.#aging.offset;
    if (confirmedStart !== this.#aged) this.#aging = { offset: confirmedStart, since: now };
  }

  /** Objects that end at or below the result may be deleted. */
  deletableBelow(confirmedStart: number): number {
    return Math.min(this.#aged, confirmedStart);
  }
}
