// Decides when the leader of a partition lists its objects again. Requests cost money, so each listing needs a reason: an object may be
// deleted, or the bucket may have changed in a way that the leader has not seen. All times are monotonic.
//
// The reason decides between a `whole` listing and one of the `ends`: the oldest objects, and those that are new since
// the last listing. The cost of the second kind does not depend on the length of the log.

import { bucketLimits } from '../../../limits.ts';

export type ListingKind = 'whole' | 'ends';

export interface EndsResult {
  /** The lowest end offset of the objects that wait for retention, or Infinity. */
  readonly firstEnd: number;
  /** The earliest wall-clock time at which the period of a kept object has begun, or Infinity. */
  readonly keptSinceMs: number;
}

export interface ListingResult extends EndsResult {
  /** Changes whenever a reader finds a damaged object. */
  readonly damagesVersion: number;
  /** True if invalid objects remain whose period has ended. */
  readonly hasInvalid: boolean;
  /** Like `keptSinceMs`, for the objects above the start. */
  readonly innerKeptSinceMs: number;
  /** The log has lost records, so a late put may bring an invalid object at any offset. */
  readonly hasLosses: boolean;
  /** The number of full pages that the valid objects need. */
  readonly pages: number;
}

/** The present state of the partition. Each partition asks once a second, so the costly facts are found only when they decide. */
export interface ListingFacts {
  readonly damagesVersion: number;
  /** Some offsets are neither on the disk nor in an object. */
  readonly hasGaps: () => boolean;
  readonly mayWrite: boolean;
  /** Objects that end at or below this offset may be deleted. */
  readonly deletableBelow: number;
  /** Tells if a period that began at this wall-clock time has ended. */
  readonly hasEndedPeriod: (sinceMs: number) => boolean;
  readonly deletesInvalid: () => boolean;
}

/** The minimum time between two listings. */
const listingRestMs = 10_000;
/** While objects are missing, the listing is repeated at this interval. */
const gapListingMs = 30_000;
/** Each page of a whole listing delays the next one by this time. */
const pageRestMs = 1_000;
const deletionRetryMs = 60_000;

export class ListingSchedule {
  #listedAt = -Infinity;
  #wholeAt = -Infinity;
  #last: ListingResult = {
    damagesVersion: 0,
    firstEnd: Infinity,
    hasInvalid: false,
    keptSinceMs: Infinity,
    innerKeptSinceMs: Infinity,
    hasLosses: false,
    pages: 0,
  };
  /** The time of a planned listing. It finds the objects that a delayed put or a failed deletion has left behind. */
  #plannedAt = Infinity;

  get hasPlannedListing(): boolean {
    return this.#plannedAt < Infinity;
  }

  isPlannedBy(now: number): boolean {
    return now >= this.#plannedAt;
  }

  due(now: number, facts: ListingFacts): ListingKind | undefined {
    const { firstEnd, keptSinceMs, hasLosses } = this.#last;
    if (now - this.#listedAt < listingRestMs) return undefined;
    if (this.#isWholeDue(now, facts)) return 'whole';
    const mayDelete = firstEnd <= facts.deletableBelow || facts.hasEndedPeriod(keptSinceMs);
    if (!this.isPlannedBy(now) && !(mayDelete && facts.mayWrite)) return undefined;
    return hasLosses && this.hasPlannedListing ? 'whole' : 'ends';
  }

  #isWholeDue(now: number, facts: ListingFacts): boolean {
    const { damagesVersion, hasInvalid, innerKeptSinceMs, pages } = this.#last;
    if (damagesVersion !== facts.damagesVersion) return true;
    const ageMs = now - this.#wholeAt - pages * pageRestMs;
    // An administrator may put a missing object back.
    if (ageMs >= gapListingMs && facts.hasGaps()) return true;
    if (ageMs < 0 || !facts.mayWrite) return false;
    return facts.hasEndedPeriod(innerKeptSinceMs) || (hasInvalid && facts.deletesInvalid());
  }

  /** `expectsLatePut`: a put of the former leader may still arrive. */
  onListed(now: number, result: ListingResult, expectsLatePut: boolean): void {
    this.#wholeAt = now;
    this.#last = result;
    this.onEndsListed(now, result);
    if (expectsLatePut) this.#plannedAt = now + bucketLimits.lateRequestMs;
  }

  onEndsListed(now: number, { firstEnd, keptSinceMs }: EndsResult): void {
    if (this.isPlannedBy(now)) this.#plannedAt = Infinity;
    this.#listedAt = now;
    this.#last = { ...this.#last, firstEnd, keptSinceMs };
  }

  /** More objects wait for their deletion. The rest begins again, so that slow deletions leave time for uploads. */
  onPageDeleted(now: number): void {
    this.#listedAt = now;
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
