// Manages the objects of one partition that this broker leads, for one leader epoch. It runs one job at a time, and
// chooses the first of these that has work:
//
//   correct invalidations -> delete objects -> list objects -> upload the next object
//   (invalid/kept-objects.ts)                  (object-survey.ts)  (object-uploads.ts)
//                                                    |                  |
//                                                    +---> summary <----+
//                                                             |
//                                      followers, local retention, retention, restore points
//
// The first listing builds the summary of the valid objects, and each upload extends it. A failed job is retried
// without limit, with back-off. A partition without new records and without expired objects makes no request.
//
// - The *summary* is the list of the offset ranges in the bucket that the leader keeps in memory
//   (`broker/features/bucket/rules/object-summary.ts`).
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - The *local start* is the first offset on this disk. *Stable* records are those below the last stable offset.
// - A *survey* is the result of one listing, and its *garbage* are the objects that may be deleted.

import { assert } from '../../../../common/base/assert.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import { generationOf, leaderEpochJump } from '../../../core/metadata/feature-records/restore-state.ts';
import { type ObjectSummary, spanOf } from '../../bucket/rules/object-summary.ts';
import { copyLag, isTiered, isUploadDue, mayUpload } from '../rules/tiering-rules.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import { expiredSegments } from '../../../log/retention.ts';
import { sealedSegments } from '../../../log/segment/sealed-segments.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/replica-manager.ts';
import type { BucketCheck } from '../../bucket/bucket-check.ts';
import type { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import { KeptObjects } from '../invalid/kept-objects.ts';
import type { ObjectDamages } from '../object-damages.ts';
import { hasOtherRecords, type ObjectMatchContext } from './object-match.ts';
import { assertDeletable, mayDeleteInvalid, surveyObjects } from './object-survey.ts';
import type { UploadedObject } from './object-uploads.ts';
import { DeletionDelay } from '../rules/deletion-delay.ts';
import type { Garbage } from '../rules/keeping-judge.ts';
import { ListingSchedule } from '../rules/listing-schedule.ts';
import type { ObjectSurvey } from '../rules/object-sorter.ts';

/** The services that all partitions led by this broker share. */
export interface ObjectManagerContext extends ObjectMatchContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'crc32c' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly config: () => BrokerConfig;
  readonly check: BucketCheck;
  readonly invalidations: InvalidationStore;
  /** True while the invalidations of an unclean election are not in the bucket. */
  readonly awaitsInvalidations: (log: PartitionLog) => boolean;
  /** Limits the number of partitions that list their objects at once. */
  readonly listings: ConcurrencyLimit;
  /** False stops all uploads and deletions. */
  readonly mayWrite: () => boolean;
  /** Makes the result of `mayWrite` recent. With `mustList`, no earlier listing counts. Rejects with ObjectStoreError. */
  readonly checkOwner: (mustList: boolean) => Promise<void>;
  readonly isDiskFilling: () => boolean;
  /** Makes a stop of the broker wait for `work`. */
  readonly track: (work: Promise<void>) => void;
}

/** The partition whose objects a `LeaderObjectManager` manages. */
export interface ManagedPartition {
  readonly leader: PartitionLeader;
  readonly topic: HostedTopic;
  readonly prefix: string;
  readonly damages: ObjectDamages;
}

/** An upload is `cancelled` if the log has changed under it, or if it is no longer wanted. */
type Job = () => Promise<void | 'cancelled'>;

type ManagerActivity =
  | { readonly kind: 'idle' | 'working' }
  | { readonly kind: 'backing-off'; readonly until: number };

/** The knowledge of a leader about its objects. */
type KnownObjects =
  | { readonly kind: 'unlisted' }
  /** `guest`: this cluster could not write at the listing. That may have shown objects of another owner, which are gone by now. */
  | { readonly kind: 'own' | 'guest'; readonly summary: ObjectSummary; readonly damagedFrom: number };

