// Chooses the size and the wait of the fetches to one source broker, and the pause between them. All times are those of the monotonic clock.
//
// A fetch leaves out the partitions that wait for their disk or for a check.

/** With its headers, a response fits into a chunk of 8 MiB. */
const responseBytesMax = (8 << 20) - (256 << 10);
/** For a slow link, and while the followers are behind. */
const responseBytesMin = 256 << 10;
/** The size of responses adapts, so that one takes about this long at most. */
const slowResponseMs = 4_000;
const maxWaitMs = 500;
const throttleMsMax = 30_000;
/** A fetch cannot be interrupted. So while partitions are left out, the fetcher waits itself, and the source broker answers at once. */
export const localWaitMs = 25;
/** A long wait would delay the partitions that are left out. So it is used with them only after they have been left out for this time. */
const leftOutMs = 1_000;
/** Each fetch costs time for each of its partitions. Without a backlog, this interval for each partition bounds that cost. */
const intervalMsPerPartition = 0.005;

interface FinishedFetch {
  readonly partitions: number;
  readonly hasAllPartitions: boolean;
  readonly receivedBytes: number;
  readonly throttleTimeMs: number;
  /** From the request until its records were appended. */
  readonly tookMs: number;
}

export class FetchPace {
  #responseBytes = 1 << 20;
  /** The end of the last fetch of all partitions. */
  #allFetchedAt = -Infinity;
  /** The number of responses in a row that came early and without records. */
  #earlyResponses = 0;

  /** `responseBytesShare` is this fetch's part of the bytes that all running fetches may receive together. */
  maxBytes(load: { readonly areFollowersBehind: boolean; readonly responseBytesShare: number }): number {
    if (load.areFollowersBehind) return responseBytesMin;
    return Math.max(responseBytesMin, Math.min(this.#responseBytes, load.responseBytesShare));
  }

  /** `slowReadMs` is the time that the source broker needs for records that it has, as from its bucket. It is usually 0. */
  waitMs(hasAllPartitions: boolean, slowReadMs: number, now: number): number {
    if (hasAllPartitions) return Math.max(maxWaitMs, slowReadMs);
    return now - this.#allFetchedAt < leftOutMs ? 0 : slowReadMs;
  }

  onAllFetched(now: number): void {
    this.#allFetchedAt = now;
  }

  /** Returns the pause before the next fetch. `hasBacklog` looks at each partition, so it is called only if it matters. */
  onFinished(
    { partitions, hasAllPartitions, receivedBytes, throttleTimeMs, tookMs }: FinishedFetch,
    hasBacklog: () => boolean,
  ): number {
    if (tookMs > slowResponseMs && receivedBytes > 0)
      this.#responseBytes = Math.max(responseBytesMin, this.#responseBytes >> 1);
    else if (tookMs < slowResponseMs / 4 && receivedBytes >= this.#responseBytes / 2)
      this.#responseBytes = Math.min(responseBytesMax, this.#responseBytes * 2);
    // Kafka answers at once, and without records, at the empty end of a compacted log.
    const isEarly = receivedBytes === 0 && tookMs < localWaitMs && hasAllPartitions;
    this.#earlyResponses = isEarly ? this.#earlyResponses + 1 : 0;
    const intervalMs = Math.floor(partitions * intervalMsPerPartition - tookMs);
    return Math.max(
      Math.min(throttleTimeMs, throttleMsMax),
      this.#earlyResponses > 2 ? localWaitMs : 0,
      intervalMs > 0 && !hasBacklog() ? intervalMs : 0,
    );
  }
}
