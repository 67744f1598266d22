// Limits what the large Produce requests of all connections append in one turn of the event loop.
//
// Otherwise a turn grows with the number of their producers. A round of replication takes several turns, and so does a heartbeat.
// The allowance follows the length of the turns, so it also shrinks while this broker has much to do as a follower.
// Requests that find it used up continue in later turns, in the order of their arrival.

import type { Clock } from '../../../../common/port/clock.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { ProduceRequest } from '../../../../common/protocol/generated/produce.ts';

/** The allowance aims at turns of this length. */
const turnMs = 25;
/** Other work can make each turn long, and must not stop the large producers. */
const allowanceMin = 128;
const allowanceMax = 2_048;
/** A request up to this cost is small. It does not count, and does not wait. */
const smallCostMax = 8;
const bytesPerUnit = 16 << 10;

export function recordBytesOf({ topicData }: ProduceRequest): number {
  let bytes = 0;
  for (const { partitionData } of topicData)
    for (const { records } of partitionData) bytes += records?.length ?? 0;
  return bytes;
}

/** Each partition costs one unit, and so do 16 KiB. Joined requests name their partition several times in a row. */
function costOf(request: ProduceRequest): number {
  let cost = Math.floor(recordBytesOf(request) / bytesPerUnit);
  for (const { partitionData } of request.topicData) {
    let last: number | undefined;
    for (const { index } of partitionData) {
      if (index !== last) cost++;
      last = index;
    }
  }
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

  get isUsedUp(): boolean {
    return this.#used >= this.#allowance;
  }

  /** Returns true, and counts the request, if it may be appended in this turn. */
  tryTake(request: ProduceRequest): boolean {
    const cost = costOf(request);
    if (cost <= smallCostMax) return true;
    if (this.isUsedUp) return false;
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