const cancelledUploadRestMs = 1_000;
const deletionsInFlight = 4;

export class LeaderObjectManager {
  readonly place: ManagedPartition;
  readonly #context: ObjectManagerContext;
  readonly #schedule = new ListingSchedule();
  readonly #deletionDelay = new DeletionDelay();
  #known: KnownObjects = { kind: 'unlisted' };
  #activity: ManagerActivity = { kind: 'idle' };
  /** Records below this offset are uploaded at once, whatever their size, their age or the copy lag. */
  #urgentEnd = 0;
  /** The pending calls of `untilUploaded`. */
  #waiters: { readonly offset: number; readonly resolve: (isUploaded: boolean) => void }[] = [];
  /** The time since which records have waited for their upload. Undefined if none wait. */
  #pendingSince: number | undefined;
  /** The uploaded offsets that followers were last told. */
  #told: ValidOffsets | undefined;
  /** The objects that the last listing has chosen for deletion. */
  #garbage: Garbage[] = [];
  /** The invalid objects that the last listing has found, and that must stay. */
  #kept: KeptObjects | undefined;
  /** The key of the last object that was verified, which needs no second read. */
  #verifiedKey: string | undefined;
  /** The valid object with the highest offsets. The next upload continues its open transactions. */
  #newest: UploadedObject | undefined;
  /** The keys of the objects that had a wrong checksum when they were read back. */
  readonly #corruptKeys = new Set<string>();
  /** The failed jobs since the last success. */
  #failures = 0;

