// Common part of simulated members of both protocols. Requests arrive in order, as on a connection, and some are lost. Timers of
// earlier attempts are ignored. A client can be paused, or killed without leaving the group.

import type { Prng } from '../../../common/base/prng.ts';
import type { GroupCommandName } from '../../../broker/core/group/group-machine.ts';
import type { Coordinator, Outcome } from './coordinator.ts';
import type { GroupLedger } from './group-ledger.ts';

export interface ClientOptions {
  readonly name: string;
  readonly groupInstanceId: string | null;
  /** Probability that a request never arrives. */
  readonly lossRate: number;
}

export const groupId = 'g';
/** Topic that all members subscribe to. */
export const topicName = 't';

export abstract class SimClient {
  protected readonly coordinator: Coordinator;
  protected readonly prng: Prng;
  protected readonly ledger: GroupLedger;
  memberId = '';
  state: 'joining' | 'stable' | 'dead' = 'joining';
  /** Position of each owned partition, by `topic:partition`. */
  owned: Map<string, number> = new Map();
  lossRate: number;
  /** Responses and timers of earlier attempts are ignored. */
  protected attempt = 0;
  #pausedUntilMs = 0;
  #arrivesMs = 0;

  constructor(coordinator: Coordinator, prng: Prng, ledger: GroupLedger, { lossRate }: ClientOptions) {
    this.coordinator = coordinator;
    this.prng = prng;
    this.ledger = ledger;
    this.lossRate = lossRate;
  }

  abstract get options(): ClientOptions;
  /** Generation or member epoch. */
  abstract get generation(): number;
  abstract start(): void;
  /** Leaves the group. The client is dead afterwards. */
  abstract leave(): void;

  kill(): void {
    this.state = 'dead';
    this.owned.clear();
  }

  pause(ms: number): void {
    this.#pausedUntilMs = this.coordinator.queue.nowMs + ms;
  }

  protected later(delayMs: number, run: () => void): void {
    const { attempt } = this;
    const fire = (): void => {
      if (this.state === 'dead' || attempt !== this.attempt) return;
      const waitMs = this.#pausedUntilMs - this.coordinator.queue.nowMs;
      if (waitMs > 0) this.coordinator.queue.after(waitMs, fire);
      else run();
    };
    this.coordinator.queue.after(delayMs, fire);
  }

  /** Sends a request. Requests stay in order. `reply` is called once, unless a new attempt has begun. */
  protected send(name: GroupCommandName, command: unknown, reply: (outcome: Outcome<never>) => void): void {
    const { queue } = this.coordinator;
    if (this.prng.chance(this.lossRate)) {
      this.later(3_000, () => reply('lost'));
      return;
    }
    this.#arrivesMs = Math.max(this.#arrivesMs, queue.nowMs + this.prng.below(30));
    const { attempt } = this;
    queue.after(this.#arrivesMs - queue.nowMs, () =>
      this.coordinator.request(name, command as never, (outcome) => {
        if (attempt === this.attempt) this.later(this.prng.below(30), () => reply(outcome as never));
      }),
    );
  }
}
