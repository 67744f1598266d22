/** The rate of each partition, from two earlier readings of its end offset. */
import { type OffsetGaps, offsetsBetween } from '../../../common/protocol/history/offset-gaps.ts';

/** A new reading is kept once in this time. So a rate covers between one and two windows. */
const windowMs = 15_000;
const windowMsMin = 500;

interface EndReading {
  readonly atMs: number;
  readonly end: number;
}

export class Rates {
  /** The two kept readings of each partition, the older one first, by topic id and partition number. */
  readonly #readings = new Map<string, (readonly [EndReading, EndReading])[]>();

  /**
   * Takes a reading, and returns the rate in offsets per second. The rate is undefined for the first reading, and after the log was
   * truncated.
   */
  update(topicId: string, partition: number, now: EndReading, gaps?: OffsetGaps): number | undefined {
    const readings = this.#readings.get(topicId) ?? [];
    this.#readings.set(topicId, readings);
    let pair = readings[partition];
    if (pair === undefined || now.end < pair[1].end) pair = [now, now];
    else if (now.atMs - pair[1].atMs >= windowMs) pair = [pair[1], now];
    readings[partition] = pair;
    const spanMs = now.atMs - pair[0].atMs;
    return spanMs < windowMsMin ? undefined : (1000 * offsetsBetween(gaps, pair[0].end, now.end)) / spanMs;
  }

  /** Estimates when `offset` was written, if that was after the older reading. */
  writtenAtMs(topicId: string, partition: number, offset: number, now: EndReading): number | undefined {
    const old = this.#readings.get(topicId)?.[partition]?.[0];
    if (old === undefined || offset < old.end || offset >= now.end) return undefined;
    return old.atMs + ((now.atMs - old.atMs) * (offset - old.end + 1)) / (now.end - old.end);
  }

  keepOnly(isKept: (topicId: string) => boolean): void {
    for (const topicId of this.#readings.keys()) if (!isKept(topicId)) this.#readings.delete(topicId);
  }
}
