// Limits the load of compaction: a few milliseconds of the event loop at a time, and a maximum of bytes per second. Between two
// pauses, the work holds the loop for `turnMsMax` plus one step. On an idle loop it continues in the next turn; on a busy loop the
// pause is longer.

import type { Clock } from '../../../common/port/clock.ts';

/** The cleaning was cancelled: the log was deleted or changed, or the broker stops. The unfinished copy is discarded. */
export class CleaningAborted extends Error {
  override readonly name = 'CleaningAborted';
}

export interface PacerOptions {
  readonly clock: Clock;
  /** Resolves in a later turn, after at least `ms`. With 0, the loop first serves all other events that are ready. */
  readonly pause: (ms: number) => Promise<void>;
  /** Limit for reads and writes together. */
  readonly bytesPerSecond: () => number;
  /** Checked after every pause. */
  readonly isAborted: () => boolean;
}

const turnMsMax = 1;
/** If a pause of 0 ms takes longer than this, the loop is busy, and a pause of `busyRestMs` follows. */
const busyMsMin = 0.5;
const busyRestMs = 1;
/** Minimum pause for throttling. Shorter ones accumulate, since they are not worth a timer. */
const throttleMsMin = 5;
/** Maximum length of one pause, so that a stop of the broker does not wait longer. */
const pauseMsMax = 200;

export class Pacer {
  readonly #options: PacerOptions;
  #turnBeganAt: number;
  #throttleMs = 0;

  constructor(options: PacerOptions) {
    this.#options = options;
    this.#turnBeganAt = options.clock.monotonic();
  }

  /** Adds bytes that were read or written to the throttled amount. The next `rest` waits for them. */
  spend(bytes: number): void {
    this.#throttleMs += (bytes / Math.max(1, this.#options.bytesPerSecond())) * 1000;
  }

  get isDue(): boolean {
    return (
      this.#throttleMs >= throttleMsMin || this.#options.clock.monotonic() - this.#turnBeganAt >= turnMsMax
    );
  }

  /** Pauses when the time slice or the byte rate is used up. Rejects with CleaningAborted. */
  async rest(): Promise<void> {
    if (this.isDue) await this.#rest();
    this.check();
  }

  async #rest(): Promise<void> {
    if (this.#throttleMs < throttleMsMin) await this.#yieldTurn();
    else await this.#throttle();
    this.#turnBeganAt = this.#options.clock.monotonic();
  }

  async #yieldTurn(): Promise<void> {
    if ((await this.#pause(0)) > busyMsMin) await this.#pause(busyRestMs);
  }

  async #throttle(): Promise<void> {
    while (this.#throttleMs >= throttleMsMin) {
      const waitedMs = await this.#pause(Math.min(pauseMsMax, this.#throttleMs));
      this.#throttleMs = Math.max(0, this.#throttleMs - waitedMs);
      if (this.#options.isAborted()) return;
    }
  }

  /** Resolves with the actual duration in milliseconds. */
  async #pause(ms: number): Promise<number> {
    const { clock, pause } = this.#options;
    const began = clock.monotonic();
    await pause(ms);
    return Math.max(0, clock.monotonic() - began);
  }

  /** Throws CleaningAborted when the cleaning was cancelled. Must be called after every await. */
  check(): void {
    if (this.#options.isAborted()) throw new CleaningAborted('compaction was interrupted');
  }
}
