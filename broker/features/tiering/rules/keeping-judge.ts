// Decides which objects a leader must keep because they have invalid records. An instance serves one listing. An object
// is kept for the period of its invalidation. If the leader epochs of the log contradict an object that has no
// invalidation, the leader writes one, and the period begins then. It does the same for a loss in the metadata that has none.
//
// - A *listing* is one pass of the leader over the objects of its partition, page by page
//   (`../upload/object-survey.ts`).
// - `history` has the leader epochs of the log with their start offsets. It *contradicts* an object if the log has
//   records of another epoch at offsets of the object.
//
// `judge` finds the objects with records that the log has lost. `sift` then checks the *garbage*, the objects that the listing has
// chosen for deletion. An invalidation is *undone* if a later election or restore has brought its records back.
//
// See `docs/internals/histories.md#keep-the-other-records`.

import type { KeepingRule } from '../../bucket/rules/inheritance.ts';
import {
  affects,
  covers,
  logPrefixNoteOf,
  invalidationOf,
  invalidFrom,
  isUndone,
  keeps,
  type Invalidation,
  lowestInvalidations,
  type ListedInvalidation,
  remainderOf,
  unnotedInvalidations,
  type LogHistory,
} from '../../bucket/rules/invalidation.ts';
import { validOffsets, type ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import type { DestroyingReason } from '../../../core/removal/reasons.ts';
import { hasUsedRetention } from '../../../core/removal/source-start.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { removalNotes } from '../../bucket/rules/removal-notes.ts';
import { type NoteChanges, notesFor } from '../../bucket/rules/history/loss-notes.ts';

/** The time by which objects expire, and the present length of a period. */
export interface KeepingTime {
  readonly now: number;
  readonly keepMs: number;
}

export interface SiftedLog {
  /** The reasons for which objects below the start may have to stay. */
  readonly rules: readonly KeepingRule[];
  readonly config: TopicConfig;
  readonly logStartOffset: number;
  /** The log has at least this many bytes after the garbage. */
  readonly laterBytes: number;
}

/** An object that a leader may delete. */
export interface Garbage {
  readonly object: RemoteObject;
  readonly reason: DestroyingReason;
}

/** The kept objects with the same leader epoch and period. */
export interface KeptObjectGroup extends ValidOffsets {
  readonly count: number;
  readonly leaderEpoch: number;
  readonly sinceMs: number;
  /** The start of a mirror's source has passed it, which happens all the time. */
  readonly isRoutine: boolean;
}

/** The invalidation that the leader epochs of the log demand for an object. Undefined if they contradict none of its records. */
export function invalidationByHistory(
  object: RemoteObject,
  history: readonly EpochStart[],
): Invalidation | undefined {
  const offset = validOffsets(object, history, 0)?.end ?? object.baseOffset;
  const { leaderEpoch, endOffset } = object;
  return offset < endOffset ? { firstEpoch: leaderEpoch, endEpoch: leaderEpoch + 1, offset } : undefined;
}

const isOver = (sinceMs: number, { now, keepMs }: KeepingTime): boolean => now >= sinceMs + keepMs;

export class KeepingJudge {
  /** The period of a missing invalidation begins here. */
  readonly beganMs: number;
  readonly #expiryTimeMs: number;
  readonly #leaderEpoch: number;
  /** The losses of the partition whose period has not ended. */
  readonly #losses: readonly PossibleLoss[];
  readonly #kept = new Map<string, KeptObjectGroup>();
  /** The invalidations of the partition. They are listed only when an object needs them. */
  #invalidations: readonly ListedInvalidation[] | undefined;
  /** The invalidations that the log demands, but that the bucket does not have. */
  #missingInvalidations: Invalidation[] = [];
  /** The missing invalidations of the losses in the metadata. */
  #ofLosses: Invalidation[] = [];
  /** The missing notes of objects below the start that must stay. */
  #removalNotes: Invalidation[] = [];
  /** The invalidations in the bucket whose records are in the log again. */
  #undoneInvalidations: ListedInvalidation[] = [];
  /** The log at the time when they were found. */
  #log: LogHistory = { startOffset: 0, endOffset: 0, epochs: [] };

  constructor(
    leaderEpoch: number,
    losses: readonly PossibleLoss[],
    time: KeepingTime,
    wallMs: number = time.now,
  ) {
    this.#leaderEpoch = leaderEpoch;
    this.#losses = losses.filter(({ atMs }) => !isOver(atMs, time));
    this.beganMs = Math.ceil(wallMs);
    this.#expiryTimeMs = time.now;
  }

  /** The kept objects that an administrator should know of. */
  get reported(): KeptObjectGroup[] {
    return [...this.#kept.values()].filter(({ isRoutine }) => !isRoutine);
  }

  /** The earliest start of a period among the kept objects that end above `offset`, or Infinity. */
  keptSinceMs(offset: number): number {
    return this.#kept
      .values()
      .reduce((first, { end, sinceMs }) => (end > offset ? Math.min(first, sinceMs) : first), Infinity);
  }

  get notes(): readonly ListedInvalidation[] {
    return this.#invalidations ?? [];
  }

  /** True if the log has lost records within the period. */
  get hasLosses(): boolean {
    return this.#losses.length > 0;
  }

  get logStartOffset(): number {
    return this.#log.startOffset;
  }

  /** The invalidations of losses come last, because they say that the others are written. */
  get corrections(): NoteChanges<ListedInvalidation> {
    const missing = [...this.#removalNotes, ...this.#missingInvalidations, ...this.#ofLosses];
    return { missing, disproved: this.#undoneInvalidations };
  }

  onCorrected(): void {
    this.#missingInvalidations = [];
    this.#removalNotes = [];
    this.#ofLosses = [];
    this.#undoneInvalidations = [];
  }

  /** True if `onInvalidations` must come before this page is judged: one of its objects may be deleted, or may be invalid. */
  needsInvalidations(
    page: readonly RemoteObject[],
    history: readonly EpochStart[],
    confirmedStart: number,
  ): boolean {
    const lastLoss = this.#losses.at(-1)?.leaderEpoch ?? 0;
    const isInQuestion = (object: RemoteObject): boolean =>
      object.endOffset <= confirmedStart ||
      object.leaderEpoch < lastLoss ||
      invalidationByHistory(object, history) !== undefined;
    return this.#invalidations === undefined && page.some(isInQuestion);
  }

  /** `present` is the log now. `history` is from the start of the listing. */
  onInvalidations(
    invalidations: readonly ListedInvalidation[],
    present: LogHistory,
    history: readonly EpochStart[],
  ): void {
    // The invalidation of a former leader may arrive after a later election has brought its records back.
    this.#undoneInvalidations = invalidations.filter(
      (invalidation) => invalidation.endEpoch < this.#leaderEpoch && isUndone(invalidation, present),
    );
    this.#invalidations = invalidations.flatMap((one) =>
      this.#undoneInvalidations.includes(one) ? (remainderOf(one, present.startOffset) ?? []) : one,
    );
    this.#log = { ...present, epochs: history };
    this.#ofLosses = unnotedInvalidations(this.#losses, this.#log, this.#invalidations);
  }

  /** The invalidation of an object from before a loss that nobody has noted. */
  #ofUnnotedLoss(object: RemoteObject): Invalidation | undefined {
    if (!this.#ofLosses.some(({ endEpoch }) => object.leaderEpoch < endEpoch)) return undefined;
    const { missing } = notesFor(this.#log, { objects: [object], known: [], due: this.#ofLosses });
    return missing.find((one) => affects(one, object));
  }

  /** Returns true if the object must stay. Call it once for each object. */
  judge(object: RemoteObject, history: readonly EpochStart[], time: KeepingTime): boolean {
    // `noted` is an invalidation that the bucket has. `demanded` is one that follows from the leader epochs of the log.
    const noted = invalidationOf(object, this.#invalidations ?? []);
    const demanded = invalidationByHistory(object, history) ?? this.#ofUnnotedLoss(object);
    const invalidation = noted ?? demanded;
    if (invalidation === undefined || !keeps(invalidation, object)) return false;
    if (noted === undefined && !this.#ofLosses.includes(invalidation))
      this.#missingInvalidations = lowestInvalidations([...this.#missingInvalidations, invalidation]);
    const sinceMs = noted?.sinceMs ?? this.beganMs;
    if (noted !== undefined && isOver(sinceMs, time)) return false;
    this.#keep(object, invalidation, sinceMs);
    return true;
  }

  #keep(object: RemoteObject, invalidation: Invalidation, sinceMs: number): void {
    const { leaderEpoch, endOffset: end } = object;
    const isRoutine = invalidation.removed?.reason === 'source-start';
    const key = `${leaderEpoch} ${sinceMs} ${isRoutine}`;
    const known = this.#kept.get(key) ?? { from: Infinity, end, count: 0 };
    const from = Math.min(known.from, invalidFrom(invalidation, object));
    const count = known.count + 1;
    this.#kept.set(key, { leaderEpoch, from, end: Math.max(known.end, end), count, sinceMs, isRoutine });
  }

  /**
   * Returns the garbage of the listing that may be deleted, each object with its reason. An object stays if another owner of the
   * bucket has written it, or if a mirror has removed it, and retention has not expired it.
   */
  sift(
    garbage: readonly RemoteObject[],
    { rules, config, logStartOffset, laterBytes }: SiftedLog,
    time: KeepingTime,
  ): Garbage[] {
    const known = this.#invalidations ?? [];
    if (rules.length > 0 && time.keepMs > 0) {
      const passed = garbage.filter(({ endOffset }) => endOffset <= logStartOffset);
      const aheadMsMax = config.messageTimestampAfterMaxMs;
      this.#removalNotes = removalNotes(passed, {
        rules,
        known,
        laterBytes,
        aheadMsMax,
        now: this.#expiryTimeMs,
      });
    }
    // `isFull`: the later records alone reach `retention.bytes`.
    // The size-based retention of a source stops within nearly each object of the copy. Those notes must not hold the objects back.
    const isFull = hasUsedRetention(config, { maxTimestamp: -1, laterBytes }, this.beganMs, 1);
    return garbage.flatMap((object) => {
      const note = this.#removalNotes.find((one) => covers(one, object));
      const prefixNote = isFull ? undefined : logPrefixNoteOf(object, known);
      if (note !== undefined) this.#keep(object, note, this.beganMs);
      else if (prefixNote !== undefined && !isOver(prefixNote.sinceMs, time))
        this.#keep(object, prefixNote, prefixNote.sinceMs);
      else
        return { object, reason: invalidationOf(object, known) === undefined ? 'log-start' : 'period-ended' };
      return [];
    });
  }
}
