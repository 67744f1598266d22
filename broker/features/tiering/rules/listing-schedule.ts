// Decides when the leader of a partition lists its objects again. Requests cost money, so each listing needs a reason: an object may be
// deleted, or the bucket may have changed in a way that the leader has not seen. All times are monotonic.

import { bucketLimits } from '../../../limits.ts';

export interface ListingResult {
  /** Changes whenever a reader finds a damaged object. */
  readonly damagesVersion: number;
  /** The lowest end offset of the objects that wait for retention, or Infinity. */
  readonly firstEnd: number;
  /** True if invalid objects remain whose period has ended. */
  readonly hasInvalid: boolean;
}

/** The present state of the partition. Each partition asks once a second, so the costly facts are found only when they decide. */
export interface ListingFacts {
  readonly damagesVersion: number;
  /** Some offsets are neither on the disk nor in an object. */
  readonly hasGaps: () => boolean;
  readonly mayWrite: boolean;
  /** Objects that end at or below this offset may be deleted. */
  readonly deletableBelow: number;
  /** The period of a kept object has ended since the last listing. */
  readonly hasEndedPeriod: () => boolean;
  readonly deletesInvalid: () => boolean;
}

/** The minimum time between two listings. */
const listingRestMs = 10_000;
/** While objects are missing, the listing is repeated at this interval. */
const gapListingMs = 30_000;
const deletionRetryMs = 60_000;

export class ListingSchedule {
  #listedAt = -Infinity;
  #last: ListingResult = { damagesVersion: 0, firstEnd: Infinity, hasInvalid: false };
  /** The time of a planned listing. It finds the objects that a delayed put or a failed deletion has left behind. */
  #plannedAt = Infinity;

  isDue(now: number, facts: ListingFacts): boolean {
    const { damagesVersion, firstEnd, hasInvalid } = this.#last;
    const ageMs = now - this.#listedAt;
    if (ageMs < listingRestMs) return false;
    if (now >= this.#plannedAt || damagesVersion !== facts.damagesVersion) return true;
    // An administrator may put a missing object back.
    if (ageMs >= gapListingMs && facts.hasGaps()) return true;
    if (!facts.mayWrite) return false;
    return (
      firstEnd <= facts.deletableBelow || facts.hasEndedPeriod() || (hasInvalid && facts.deletesInvalid())
    );
  }

  /** `expectsLatePut`: a put of the former leader may still arrive. */
  onListed(now: number, result: ListingResult, expectsLatePut: boolean): void {
    if (expectsLatePut) this.#plannedAt = now + bucketLimits.lateRequestMs;
    else if (now >= this.#plannedAt) this.#plannedAt = Infinity;
    this.#listedAt = now;
    this.#last = result;
  }

  onUploaded(endOffset: number): void {
    this.#last = { ...this.#last, firstEnd: Math.min(this.#last.firstEnd, endOffset) };
  }

  /** The bucket may still carry out a request that has failed. A put then leaves a second object with the same offsets. */
  onFailedRequest(now: number): void {
    this.#plannedAt = Math.min(this.#plannedAt, now + bucketLimits.lateRequestMs);
  }

  onFailedDeletion(now: number): void {
    this.#plannedAt = Math.min(this.#plannedAt, now + deletionRetryMs);
  }

  /** The leader was not allowed to write. When it is, a listing must find the object again. */
  onSkippedDeletion(): void {
    this.#last = { ...this.#last, firstEnd: 0 };
  }
}
