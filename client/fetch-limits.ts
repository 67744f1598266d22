/**
 * Adapts the wait and the size of fetches to a broker that answers without records, although it has some.
 *
 * - In Kafka 3.6 and 3.7, the wait of a fetch is also the deadline of a read from the bucket.
 * - Before Kafka 2.5, a broker replaces each response that exceeds about ten seconds of its quota by an empty one (KAFKA-9677).
 */

const longWaitMsMin = 1_000;
const longWaitMsMax = 8_000;
/** A response has one whole batch in any case. */
const bytesMin = 4 << 10;

interface ReceivedFetch {
  readonly askedBytes: number;
  readonly receivedBytes: number;
  readonly throttleTimeMs: number;
  /** True if the response had room, but lacks records that the broker has. */
  readonly lacksRecords: boolean;
}

export type FetchYield = 'served' | 'throttled' | 'empty';

/** An empty response is not the end of the log: a quota or a slow bucket causes it too. So the caller gets an error with this text. */
export const noRecordsText = (offset: number, result: FetchYield): string =>
  `no records at offset ${offset}${result === 'throttled' ? ', because a quota has throttled the fetch' : ''}`;

export class FetchLimits {
  /** The least wait of a fetch whose records exist. It never falls, because such a fetch returns as soon as it has them. */
  waitMs = 0;
  bytesMax: number = Infinity;

  /** The response was not throttled and had room, but lacked records that the broker has. */
  onMissingRecords(): void {
    this.waitMs = Math.min(longWaitMsMax, Math.max(longWaitMsMin, this.waitMs * 2));
  }

  /** The response to a request for `askedBytes` was throttled and empty. */
  onThrottled(askedBytes: number): void {
    this.bytesMax = Math.max(bytesMin, askedBytes >> 1);
  }

  /** Decides why records are missing, if any are, and adapts the limits to that. */
  onResponse({ askedBytes, receivedBytes, throttleTimeMs, lacksRecords }: ReceivedFetch): FetchYield {
    if (receivedBytes >= this.bytesMax / 2) this.bytesMax *= 2;
    if (receivedBytes === 0 && throttleTimeMs > 0) {
      this.onThrottled(askedBytes);
      return 'throttled';
    }
    if (!lacksRecords) return 'served';
    this.onMissingRecords();
    return 'empty';
  }
}
