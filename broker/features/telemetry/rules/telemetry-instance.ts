// The state of one client instance (KIP-714), with Kafka's rules for the pace of its requests.
//
// A client asks for its subscription, and then pushes once in each interval. Its first push may come early, because clients add jitter.

import type { MonotonicMs, WallMs } from '../../../../common/base/brand.ts';
import type { ErrorName } from '../../../../common/protocol/error-codes.ts';
import type { RequestedMetrics } from './subscription-set.ts';
import type { InstanceIdentity, InstanceReport } from '../../../../common/admin-api/instance-report.ts';

/** Clients measure the interval in whole milliseconds, and on another clock. */
const toleranceMs = 10;

export interface PushHeader {
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
}

export class TelemetryInstance {
  readonly identity: InstanceIdentity;
  readonly requested: RequestedMetrics;
  readonly firstSeenAt: WallMs;
  /** The summary of the last decoded push (`summary.ts`). */
  report: InstanceReport | undefined;
  #askedAt = -Infinity;
  #pushedAt = -Infinity;
  #mayPushEarly = false;
  /** The last push had an outdated subscription id or an unknown codec, so the client may ask for its subscription at once. */
  #mayAskEarly = false;
  #hasTerminated = false;

  constructor(identity: InstanceIdentity, requested: RequestedMetrics, firstSeenAt: WallMs) {
    this.identity = identity;
    this.requested = requested;
    this.firstSeenAt = firstSeenAt;
  }

  /** Counts a GetTelemetrySubscriptions request. Returns its error, if any. */
  ask(now: MonotonicMs): ErrorName | undefined {
    if (!this.#mayAskEarly && this.#isEarly(now, Math.max(this.#askedAt, this.#pushedAt)))
      return 'THROTTLING_QUOTA_EXCEEDED';
    this.#askedAt = now;
    this.#mayAskEarly = false;
    this.#mayPushEarly = true;
    return undefined;
  }

  /** Counts a PushTelemetry request. Returns its error, if any. */
  push(
    { subscriptionId, terminating, compressionType }: PushHeader,
    now: MonotonicMs,
  ): ErrorName | undefined {
    if (this.#hasTerminated) return 'INVALID_REQUEST';
    this.#hasTerminated = terminating;
    if (!terminating && !this.#mayPushEarly && this.#isEarly(now, this.#pushedAt))
      return 'THROTTLING_QUOTA_EXCEEDED';
    this.#pushedAt = now;
    this.#mayPushEarly = false;
    const isKnown = subscriptionId === this.requested.subscriptionId;
    // Kafka's codecs go from 0 (none) to 4 (zstd).
    this.#mayAskEarly = !isKnown || compressionType < 0 || compressionType > 4;
    if (!this.#mayAskEarly) return undefined;
    return isKnown ? 'UNSUPPORTED_COMPRESSION_TYPE' : 'UNKNOWN_SUBSCRIPTION_ID';
  }

  #isEarly(now: MonotonicMs, last: number): boolean {
    return now - last < this.requested.intervalMs - toleranceMs;
  }
}
