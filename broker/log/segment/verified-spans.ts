// The offsets of a segment that this process has verified, and when. A span has the time of its oldest verification.

export interface VerifiedSpan {
  from: number;
  to: number;
  /** Each offset has a record: there is no gap and no transaction marker. */
  isDense: boolean;
  /** Monotonic time. */
  readonly atMs: number;
}

/** A span grows for this long. So its newest batches lose their trust early, by at most this time. */
const growthMs = 30_000;
const spansMax = 16;

export class VerifiedSpans {
  /** Oldest first. */
  #spans: VerifiedSpan[] = [];

  add(added: VerifiedSpan): void {
    const spans = this.#spans;
    for (let index = spans.length - 1; index >= 0; index--) {
      const span = spans[index]!;
      if (added.atMs - span.atMs >= growthMs) break;
      if (span.atMs > added.atMs || added.from > span.to || added.to < span.from) continue;
      span.from = Math.min(span.from, added.from);
      span.to = Math.max(span.to, added.to);
      span.isDense &&= added.isDense;
      return;
    }
    if (spans.push(added) > spansMax) spans.shift();
  }

  /** Returns how far the offsets from `from` on were verified after `oldestMs`. It stops looking at `limit`. */
  reach(from: number, limit: number, oldestMs: number): Pick<VerifiedSpan, 'to' | 'isDense'> {
    this.#spans = this.#spans.filter(({ atMs }) => atMs > oldestMs);
    const reached = { to: from, isDense: true };
    while (reached.to < limit) {
      const next = this.#spans.find((span) => span.from <= reached.to && reached.to < span.to);
      if (next === undefined) break;
      reached.to = next.to;
      reached.isDense &&= next.isDense;
    }
    return reached;
  }
}
