// What one leader knows about its source partition: the end, the lag in time, and how long the partition has had only forwarded writes.
// The leader claims only what it has seen in its own epoch. All times are those of the monotonic clock.
//
// A promotion waits until no client has written directly to the source cluster for some time (`quietMs`).

import { SourceEnds } from './source-ends.ts';

export interface AnswerTimes {
  readonly askedAt: number;
  readonly answeredAt: number;
}

export class CopyProgress {
  readonly #ends = new SourceEnds();
  /** The high watermark in the last answer. Undefined until the source cluster has answered. */
  sourceEnd: number | undefined;
  answeredAt: number = -Infinity;
  /** The copy was at the source's end then. */
  completeAt: number = -Infinity;
  /** All copied records that were not forwarded were written before this time. */
  #directBefore = -Infinity;

  onEnd(end: number, { askedAt, answeredAt }: AnswerTimes): void {
    // An earlier leader may have copied a record a moment ago.
    if (this.sourceEnd === undefined) this.#directBefore = answeredAt;
    this.sourceEnd = end;
    this.answeredAt = answeredAt;
    this.#ends.onEnd(end, askedAt, answeredAt);
  }

  /** The local log has the records below `logEnd`, and has committed those below `highWatermark`. */
  onCopied(logEnd: number, highWatermark: number): void {
    if (logEnd === this.sourceEnd) this.completeAt = this.answeredAt;
    this.#ends.forgetBelow(highWatermark);
  }

  /** The record at `offset` was copied, and no mirror has forwarded it. A record of a backlog counts as of its first sighting. */
  onDirectRecord(offset: number): void {
    this.#directBefore = Math.max(this.#directBefore, this.#ends.writtenBefore(offset) ?? this.answeredAt);
  }

  /** The record at `offset` was written after this time. Undefined if it existed before the first answer. */
  writtenAfter(offset: number): number | undefined {
    return this.#ends.writtenAfter(offset);
  }

  /** The record at `offset` was written before this time. Undefined if no answer had it yet. */
  writtenBefore(offset: number): number | undefined {
    return this.#ends.writtenBefore(offset);
  }

  /**
   * The age of the oldest record that the local cluster has not committed; -1 if it is unknown. `backlogAgeMs` is the age of the last copied
   * record by its timestamp. It counts only for records that existed before the first answer.
   */
  lagMs(highWatermark: number, backlogAgeMs: number, now: number): number {
    if (this.sourceEnd === undefined) return -1;
    const seenAt = this.#ends.writtenBefore(highWatermark);
    if (seenAt === undefined) return 0;
    const isBacklog = this.#ends.writtenAfter(highWatermark) === undefined;
    return Math.ceil(Math.max(now - seenAt, isBacklog ? backlogAgeMs : 0));
  }

  /** The lag while the source cluster is not asked or does not answer: it may have got a record right after the last request. */
  possibleLagMs(highWatermark: number, now: number): number {
    const after = this.#ends.writtenAfter(highWatermark);
    return after === undefined ? -1 : Math.ceil(now - after);
  }

  /**
   * The time without a record that was not forwarded, up to the last answer; -1 if it is unknown. Without forwarding, the records that
   * are not copied yet count too.
   */
  quietMs(logEnd: number, forwardsWrites: boolean): number {
    const { sourceEnd } = this;
    if (sourceEnd === undefined) return -1;
    const hasUncopiedDirect = !forwardsWrites && sourceEnd > logEnd;
    const uncopiedBefore = hasUncopiedDirect ? this.#ends.writtenBefore(sourceEnd - 1) : undefined;
    return Math.floor(this.answeredAt - Math.max(this.#directBefore, uncopiedBefore ?? -Infinity));
  }
}