  constructor(context: ObjectManagerContext, place: ManagedPartition) {
    this.#context = context;
    this.place = place;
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

  get isTiered(): boolean {
    return isTiered(this.place.topic.name, this.place.topic.config);
  }

  /** True while a call of `untilUploaded` is pending. */
  get hasWaiters(): boolean {
    return this.#waiters.length > 0;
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

  /** The size of the stable records that are not uploaded yet. */
  get pendingBytes(): number {
    const { stored, lastStableOffset } = this.place.leader;
    const from = this.uploaded?.end ?? stored.log.localStartOffset;
    return this.isTiered ? bytesBetween(stored.log, from, lastStableOffset) : 0;
  }

  get pendingMs(): number {
    return this.#now - (this.#pendingSince ?? this.#now);
  }

  /** Uploads the records below `offset` as soon as they are stable. */
  hurry(offset: number): void {
    this.#urgentEnd = Math.max(this.#urgentEnd, offset);
    this.#work();
  }

  /**
   * Like `hurry`, but it also uploads a topic that is not tiered, and resolves to true after the upload. Resolves to
   * false if the leader epoch ends first, or the topic may not upload.
   */
  untilUploaded(offset: number): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiters.push({ offset, resolve });
      this.hurry(offset);
      this.#publish();
    });
  }

  /** Called once a second, and once after the end of the leader epoch. */
  tick(): void {
    const { leader, topic } = this.place;
    this.summary?.forgetBelow(leader.stored.log.logStartOffset);
    this.#deletionDelay.tick(this.#now, this.#confirmedStart, topic.config.fileDeleteDelayMs);
    this.#publish();
    this.#work();
  }

  /**
   * The log start offset that every replica which can be elected has. It is 0 while the ISR is too small, because
   * replicas outside of the ISR can then be elected. It is also 0 while a new start is not durable (`pendingStarts`).
   */
  get #confirmedStart(): number {
    const { leader } = this.place;
    return leader.isUnderMinIsr() || leader.stored.pendingStarts > 0
      ? 0
      : Math.max(0, leader.replicatedStartOffset);
  }

  /** Objects that end at or below this offset may be deleted. */
  get #deletableBelow(): number {
    if (this.#context.awaitsInvalidations(this.place.leader.stored.log)) return 0;
    return this.#deletionDelay.deletableBelow(this.#confirmedStart);
  }

  get #hasEnded(): boolean {
    const { leader } = this.place;
    return leader.hasEnded || leader.stored.log.closed || this.#context.calls.isClosed;
  }

  get #mayUpload(): boolean {
    const { name, config } = this.place.topic;
    const isWanted = mayUpload(name, config) && (config.remoteStorageEnable || this.hasWaiters);
    return isWanted && !this.#hasEnded && this.#context.mayWrite();
  }

  /** Tells followers and waiters what is uploaded. */
  #publish(): void {
    const { leader, topic } = this.place;
    const { uploaded } = this;
    if (this.hasWaiters) {
      const end = uploaded?.end ?? leader.stored.log.logStartOffset;
      const isOver = this.#hasEnded || !mayUpload(topic.name, topic.config);
      for (const { offset, resolve } of this.#waiters) if (offset <= end || isOver) resolve(offset <= end);
      this.#waiters = this.#waiters.filter(({ offset }) => offset > end && !isOver);
    }
    if (uploaded === undefined || (this.#told === undefined && uploaded.from === uploaded.end)) return;
    if (uploaded.from === this.#told?.from && uploaded.end === this.#told.end) return;
    if (!this.#context.mayWrite()) return;
    this.#told = uploaded;
    leader.onUploaded(uploaded);
    leader.fetches.wakeFollowers();
  }

  /** Begins the next job, unless a job or a back-off is running. */
  #work(): void {
    const end = this.#pendingEnd();
    const activity = this.#activity;
    if (activity.kind === 'working' || (activity.kind === 'backing-off' && this.#now < activity.until))
      return;
    const job = this.#nextJob(end);
    if (job !== undefined) this.#context.track(this.#run(job));
  }

  async #run(job: Job): Promise<void> {
    assert(this.#activity.kind !== 'working', 'a partition runs one job at a time');
    this.#activity = { kind: 'working' };
    let restMs: number;
    try {
      restMs = (await job()) === 'cancelled' ? cancelledUploadRestMs : 0;
      this.#failures = 0;
    } catch (error) {
      restMs = this.#onFailure(error);
    }
    this.#activity = restMs > 0 ? { kind: 'backing-off', until: this.#now + restMs } : { kind: 'idle' };
    this.#publish();
    this.#work();
  }

  /** Returns the time until the next job. */
  #onFailure(error: unknown): number {
    const { ports, calls, check } = this.#context;
    const { log } = this.place.leader.stored;
    if (
      !(error instanceof ObjectStoreError || error instanceof DiskError || error instanceof CorruptLogError)
    )
      throw error;
    if (this.#hasEnded) return 0;
    if (error instanceof CorruptLogError) log.quarantine(error);
    // `BucketCheck` logs a problem of the whole bucket once, so the partitions do not repeat it.
    if (this.#failures === 3 && check.problem === undefined)
      ports.logger.error('a partition cannot use the bucket', { log: log.name, reason: error.message });
    this.#schedule.onFailedRequest(this.#now);
    return calls.backOffMs(this.#failures++);
  }

  /**
   * Returns the end of the records that may be uploaded now, or undefined if there are none. Also updates
   * `#pendingSince`.
   */
  #pendingEnd(): number | undefined {
    const { stored, lastStableOffset } = this.place.leader;
    const isOn = (this.isTiered || this.hasWaiters) && !this.#hasEnded;
    const from = isOn ? (this.uploaded?.end ?? stored.log.localStartOffset) : Infinity;
    const isUrgent = from < this.#urgentEnd || this.#context.isDiskFilling();
    const end =
      from >= lastStableOffset || isUrgent ? lastStableOffset : Math.min(lastStableOffset, this.#lagEnd());
    this.#pendingSince = from < end ? (this.#pendingSince ?? this.#now) : undefined;
    return from < end ? end : undefined;
  }

  /** The offset from which the copy lag of the topic holds back uploads. Infinity without a copy lag. */
  #lagEnd(): number {
    const lag = copyLag(this.place.topic.config);
    if (lag === undefined) return Infinity;
    const { log } = this.place.leader.stored;
    try {
      const facts = { sealed: sealedSegments(log), activeBytes: log.active.size, highWatermark: Infinity };
      const config = { ...lag, cleanupPolicy: ['delete'] as const };
      const { logStartOffset } = log;
      return log.segments[
        expiredSegments({ ...facts, logStartOffset, config }, this.#context.ports.clock.wall())
      ]!.baseOffset;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return Infinity;
    }
  }

  #nextJob(pendingEnd: number | undefined): Job | undefined {
    const { check, listings, mayWrite } = this.#context;
    const {
      stored: { log },
      leaderEpoch,
    } = this.place.leader;
    // After a restore, the prefix of an empty log may have objects of the lost cluster. Each restore raises the leader
    // epochs by `leaderEpochJump`. No job runs until a test has found out if the server verifies checksums.
    const mayHaveObjects = log.logEndOffset > 0 || (this.isTiered && leaderEpoch >= leaderEpochJump);
    if (this.#hasEnded || check.checksChecksums === undefined || !mayHaveObjects) return undefined;
    if (!mayWrite() && !log.hasRemoteRecords) return undefined;
    // Once the log start has passed an invalid object, only its invalidation prevents its deletion. So missing
    // invalidations are written before any deletion or listing.
    const kept = this.#kept;
    if (kept?.hasWrongInvalidations === true && mayWrite())
      return () => kept.correctInvalidations(this.place.topic.name);
    if (this.#garbage.length > 0) return () => this.#delete();
    if (this.#needsListing()) return () => listings.run(() => this.#list());
    return pendingEnd !== undefined && this.#mayUpload ? this.#dueUpload(pendingEnd) : undefined;
  }

  #dueUpload(pendingEnd: number): Job | undefined {
    const { config, isDiskFilling } = this.#context;
    const { log } = this.place.leader.stored;
    const from = this.uploaded!.end;
    const bytes = bytesBetween(log, from, pendingEnd);
    const pace = {
      objectBytesMax: this.#context.uploads.limits.objectBytesMax,
      intervalMs: config().caudalRemoteIntervalMs,
      retentionCheckMs: config().logRetentionCheckIntervalMs,
    };
    const pending = { bytes, ageMs: this.pendingMs, isDiskFilling: isDiskFilling() };
    const isDue = from < this.#urgentEnd || isUploadDue(this.place.topic.config, pending, pace);
    return isDue ? () => this.#upload(from, pendingEnd, bytes) : undefined;
  }

  #needsListing(): boolean {
    if (this.#known.kind === 'unlisted' || this.#isListingOutdated) return true;
    const deletableBelow = this.#deletableBelow;
    return this.#schedule.isDue(this.#now, {
      damagesVersion: this.place.damages.version,
      hasGaps: () => this.gaps.length > 0,
      mayWrite: this.#context.mayWrite(),
      deletableBelow,
      hasEndedPeriod: () => this.#kept?.hasExpired === true,
      deletesInvalid: () => mayDeleteInvalid(this.place.leader, deletableBelow),
    });
  }

  async #list(): Promise<void> {
    if (this.#hasEnded) return;
    const { leader, prefix, damages } = this.place;
    const { version } = damages;
    const isDamaged = (key: string): boolean => damages.has(key) || this.#corruptKeys.has(key);
    // An elected replica writes the invalidations of its own election. It deletes nothing until then.
    const isNoting = this.#context.awaitsInvalidations(leader.stored.log);
    const { losses = [] } = this.place.topic.image.partitions[leader.partition] ?? {};
    const kept = new KeptObjects(this.#context, leader, isNoting ? [] : losses);
    const order = { leader, prefix, confirmedStart: this.#deletableBelow, isDamaged, kept };
    const wasGuest = !this.#context.mayWrite();
    const survey = await surveyObjects(this.#context.calls, order);
    // Objects of a copy of this cluster may have the leader epochs of this log. No replica may drop a segment for them.
    // Invalidations that look wrong may be those of a new owner, which writes its point before them.
    await this.#context.checkOwner(kept.hasWrongInvalidations);
    if (this.#hasEnded) return;
    // A foreign object is newer than this log: another leader has taken over, or the disks are older than the bucket.
    if (survey.foreign !== undefined) {
      this.#known = { kind: 'unlisted' };
      throw new ObjectStoreError('other', `the object ${survey.foreign} is newer than the log`);
    }
    if (!(await this.#isVerified(survey))) return this.#list();
    if (this.#known.kind === 'unlisted') await this.#requireOwn(survey);
    if (this.#hasEnded) return;
    const { summary, firstEnd, hasInvalid } = survey;
    const garbage = kept.sift(survey.garbage, summary, this.#context.metadata.image(), this.place.topic);
    // A put of the former leader may still arrive, so the first listing is repeated later.
    const mayBeLate =
      this.#known.kind === 'unlisted' && (this.isTiered || firstEnd < Infinity || kept.count > 0);
    this.#schedule.onListed(this.#now, { damagesVersion: version, firstEnd, hasInvalid }, mayBeLate);
    if (kept.count > (this.#kept?.count ?? 0)) kept.log(this.place.topic.name);
    this.#kept = kept;
    if (survey.newest?.key !== this.#newest?.key) this.#newest = survey.newest;
    const gapsBefore = this.gaps.length;
    const kind = wasGuest || !this.#context.mayWrite() ? 'guest' : 'own';
    this.#known = { kind, summary, damagedFrom: survey.damagedFrom };
    this.#garbage = garbage;
    if (this.gaps.length > gapsBefore)
      this.#context.ports.logger.error('records are missing in the bucket; check caudal.remote.url', {
        log: leader.stored.log.name,
        ...this.gaps[0],
      });
    await damages.recheck(survey.suspects, (object) => this.#context.uploads.isIntact(object));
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
  async #delete(): Promise<void> {
    const { calls, mayWrite } = this.#context;
    assert(
      this.#kept?.hasWrongInvalidations !== true || !mayWrite(),
      'missing invalidations are written before any deletion',
    );
    const remove = ({ object, reason }: Garbage): Promise<void> =>
      calls.retry(3, async () => {
        if (this.#hasEnded || !mayWrite()) return this.#schedule.onSkippedDeletion();
        assertDeletable(this.place.leader, object);
        await calls.delete(object.key, reason);
      });
    try {
      await processInParallel(this.#garbage.splice(0), () => deletionsInFlight, remove);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.#schedule.onFailedDeletion(this.#now);
    }
  }

  async #upload(from: number, end: number, bytes: number): ReturnType<Job> {
    const { uploads, calls } = this.#context;
    const { log } = this.place.leader.stored;
    const beganAt = this.#now;
    const errorsBefore = calls.failedPuts;
    const isWanted = (): boolean => this.#mayUpload;
    const order = { log, prefix: this.place.prefix, from, end, bytes, previous: this.#newest, isWanted };
    const object = await uploads.upload(order);
    if (calls.failedPuts > errorsBefore) this.#schedule.onFailedRequest(this.#now);
    if (object === undefined) return 'cancelled';
    assert(object.baseOffset === from && object.endOffset <= end, 'an object has only stable records');
    this.#verifiedKey = object.key;
    this.#newest = object;
    this.#schedule.onUploaded(object.endOffset);
    const valid = validOffsets(object, log.epochs.starts, log.logStartOffset);
    if (valid !== undefined) this.summary!.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
    if (this.uploaded!.end <= from)
      throw new ObjectStoreError('other', `offset ${from} has the wrong leader epoch`);
    if (object.endOffset >= end) this.#pendingSince = beganAt;
  }
}
