// Estimates sizes, times and offsets of the records that are only in the bucket, for group lag, forecasts of loss and
// order barriers. Those callers poll. So no method waits for the bucket, and a repeated question causes no second
// request.
//
// A leader has a summary of its objects. A follower lists them at the first question, and newer ones only when a question needs them.
//
// A method returns undefined while the answer is unknown. The terms are in `docs/internals/glossary.md`.

import type { Clock } from '../../../../common/port/clock.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { ObjectSummary, partOf, spanOf } from '../../bucket/rules/object-summary.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { type ColdReader, findDataStart } from '../../../log/read/data-end.ts';
import type { RemoteEstimates } from '../../../log/read/read-result.ts';
import type { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';

export interface ObjectEstimatesOptions {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly calls: BucketCalls;
  readonly log: PartitionLog;
  readonly prefix: string;
  /** Limits the listings and reads of all logs. */
  readonly lookups: ConcurrencyLimit;
  readonly reader: ColdReader;
  /** Returns the leader's manager of the objects, which has their summary. Returns undefined on a follower. */
  readonly manager: () => { readonly summary: ObjectSummary | undefined } | undefined;
}

const retryMs = 30_000;
const startsMax = 64;

export class ObjectEstimates implements RemoteEstimates {
  readonly #options: ObjectEstimatesOptions;
  /** A follower's own listing. `summary` has all objects below `end`, and holds until the log is truncated again. */
  #listed = { summary: new ObjectSummary(), end: 0, truncations: -1 };
  /** The earliest time of the next listing. Infinity while one runs. */
  #listAt = -Infinity;
  /**
   * The cached results of `findDataStart`, by the offset at which the search began. `askAt` is the time to repeat a
   * search that has failed.
   */
  readonly #starts = new Map<number, { start: number; askAt: number }>();

  constructor(options: ObjectEstimatesOptions) {
    this.#options = options;
  }

  /** The size of the records from `offset` up to the local start. */
  bytesFrom(offset: number): number | undefined {
    const { localStartOffset } = this.#options.log;
    return this.#summary(localStartOffset)
      ?.spans.filter(({ from, end }) => end > offset && from < localStartOffset)
      .map((span) => partOf(span, Math.max(span.from, offset), Math.min(span.end, localStartOffset)))
      .reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The newest timestamp of the objects around `offset`, or -1, and the time from which their retention counts. */
  timesAt(offset: number): { readonly maxTimestamp: number; readonly time: number } | undefined {
    return this.#summary(offset + 1)?.spans.find(({ from, end }) => from <= offset && offset < end);
  }

  /**
   * Returns the offset from which [from, limit) has only transaction markers. Consumers never get those, so they must
   * not count as lag. Offsets that no object has count as data.
   */
  dataEnd(from: number, limit: number): number | undefined {
    const summary = this.#summary(limit);
    if (summary === undefined) return undefined;
    const last = summary.spans.findLast((span) => span.from < limit && span.dataEnd > span.from);
    const missingEnd = summary.gaps(from, limit).at(-1)?.end ?? from;
    return Math.min(limit, Math.max(last?.dataEnd ?? from, missingEnd));
  }

  /**
   * Returns the first offset from `from` on that is neither a transaction marker nor aborted. The search runs in the
   * background, and offsets count as data until it has read them.
   */
  dataStart(from: number): number {
    const { log, clock } = this.#options;
    let start = from;
    // Follows the cached results until one leads no further.
    while (log.isRemote(start)) {
      if ((this.#starts.get(start)?.askAt ?? 0) <= clock.monotonic()) void this.#findStart(start);
      const next = this.#starts.get(start)!.start;
      if (next <= start) return next;
      start = next;
    }
    return start;
  }

  async #findStart(from: number): Promise<void> {
    const { log, clock, lookups, reader } = this.#options;
    const finding = { start: from, askAt: Infinity };
    if (this.#starts.size >= startsMax) this.#starts.delete(this.#starts.keys().next().value!);
    this.#starts.set(from, finding);
    const { start, isRead } = await lookups.run(() => findDataStart(reader, log, from, log.localStartOffset));
    finding.start = start;
    // `isRead` is false if the batches could not be read.
    if (!isRead) finding.askAt = clock.monotonic() + retryMs;
  }

  /**
   * Returns a summary with the objects below the offset `needed`. Without one, it returns undefined, and a follower
   * begins a listing.
   */
  #summary(needed: number): ObjectSummary | undefined {
    const { log, clock, manager } = this.#options;
    const objects = manager();
    if (objects !== undefined) return objects.summary;
    // After a truncation, other objects may be valid.
    if (this.#listed.truncations !== log.truncations)
      this.#listed = { summary: new ObjectSummary(), end: 0, truncations: log.truncations };
    const { summary, end } = this.#listed;
    summary.forgetBelow(log.logStartOffset);
    if (end >= needed) return summary;
    if (clock.monotonic() >= this.#listAt) void this.#list();
    return undefined;
  }

  async #list(): Promise<void> {
    const { log, clock, calls, prefix, lookups } = this.#options;
    const listed = this.#listed;
    this.#listAt = Infinity;
    try {
      await lookups.run(async () => {
        const { localStartOffset } = log;
        const { summary } = listed;
        for await (const page of calls.objectsInSteps(prefix, Math.max(listed.end, log.logStartOffset))) {
          const history = log.epochs.starts;
          for (const object of page) {
            const valid = validOffsets(object, history, log.logStartOffset);
            if (valid !== undefined && object.isWhole)
              summary.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
          }
        }
        listed.end = summary.coveredAround(localStartOffset).end;
      });
      this.#listAt = -Infinity;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.#listAt = clock.monotonic() + retryMs;
    }
  }
}
