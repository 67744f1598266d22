// Pending fetches on the leader of the quorum. Each is answered when the leader has something new for it, or after its `maxWaitMs`.

import type { RaftFetchRequest } from '../../core/raft/messages.ts';
import type { Timers } from '../../../common/port/timers.ts';

interface HeldFetch {
  readonly request: RaftFetchRequest;
  readonly release: () => void;
}

export class HeldFetches {
  readonly #timers: Timers;
  #held: HeldFetch[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Resolves when the fetch can be answered. */
  hold(request: RaftFetchRequest, maxWaitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#timers.after(maxWaitMs, () => held.release());
      const held: HeldFetch = {
        request,
        release: () => {
          timer.cancel();
          this.#held = this.#held.filter((one) => one !== held);
          resolve();
        },
      };
      this.#held.push(held);
    });
  }

  release(hasNews: (request: RaftFetchRequest) => boolean): void {
    for (const held of this.#held) if (hasNews(held.request)) held.release();
  }
}
