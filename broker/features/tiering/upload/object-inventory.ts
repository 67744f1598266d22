// The knowledge of a leader about its objects, with the listings and deletions that change it.
//
//   listAll      once for each leader epoch, and for damaged or invalid objects. Only it lets replicas drop segments
//   listRecent   the objects from the local start on, so that uploads need not wait for the first `listAll`
//   listEnds     the oldest objects for retention, and the newest ones for signs of another history
//
// The two short listings decide nothing after a sign of another history. They leave that to `listAll`.
//
// The terms are in `docs/internals/glossary.md`.

import { assert } from '../../../../common/base/assert.ts';
import { expiryTime } from '../../../../common/port/clock.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { generationOf, leaderEpochJump } from '../../../core/metadata/feature-records/restore-state.ts';
import { type ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { isTiered } from '../rules/tiering-rules.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import { KeptObjects } from '../invalid/kept-objects.ts';
import { hasOtherRecords } from './object-match.ts';
import { assertDeletable, mayDeleteInvalid, ObjectSurveyor, type SurveyOrder } from './object-survey.ts';
import type { UploadedObject } from './object-uploads.ts';
import { DeletionDelay } from '../rules/deletion-delay.ts';
import type { Garbage } from '../rules/keeping-judge.ts';
import { type EndsResult, type ListingKind, ListingSchedule } from '../rules/listing-schedule.ts';
import type { ObjectSurvey } from '../rules/object-sorter.ts';
import { listingLimits } from '../../bucket/rules/listing-limits.ts';
import type { ManagedPartition, ObjectManagerContext } from './managed-partition.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { announces, deletionNote } from '../../bucket/rules/history/deletion-notes.ts';
import { wasPassed } from '../../bucket/rules/object-runs.ts';
import { GarbageDeletion, type ListedGarbage } from './garbage-deletion.ts';

/** The knowledge of a leader about its objects. */
type KnownObjects =
  | { readonly kind: 'unlisted' }
  /** `guest`: this cluster could not write at the listing. That may have shown objects of another owner, which are gone by now. */
  | { readonly kind: 'own' | 'guest'; readonly summary: ObjectSummary; readonly damagedFrom: number };

/** The objects that end up to `end` are deleted, or kept. `keptSinceMs` describes the kept ones. */
interface ClearedObjects {
  readonly end: number;
  readonly keptSinceMs: number;
}

/** The methods that make requests must run one at a time. They reject with ObjectStoreError. */
export class ObjectInventory {
  readonly place: ManagedPartition;
  readonly #context: ObjectManagerContext;
  readonly #schedule = new ListingSchedule();
  readonly #deletionDelay = new DeletionDelay();
  #known: KnownObjects = { kind: 'unlisted' };
  /** The objects that the last listing has chosen for deletion. */
  #garbage: ListedGarbage | undefined;
  readonly #deletion: GarbageDeletion;
  /** After a restore or an unclean election: the end of the last gap that a deletion has left, or 0. */
  deletedBelow = 0;
  /** The invalid objects that the last listing has found, and that must stay. */
  #kept: KeptObjects | undefined;
  /** The key of the last object that was verified, which needs no second read. */
  #verifiedKey: string | undefined;
  /** The valid object with the highest offsets. The next upload continues its open transactions. */
  newest: UploadedObject | undefined;
  /** The keys of the objects that had a wrong checksum when they were read back. */
  readonly #corruptKeys = new Set<string>();
  /** The objects from the local start on, before the first whole listing. After a doubt, uploads wait for that one. */
  #recent: ObjectSummary | 'unlisted' | 'doubtful' = 'unlisted';
  /** A listing of the ends has met something that only a whole one can judge. */
  #needsWhole = false;
  /** The valid objects of the last listing, and the uploads since. */
  #objectCount = 0;
  /** New objects, also those of late puts, end at this offset or above. */
  #checkedEnd = 0;
  /** Set while a deletion has further pages. */
  #cleared: ClearedObjects | undefined;

  constructor(context: ObjectManagerContext, place: ManagedPartition) {
    this.#context = context;
    this.place = place;
    this.#deletion = new GarbageDeletion(context, place);
  }

  get #now(): number {
    return this.#context.ports.clock.monotonic();
  }

  /** Undefined until the objects are listed. */
  get summary(): ObjectSummary | undefined {
    return this.#known.kind === 'unlisted' ? undefined : this.#known.summary;
  }

  /** The first offset of the listed objects that seem damaged, or Infinity. */
  get damagedFrom(): number {
    return this.#known.kind === 'unlisted' ? Infinity : this.#known.damagedFrom;
  }

  /**
   * The range of offsets that verified objects have, around the local start. Its end is at or above the local start.
   * Undefined until the objects are listed.
   */
  get uploaded(): ValidOffsets | undefined {
    if (this.#isListingOutdated) return undefined;
    return this.summary?.coveredAround(this.place.leader.stored.log.localStartOffset);
  }

  /** Like `uploaded`, but undefined while the objects may be those of another owner. */
  get ownUploaded(): ValidOffsets | undefined {
    return this.#known.kind === 'guest' ? undefined : this.uploaded;
  }

  /** True if this cluster could not write at the last listing, and now can. It then lists again before it trusts the objects. */
  get #isListingOutdated(): boolean {
    return this.#known.kind === 'guest' && this.#context.mayWrite();
  }

  /** Offsets that are neither on this disk nor in an object. */
  get gaps(): readonly ValidOffsets[] {
    const { log } = this.place.leader.stored;
    return this.summary?.gaps(log.logStartOffset, log.localStartOffset) ?? [];
  }

  /** The offset of the next upload. It may be known before `uploaded`, and allows no drop of a segment. */
  get uploadedEnd(): number | undefined {
    if (typeof this.#recent === 'string') return this.uploaded?.end;
    return this.#recent.coveredAround(this.place.leader.stored.log.localStartOffset).end;
  }

  get mayListRecent(): boolean {
    return this.#recent === 'unlisted';
  }

  get hasGarbage(): boolean {
    return this.#garbage !== undefined;
  }

  get hasWrongInvalidations(): boolean {
    return this.#kept?.hasWrongInvalidations === true;
  }

  /** The log start offset that every replica which can be elected has. */
  get #confirmedStart(): number {
    return this.place.leader.committedStartOffset;
  }

  /** Objects that end at or below this offset may be deleted. */
  get #deletableBelow(): number {
    if (this.#context.awaitsInvalidations(this.place.leader.stored.log)) return 0;
    return this.#deletionDelay.deletableBelow(this.#confirmedStart);
  }

  get hasEnded(): boolean {
    const { leader } = this.place;
    return leader.hasEnded || leader.stored.log.closed || this.#context.calls.isClosed;
  }

  tick(): void {
    const { leader, topic } = this.place;
    this.summary?.forgetBelow(leader.stored.log.logStartOffset);
    this.#deletionDelay.tick(this.#now, this.#confirmedStart, topic.config.fileDeleteDelayMs);
  }

  onUploaded(object: UploadedObject): void {
    const { log } = this.place.leader.stored;
    const summary = typeof this.#recent === 'string' ? this.summary! : this.#recent;
    this.#verifiedKey = object.key;
    this.newest = object;
    this.#objectCount++;
    this.#schedule.onUploaded(object.endOffset);
    const valid = validOffsets(object, log.epochs.starts, log.logStartOffset);
    if (valid !== undefined) summary.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
  }

  onFailedRequest(): void {
    this.#schedule.onFailedRequest(this.#now);
  }

  dueListing(): ListingKind | undefined {
    const { ports, config, mayWrite } = this.#context;
    const known = this.#known;
    if (known.kind === 'unlisted' || this.#isListingOutdated || this.#needsWhole) return 'whole';
    const deletableBelow = this.#deletableBelow;
    const kind = this.#schedule.due(this.#now, {
      damagesVersion: this.place.damages.version,
      hasGaps: () => this.gaps.length > 0,
      mayWrite: mayWrite(),
      deletableBelow,
      hasEndedPeriod: (sinceMs) => expiryTime(ports.clock) >= sinceMs + config().caudalKeptRecordsMs,
      deletesInvalid: () => mayDeleteInvalid(this.place.leader, deletableBelow),
    });
    if (kind !== 'ends') return kind;
    // One request lists all objects of a short log.
    const isShort = this.#cleared === undefined && this.#objectCount < listingLimits.pageKeys;
    return isShort || !mayWrite() ? 'whole' : 'ends';
  }

  #surveyor(confirmedStart: number): ObjectSurveyor {
    const { leader, prefix, damages } = this.place;
    const isDamaged = (key: string): boolean => damages.has(key) || this.#corruptKeys.has(key);
    // An elected replica writes the invalidations of its own election. It deletes nothing until then.
    const isNoting = this.#context.awaitsInvalidations(leader.stored.log);
    const { losses = [] } = this.place.topic.image.partitions[leader.partition] ?? {};
    const kept = new KeptObjects(this.#context, leader, isNoting ? [] : losses);
    return new ObjectSurveyor(this.#context.calls, { leader, prefix, confirmedStart, isDamaged, kept });
  }

  /** `afterPage` may upload an object that ends above `listedEnd`, and may call `listRecent`. */
  async listAll(afterPage: (listedEnd: number) => Promise<void>): Promise<void> {
    if (this.hasEnded) return;
    const { leader, topic, damages } = this.place;
    const { version: damagesVersion } = damages;
    const surveyor = this.#surveyor(this.#deletableBelow);
    const { kept, confirmedStart } = surveyor.order;
    const wasGuest = !this.#context.mayWrite();
    const survey = await surveyor.allAfter(0, afterPage);
    // Objects of a copy of this cluster may have the leader epochs of this log. No replica may drop a segment for them.
    // Invalidations that look wrong may be those of a new owner, which writes its point before them.
    await this.#context.checkOwner(kept.hasWrongInvalidations);
    if (this.hasEnded) return;
    this.#refuseForeign(survey);
    if (!(await this.#isVerified(survey))) return this.listAll(afterPage);
    const isFirst = this.#known.kind === 'unlisted';
    if (isFirst) await this.#requireOwn(survey);
    this.deletedBelow = await this.#missedDeletion(survey);
    if (this.hasEnded) return;
    const { summary, firstEnd, hasInvalid } = survey;
    if (survey.newest?.key !== this.newest?.key) this.newest = survey.newest;
    const gapsBefore = this.gaps.length;
    const kind = wasGuest || !this.#context.mayWrite() ? 'guest' : 'own';
    this.#known = { kind, summary, damagedFrom: survey.damagedFrom };
    this.#recent = 'unlisted';
    this.#needsWhole = false;
    const result = {
      ...this.#takeGarbage(survey, surveyor.order, undefined),
      damagesVersion,
      hasInvalid,
      innerKeptSinceMs: kept.keptSinceMs(confirmedStart),
      hasLosses: kept.hasLosses || kept.count > 0 || leader.isUnclean,
      pages: Math.floor(summary.objects / listingLimits.pageKeys),
    };
    // A put of the former leader may still arrive, so the first listing is repeated later.
    const mayBeLate =
      isFirst && (isTiered(topic.name, topic.config) || firstEnd < Infinity || kept.count > 0);
    this.#schedule.onListed(this.#now, result, mayBeLate);
    if (isFirst || !this.#schedule.hasPlannedListing) this.#checkedEnd = this.uploadedEnd ?? 0;
    if (this.gaps.length > gapsBefore)
      this.#context.ports.logger.error('records are missing in the bucket; check caudal.remote.url', {
        log: leader.stored.log.name,
        ...this.gaps[0],
      });
    await damages.recheck(survey.suspects, (object) => this.#context.uploads.isIntact(object));
  }

  /** A loss may have returned to an older start. The deletions of a former leader can also arrive after it. */
  async #missedDeletion({ summary }: ObjectSurvey): Promise<number> {
    const { leader, topic } = this.place;
    const { log } = leader.stored;
    const lossEpoch = topic.image.partitions[leader.partition]?.losses?.at(-1)?.leaderEpoch ?? -1;
    const gaps = summary.gaps(log.logStartOffset, log.localStartOffset);
    if (gaps.length === 0 || (lossEpoch < 0 && !leader.isUnclean)) return 0;
    const notes = await this.#context.invalidations.list(log.topicId, log.partition);
    const epochBefore = (offset: number): number => log.epochs.epochFor((offset - 1) as Offset) ?? 0;
    const isDeleted = ({ from, end }: ValidOffsets): boolean => {
      const deletion = deletionNote(epochBefore(end), end);
      if (notes.some((note) => note.endEpoch < lossEpoch && announces(note, deletion))) return true;
      if (!leader.isUnclean || from <= log.logStartOffset) return false;
      const object = { leaderEpoch: epochBefore(from), baseOffset: from - 1, endOffset: from };
      return wasPassed({ object, offset: from }, 0, notes);
    };
    return gaps.findLast(isDeleted)?.end ?? 0;
  }

  /** Finds the garbage below the start, and splits the oldest spans. It adds no offset to the summary. */
  async listEnds(): Promise<void> {
    const summary = this.summary!;
    const { log } = this.place.leader.stored;
    const surveyor = this.#surveyor(this.#deletableBelow);
    const { kept } = surveyor.order;
    // A planned listing looks for objects that have appeared, or stayed, among the cleared ones.
    const cleared = this.#schedule.isPlannedBy(this.#now) ? undefined : this.#cleared;
    const beganAt = this.#now;
    summary.forgetBelow(log.logStartOffset);
    const end = summary.frontEnd;
    const hasOtherEnd = await surveyor.hasOtherHistoryAfter(Math.max(0, this.#checkedEnd - 1));
    const survey = await surveyor.front({ from: cleared?.end ?? 0, end });
    const hasOtherHistory = hasOtherEnd || (await kept.hasLaterHistory());
    await this.#context.checkOwner(kept.hasWrongInvalidations);
    if (this.hasEnded) return;
    this.#refuseForeign(survey);
    const gapsOf = (one: ObjectSummary): string => JSON.stringify(one.gaps(log.logStartOffset, end));
    this.#needsWhole =
      hasOtherHistory || gapsOf(summary) !== gapsOf(survey.summary) || !this.#context.mayWrite();
    if (this.#needsWhole) return;
    summary.replaceBelow(end, survey.summary);
    const result = this.#takeGarbage(survey, surveyor.order, cleared);
    // The first objects may all be kept. The later ones still wait for retention.
    this.#schedule.onEndsListed(beganAt, { ...result, firstEnd: Math.min(result.firstEnd, end) });
    if (!this.#schedule.hasPlannedListing) this.#checkedEnd = this.uploadedEnd!;
  }

  /** Finds the offset of the next upload, while the first whole listing waits or runs. */
  listRecent(): Promise<void> {
    return this.#context.listings.run(async () => {
      if (this.hasEnded || !this.#context.mayWrite()) return;
      const surveyor = this.#surveyor(0);
      const { leader, kept } = surveyor.order;
      const survey = await surveyor.allAfter(Math.max(0, leader.stored.log.localStartOffset - 1));
      const isDoubtful = (await kept.hasLaterHistory()) || kept.hasWrongInvalidations;
      await this.#context.checkOwner(false);
      if (this.hasEnded) return;
      this.#recent = 'doubtful';
      // Without the object before the local start, the bucket may have another history below that offset.
      const { hasRemoteRecords, localStartOffset } = leader.stored.log;
      const isJoined =
        !hasRemoteRecords || survey.summary.coveredAround(localStartOffset).from < localStartOffset;
      if (isDoubtful || !isJoined || survey.foreign !== undefined || !(await this.#isVerified(survey)))
        return;
      await this.#requireOwn(survey);
      if (this.hasEnded || !this.#context.mayWrite()) return;
      this.#recent = survey.summary;
      this.newest = survey.newest;
    });
  }

  /** `cleared` has the objects before those of this survey. */
  #takeGarbage(
    { garbage, firstEnd }: ObjectSurvey,
    { kept, confirmedStart }: SurveyOrder,
    cleared: ClearedObjects | undefined,
  ): EndsResult {
    const { topic } = this.place;
    const objects = kept.sift(garbage, this.summary!, this.#context.metadata.image(), topic);
    const clearedSinceMs = cleared?.keptSinceMs ?? Infinity;
    this.#garbage = objects.length > 0 ? { objects, confirmedStart, notes: kept.notes } : undefined;
    if (kept.count > (this.#kept?.count ?? 0)) kept.log(topic.name);
    this.#kept = kept;
    this.#objectCount = this.summary!.objects;
    const keptSinceMs = Math.min(clearedSinceMs, kept.keptSinceMs(0));
    this.#cleared = firstEnd <= confirmedStart ? { end: firstEnd - 1, keptSinceMs } : undefined;
    return { firstEnd, keptSinceMs };
  }

  /** A foreign object is newer than this log: another leader has taken over, or the disks are older than the bucket. */
  #refuseForeign({ foreign }: ObjectSurvey): void {
    if (foreign === undefined) return;
    this.#known = { kind: 'unlisted' };
    this.#recent = 'doubtful';
    throw new ObjectStoreError('other', `the object ${foreign} is newer than the log`);
  }

  /** Rejects if the objects belong to a lost cluster, although their leader epochs fit this log (`object-match.ts`). */
  async #requireOwn({ oldestOnDisk: object }: ObjectSurvey): Promise<void> {
    // The generation counts the restores. Epochs below `firstOwnEpoch` were begun before the last restore.
    const firstOwnEpoch = generationOf(this.#context.metadata.image()) * leaderEpochJump;
    if (object === undefined || object.leaderEpoch >= firstOwnEpoch) return;
    if (await hasOtherRecords(this.#context, this.place.leader.stored.log, object))
      throw new ObjectStoreError('other', `the object ${object.key} has other records than the log`);
  }

  /**
   * Reads the newest object back if the server does not verify checksums. A leader uploads an object only when the one
   * before it is verified, so only the newest one can have wrong bytes.
   */
  async #isVerified({ newest }: ObjectSurvey): Promise<boolean> {
    const { check, uploads } = this.#context;
    if (check.checksChecksums === true || newest === undefined || newest.key === this.#verifiedKey)
      return true;
    if (newest.validEnd <= this.place.leader.stored.log.localStartOffset) return true;
    const isIntact = await uploads.isIntact(newest);
    if (isIntact) this.#verifiedKey = newest.key;
    else this.#corruptKeys.add(newest.key);
    return isIntact;
  }

  /** Deletes the garbage. A failure only plans another listing, so that its back-off does not delay the uploads. */
  async deleteGarbage(): Promise<void> {
    const { calls, mayWrite } = this.#context;
    assert(
      !this.hasWrongInvalidations || !mayWrite(),
      'missing invalidations are written before any deletion',
    );
    const remove = ({ object, reason }: Garbage): Promise<void> =>
      calls.retry(3, async () => {
        if (this.hasEnded || !mayWrite()) return this.#onSkippedDeletion();
        assertDeletable(this.place.leader, object);
        await calls.delete(object.key, reason);
      });
    const garbage = this.#garbage!;
    this.#garbage = undefined;
    if (!mayWrite()) return this.#onSkippedDeletion();
    try {
      await this.#deletion.run(garbage, remove);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.#cleared = undefined;
      this.#schedule.onFailedDeletion(this.#now);
    }
    if (this.#cleared !== undefined) this.#schedule.onPageDeleted(this.#now);
  }

  /** Frees the memory of garbage that cannot be deleted now. A later listing finds it again. */
  skipGarbage(): void {
    if (this.hasGarbage) this.#onSkippedDeletion();
    this.#garbage = undefined;
  }

  #onSkippedDeletion(): void {
    this.#cleared = undefined;
    this.#schedule.onSkippedDeletion();
  }

  correctInvalidations(): Promise<void> {
    return this.#kept!.correctInvalidations(this.place.topic.name);
  }
}
