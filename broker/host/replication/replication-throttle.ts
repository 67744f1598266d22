// Limits the bytes that replicas copy while they catch up (`leader.replication.throttled.rate`, `follower.replication.throttled.rate`).
// A response may exceed the rate, because it has at least one batch. The next one then waits until the average is below the rate again.

import { RateLimit } from '../../../common/flow/rate-limit.ts';
import type { BrokerId } from '../../../common/base/brand.ts';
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
  readonly #limit = new RateLimit();

  constructor(options: ReplicationThrottleOptions) {
    this.#options = options;
  }

  /** `follower` has copied `bytes`. */
  onCopied(partition: CopiedPartition, follower: BrokerId, bytes: number): void {
    if (bytes === 0 || !this.#counts(partition, follower)) return;
    const { clock, rate } = this.#options;
    this.#limit.add(bytes, clock.monotonic(), rate());
  }

  /** Returns the time until `follower` may copy more, in whole milliseconds; 0 if it may do so now. */
  waitMs(partition: CopiedPartition, follower: BrokerId): number {
    if (!this.#limit.hasExcess || !this.#counts(partition, follower)) return 0;
    const { clock, rate } = this.#options;
    return Math.min(waitMsMax, this.#limit.waitMs(clock.monotonic(), rate()));
  }

  /** Without a limit, the metadata is not read. */
  #counts(partition: CopiedPartition, follower: BrokerId): boolean {
    const { metadata, brokerId, rate } = this.#options;
    return rate() <= Number.MAX_SAFE_INTEGER && isThrottled(metadata.image(), partition, follower, brokerId);
  }
}
