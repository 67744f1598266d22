// Tells whether a leader answers one fetcher, for the health report and for the log. It needs no timer and no
// request of its own. Time in which the fetcher waits for its own disk is no silence of the leader.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { Logger } from '../../../../common/port/logger.ts';

interface LeaderLinkPorts {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly logger: Logger;
}

/** A leader whose process has ended is replaced within this time, and needs no warning. */
const warningAfterMs = 2_000;
/** An older answer says nothing about the link. */
const answerValidMs = 2_000;

export class LeaderLink {
  readonly #leader: BrokerId;
  readonly #ports: LeaderLinkPorts;
  /** The time at which the oldest unanswered attempt should have ended. */
  #dueAt: number | undefined;
  #answeredAt = -Infinity;
  #hasWarned = false;

  constructor(leader: BrokerId, ports: LeaderLinkPorts) {
    this.#leader = leader;
    this.#ports = ports;
  }

  /** Time for which an answer is overdue. Undefined if nothing was asked lately. */
  get silentMs(): number | undefined {
    const now = this.#ports.clock.monotonic();
    if (this.#dueAt !== undefined) return Math.max(0, now - this.#dueAt);
    return now - this.#answeredAt < answerValidMs ? 0 : undefined;
  }

  /** A connect or a request begins. The leader may hold it for `waitMs`. */
  onAttempt(waitMs: number): void {
    this.#dueAt ??= this.#ports.clock.monotonic() + waitMs;
  }

  /** A new connection is no answer: a proxy, or the kernel of a frozen process, accepts it too. */
  onConnected(hasFailedBefore: boolean): void {
    if (!hasFailedBefore) this.#dueAt = undefined;
  }

  onAnswer(): void {
    this.#dueAt = undefined;
    this.#answeredAt = this.#ports.clock.monotonic();
    if (this.#hasWarned) this.#ports.logger.info('a leader answers fetches again', { leader: this.#leader });
    this.#hasWarned = false;
  }

  onFailure(reason: string): void {
    if (this.#hasWarned || (this.silentMs ?? 0) < warningAfterMs) return;
    this.#hasWarned = true;
    this.#ports.logger.warn('a leader does not answer fetches', { leader: this.#leader, reason });
  }

  /** The fetcher has nothing to ask at the moment. */
  onIdle(): void {
    this.#dueAt = undefined;
  }
}
