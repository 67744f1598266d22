/** Values of the last hour for many keys, in fixed memory for each key. */

const spanMs = 3_600_000;
/** The most keys that have a history. Further keys get none, so that memory is bounded. */
const keysMax = 20_000;

export interface SampledSeries {
  readonly timesMs: number[];
  /** The value at each time, or null where it was unknown. */
  readonly values: (number | null)[];
}

export class History {
  readonly #stepMs: number;
  /** The times of the points, in a ring buffer. Each array of `#values` uses the same slots, with NaN for an unknown value. */
  readonly #timesMs: Float64Array;
  readonly #values = new Map<string, Float32Array>();
  #count = 0;

  constructor(stepMs: number) {
    this.#stepMs = stepMs;
    this.#timesMs = new Float64Array(spanMs / stepMs);
  }

  /** Keeps at most one point in each step. A key without any value in the last hour is forgotten. */
  record(atMs: number, read: () => Iterable<readonly [string, number | undefined]>): void {
    const size = this.#timesMs.length;
    if (this.#count > 0 && Math.abs(atMs - this.#newestMs()) < this.#stepMs) return;
    const known = [...read()].filter(([, value]) => value !== undefined);
    if (known.length === 0 && this.#values.size === 0) return;
    const slot = this.#count % size;
    this.#count++;
    this.#timesMs[slot] = atMs;
    for (const values of this.#values.values()) values[slot] = NaN;
    for (const [key, value] of known) {
      if (!this.#values.has(key) && this.#values.size < keysMax)
        this.#values.set(key, new Float32Array(size).fill(NaN));
      const values = this.#values.get(key);
      if (values !== undefined) values[slot] = value!;
    }
    for (const [key, values] of this.#values) if (values.every(Number.isNaN)) this.#values.delete(key);
  }

  /** Forgets the other keys now, and not after an hour without values. A deleted topic or group needs no history. */
  keepOnly(isKept: (key: string) => boolean): void {
    for (const key of this.#values.keys()) if (!isKept(key)) this.#values.delete(key);
  }

  /** Returns the points of a key, oldest first. All keys have the same times. */
  of(key: string): SampledSeries {
    const size = this.#timesMs.length;
    const series: SampledSeries = { timesMs: [], values: [] };
    const values = this.#values.get(key);
    for (let at = Math.max(0, this.#count - size); at < this.#count; at++) {
      const timeMs = this.#timesMs[at % size]!;
      if (timeMs < this.#newestMs() - spanMs) continue;
      const value = values?.[at % size] ?? NaN;
      series.timesMs.push(timeMs);
      series.values.push(Number.isNaN(value) ? null : Number(value.toPrecision(7)));
    }
    return series;
  }

  #newestMs(): number {
    return this.#timesMs[(this.#count - 1) % this.#timesMs.length]!;
  }
}
