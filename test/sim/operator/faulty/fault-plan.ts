/**
 * Draws from a seed which requests and which watch events fail, and counts the faults. While `healed` is true, there are no new
 * faults. Earlier faults of an open watch (silence, a skipped event) remain.
 */
import type { Prng } from '../../../../common/base/prng.ts';

/** Faults of any request. */
export const requestFaults = [
  /** The connection breaks before a response. */
  'refused',
  'unauthorized',
  'forbidden',
  'throttled',
  'internal error',
  'unavailable',
  /** The server handles the request seconds later, even if the client no longer waits. */
  'late',
  /** The server handles the request at once, but the response takes seconds. */
  'answered late',
  'never answered',
  /** The server handles the request, then the connection breaks. */
  'answer lost',
  /** The server handles the request, and the connection breaks in the middle of the response. */
  'answer cut',
  'garbage',
] as const;

/** Additional faults of lists and watches. */
export const readFaults = ['gone', 'ended at once'] as const;

/** Faults at an event of a watch. */
export const streamFaults = [
  'cut',
  'cut midway',
  'repeated',
  'skipped',
  'error 410',
  'error 500',
  'garbage line',
  'unknown line',
  'silence',
  'end',
  'slow',
] as const;

export type RequestFault = (typeof requestFaults)[number] | (typeof readFaults)[number];
export type StreamFault = (typeof streamFaults)[number];

export class FaultPlan {
  healed = true;
  readonly counts: Map<string, number> = new Map();
  readonly #prng: Prng;
  /** Share of the requests and watch events that fail. */
  share = 0.3;
  /** Requests for the lease do not fail, so that one leader survives a long outage. */
  sparesLeases = false;
  /** Lists and watches do not fail. */
  sparesReads = false;
  /** Limits the faults of requests to these. */
  only: readonly RequestFault[] | undefined;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  get total(): number {
    let total = 0;
    for (const count of this.counts.values()) total += count;
    return total;
  }

  forRequest(isRead: boolean): RequestFault | undefined {
    const kinds: readonly RequestFault[] = isRead ? [...requestFaults, ...readFaults] : requestFaults;
    return this.#draw(this.only ?? kinds);
  }

  forEvent(): StreamFault | undefined {
    if (this.sparesReads) return undefined;
    return this.#draw(streamFaults);
  }

  /** Delay in milliseconds. A write with a longer delay could arrive after its lease has expired. */
  lateness(): number {
    return this.#prng.between(100, 4000);
  }

  between(low: number, high: number): number {
    return this.#prng.between(low, high);
  }

  #draw<T extends string>(kinds: readonly T[]): T | undefined {
    if (this.healed || !this.#prng.chance(this.share)) return undefined;
    const fault = this.#prng.pick(kinds);
    this.counts.set(fault, (this.counts.get(fault) ?? 0) + 1);
    return fault;
  }
}
