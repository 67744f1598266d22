// Limits what the large Produce requests of all connections append in one turn of the event loop.
//
// Otherwise a turn grows with the number of producers. A round of replication takes several turns, and so does a heartbeat.
// The allowance follows the length of the turns, so it also shrinks while this broker has much to do as a follower.
// Requests that find it used up continue in later turns, in the order of their arrival.

import type { Clock } from '../../../../common/port/clock.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { ProduceRequest } from '../../../../common/protocol/generated/produce.ts';

/** The allowance aims at turns of this length. */
const turnMs = 25;
const allowanceMin = 16;
const allowanceMax = 2_048;
/** A request up to this cost is small. It does not count, and does not wait. */
const smallCostMax = 8;
const bytesPerUnit = 16 << 10;

/** Each batch costs one unit, and one more for each 16 KiB. */
function costOf({ topicData }: ProduceRequest): number {
  let cost = 0;
  for (const { partitionData } of topicData)
    for (const { records } of partitionData) cost += 1 + Math.floor((records?.length ?? 0) / bytesPerUnit);
  return cost;
}

export class AppendTurns {
  readonly #timers: Pick<Timers, 'atEndOfTurn'>;
  readonly #clock: Pick<Clock, 'monotonic'>;
  #allowance = allowanceMax;
  /** The cost of this turn. Its last request may exceed the allowance. */
  #used = 0;
  #beganMs = 0;
  /** A connection has one slice here at a time, so connections take turns. */
  readonly #waiting: { readonly request: ProduceRequest; resolve(): void }[] = [];

  constructor(timers: Pick<Timers, 'atEndOfTurn'>, clock: Pick<Clock, 'monotonic'>) {
    this.#timers = timers;
    this.#clock = clock;
  }

  /** Returns true, and counts the request, if it may be appended in this turn. */
  tryTake(request: ProduceRequest): boolean {
    const cost = costOf(request);
    if (cost <= smallCostMax) return true;
    if (this.#used >= this.#allowance) return false;
    if (this.#used === 0) {
      this.#beganMs = this.#clock.monotonic();
      this.#timers.atEndOfTurn(this.#onEndOfTurn);
    }
    this.#used += cost;
    return true;
  }

  /** Resolves when the request may be appended. Undefined if that is now. */
  take(request: ProduceRequest): Promise<void> | undefined {
    if (this.tryTake(request)) return undefined;
    return new Promise((resolve) => void this.#waiting.push({ request, resolve }));
  }

  readonly #onEndOfTurn = (): void => {
    const fitting = (this.#used * turnMs) / (this.#clock.monotonic() - this.#beganMs);
    // One turn changes it by a factor of two at most, because a garbage collection can make any turn long.
    const gradual = Math.min(Math.max(fitting, this.#allowance / 2), 2 * this.#allowance);
    this.#allowance = Math.min(Math.max(gradual, allowanceMin), allowanceMax);
    this.#used = 0;
    while (this.#waiting.length > 0 && this.tryTake(this.#waiting[0]!.request))
      this.#waiting.shift()!.resolve();
  };
}
