// Back-pressure on producers. While too many bytes are queued for the disk, no Produce request starts, and its connection is not
// read. Connections that send other requests continue.

import type { Timers } from '../../../common/port/timers.ts';

export interface Admission {
  produceAllowed(): boolean;
  /** Calls `callback` once, when `produceAllowed` may be true again. Never calls it synchronously. */
  onAllowed(callback: () => void): void;
}

export const alwaysAdmit: Admission = {
  produceAllowed: () => true,
  onAllowed() {},
};

export interface PendingBytesLimit {
  readonly timers: Timers;
  readonly pendingBytes: () => number;
  readonly pendingBytesMax: number;
}

/** Time between two checks while producers wait. */
const recheckMs = 2;

/** Admits producers while few enough bytes wait for the disk. */
export class PendingBytesAdmission implements Admission {
  readonly #options: PendingBytesLimit;
  #waiting: (() => void)[] = [];

  constructor(options: PendingBytesLimit) {
    this.#options = options;
  }

  produceAllowed(): boolean {
    return this.#options.pendingBytes() < this.#options.pendingBytesMax;
  }

  onAllowed(callback: () => void): void {
    this.#waiting.push(callback);
    if (this.#waiting.length === 1) this.#recheckLater();
  }

  #recheckLater(): void {
    this.#options.timers.after(recheckMs, () => {
      if (!this.produceAllowed()) return this.#recheckLater();
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const callback of waiting) callback();
    });
  }
}
