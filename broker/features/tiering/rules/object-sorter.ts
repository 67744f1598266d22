// Sorts the objects of one listing of a partition. The first row that fits decides:
//
//   foreign   It is newer than the log. The listing then counts for nothing
//   garbage   It ends at or below the confirmed start, and is not kept
//   invalid   The log has none of its records. It becomes garbage when it is not kept, and no election can bring the records back
//   damaged   It has the wrong size, or a reader has found wrong bytes
//   valid     It enters the summary, and replicas may drop their segments for it
//
// `keeping-judge.ts` decides which objects are kept. `deletion-delay.ts` explains the confirmed start.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { listingLimits } from '../../bucket/rules/listing-limits.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';

/** The leader at the start of the listing. */
export interface SortingRules {
  readonly leaderEpoch: number;
  readonly history: readonly EpochStart[];
  readonly logStartOffset: number;
  /** No replica that can become the leader has a lower log start. */
  readonly confirmedStart: number;
  /** Every replica has the history of this leader. */
  readonly deletesInvalid: boolean;
  readonly isDamaged: (key: string) => boolean;
}

/** The facts of the log that may change between two pages. */
export interface SurveyedLog {
  readonly localStartOffset: number;
  readonly logEndOffset: number;
  readonly config: { readonly messageTimestampAfterMaxMs: number };
}

export interface ObjectSurvey {
  readonly summary: ObjectSummary;
  /** The objects to delete. The list is limited, so a later survey may find more. */
  readonly garbage: RemoteObject[];
  /** The valid object with the highest valid offset. */
  newest: (RemoteObject & { readonly validEnd: number }) | undefined;
  /** The valid object that was uploaded first, among those whose first record is still on this disk. */
  oldestOnDisk: RemoteObject | undefined;
  /**
   * The lowest end offset of the objects that are neither garbage nor kept, or Infinity. When the confirmed log start
   * reaches it, another survey is due.
   */
  firstEnd: number;
  /** The first offset of the valid objects that seem damaged, or Infinity. The summary lacks them, but nobody has deleted them. */
  damagedFrom: number;
  /** Those of them that have the right size. */
  readonly suspects: RemoteObject[];
  /** True if invalid objects remain whose period has ended, but that are not in `garbage` yet. */
  hasInvalid: boolean;
  /**
   * The key of an object that is newer than this log. Another leader has taken over, or the disks are older than the
   * bucket.
   */
  foreign: string | undefined;
}

export class ObjectSorter {
  readonly #rules: SortingRules;
  readonly #invalid: RemoteObject[] = [];
  readonly #survey: ObjectSurvey = {
    summary: new ObjectSummary(),
    garbage: [],
    newest: undefined,
    oldestOnDisk: undefined,
    firstEnd: Infinity,
    damagedFrom: Infinity,
    suspects: [],
    hasInvalid: false,
    foreign: undefined,
  };

  constructor(rules: SortingRules) {
    this.#rules = rules;
  }

  /** True if an object below the confirmed start has found no room in the garbage. */
  get isFull(): boolean {
    return this.#survey.firstEnd <= this.#rules.confirmedStart;
  }

  get hasForeign(): boolean {
    return this.#survey.foreign !== undefined;
  }

  /** Returns false, and notes the object, if it is foreign. Other objects must then be given to `add`. */
  admits({ key, leaderEpoch, endOffset }: RemoteObject, log: SurveyedLog): boolean {
    const ownEpoch = this.#rules.leaderEpoch;
    const isForeign = leaderEpoch > ownEpoch || (leaderEpoch === ownEpoch && endOffset > log.logEndOffset);
    if (isForeign) this.#survey.foreign = key;
    return !isForeign;
  }

  /** Returns the offsets for which the object enters the summary, if any. */
  add(
    object: RemoteObject & { readonly isWhole: boolean },
    isKept: boolean,
    log: SurveyedLog,
  ): ValidOffsets | undefined {
    const { history, logStartOffset, confirmedStart, isDamaged } = this.#rules;
    const survey = this.#survey;
    const { endOffset } = object;
    if (endOffset <= confirmedStart && !isKept && survey.garbage.length < listingLimits.pageKeys) {
      survey.garbage.push(object);
      return undefined;
    }
    if (!isKept) survey.firstEnd = Math.min(survey.firstEnd, endOffset);
    const valid = validOffsets(object, history, logStartOffset);
    if (valid === undefined) {
      if (!isKept && endOffset > logStartOffset && this.#invalid.length <= listingLimits.pageKeys)
        this.#invalid.push(object);
      return undefined;
    }
    if (!object.isWhole || isDamaged(object.key)) {
      survey.damagedFrom = Math.min(survey.damagedFrom, valid.from);
      if (object.isWhole) survey.suspects.push(object);
      return undefined;
    }
    survey.summary.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
    const isOlder = object.uploadTime < (survey.oldestOnDisk?.uploadTime ?? Infinity);
    if (isOlder && object.baseOffset >= log.localStartOffset) survey.oldestOnDisk = object;
    if (valid.end > (survey.newest?.validEnd ?? 0)) survey.newest = { ...object, validEnd: valid.end };
    return valid;
  }

  finish(log: SurveyedLog): ObjectSurvey {
    const { logStartOffset, deletesInvalid } = this.#rules;
    const survey = this.#survey;
    const invalid = this.#invalid;
    // If the valid objects have a gap, the leader epochs of the log may be wrong. Invalid objects could then be the only
    // place of the records, so they stay.
    const isWhole = survey.summary.gaps(logStartOffset, log.localStartOffset).length === 0;
    if (deletesInvalid && isWhole) survey.garbage.push(...invalid.splice(0, listingLimits.pageKeys));
    survey.hasInvalid = invalid.length > 0 && isWhole;
    return survey;
  }
}
