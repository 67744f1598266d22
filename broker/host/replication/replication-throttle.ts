// Limits the bytes that replicas copy while they catch up (`leader.replication.throttled.rate`, `follower.replication.throttled.rate`).
// A response may exceed the rate, because it has at least one batch. The next one then waits until the average is below the rate again.

import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import { type CopiedPartition, isThrottled } from '../../core/config/throttled-replicas.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';

export interface ReplicationThrottleOptions {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** The broker with this rate. */
  readonly brokerId: BrokerId;
  /** Bytes per second. */
  readonly rate: () => number;
}

/** The rate can be changed at any time, so nobody waits longer without asking again. */
const waitMsMax = 1_000;

export class ReplicationThrottle {
  readonly #options: ReplicationThrottleOptions;
  /** Bytes above the rate, at the time `#countedAt`. */
  #excessBytes = 0;
  #countedAt: MonotonicMs;

  constructor(options: ReplicationThrottleOptions) {
    this.#options = options;
    this.#countedAt = options.clock.monotonic();
  }

  /** `follower` has copied `bytes`. */
  onCopied(partition: CopiedPartition, follower: BrokerId, bytes: number): void {
    if (bytes === 0 || !this.#counts(partition, follower)) return;
    this.#updateExcess();
    this.#excessBytes += bytes;
  }

  /** Returns the time until `follower` may copy more, in whole milliseconds; 0 if it may do so now. */
  waitMs(partition: CopiedPartition, follower: BrokerId): number {
    if (this.#excessBytes === 0 || !this.#counts(partition, follower)) return 0;
    this.#updateExcess();
    return Math.min(waitMsMax, Math.ceil((this.#excessBytes * 1_000) / this.#options.rate()));
  }

  /** Without a limit, the metadata is not read. */
  #counts(partition: CopiedPartition, follower: BrokerId): boolean {
    const { metadata, brokerId, rate } = this.#options;
    return rate() <= Number.MAX_SAFE_INTEGER && isThrottled(metadata.image(), partition, follower, brokerId);
  }

  #updateExcess(): void {
    const now = this.#options.clock.monotonic();
    const paidBytes = ((now - this.#countedAt) / 1_000) * this.#options.rate();
    this.#excessBytes = Math.max(0, this.#excessBytes - paidBytes);
    this.#countedAt = now;
  }
}
