// Remembers when a leader has seen which end of a source partition. These observations bound the time at which each record was written.
// Timestamps could not do that, because producers choose them. All times are those of the monotonic clock.

interface SeenEnd {
  readonly end: number;
  /** The first answer with this end arrived then. So all records before the end were written earlier. */
  readonly firstSeenAt: number;
  /** The last request that got this end was sent then. So all records from the end on were written later. */
  lastAskedAt: number;
}

/** With more ends, some are dropped. That makes both bounds less tight, but never wrong. */
const endsMax = 32;

export class SourceEnds {
  readonly #seen: SeenEnd[] = [];

  onEnd(end: number, askedAt: number, answeredAt: number): void {
    const last = this.#seen.at(-1);
    // A new leader of the source partition may report a lower end for a moment.
    if (last !== undefined && end < last.end) return;
    if (last?.end === end) last.lastAskedAt = askedAt;
    else this.#seen.push({ end, firstSeenAt: answeredAt, lastAskedAt: askedAt });
    if (this.#seen.length > endsMax) this.#dropDensest();
  }

  #dropDensest(): void {
    const seen = this.#seen;
    const spanAround = (index: number): number => seen[index + 1]!.firstSeenAt - seen[index - 1]!.lastAskedAt;
    let densest = 1;
    for (let index = 2; index < seen.length - 1; index++)
      if (spanAround(index) < spanAround(densest)) densest = index;
    seen.splice(densest, 1);
  }

  /** Nobody will ask about the offsets below `offset` any more. */
  forgetBelow(offset: number): void {
    while (this.#seen.length > 1 && this.#seen[1]!.end <= offset) this.#seen.shift();
  }

  /** The record at `offset` was written after this time. Undefined if it existed before the first answer. */
  writtenAfter(offset: number): number | undefined {
    return this.#seen.findLast(({ end }) => end <= offset)?.lastAskedAt;
  }

  /** The record at `offset` was written before this time. Undefined if no answer had it yet. */
  writtenBefore(offset: number): number | undefined {
    return this.#seen.find(({ end }) => end > offset)?.firstSeenAt;
  }
}
