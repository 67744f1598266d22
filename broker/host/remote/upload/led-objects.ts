// The objects of a partition that this broker leads, for one leader epoch. It runs one job at a time: list, correct invalidations,
// delete or upload. A failed job is repeated for ever, after a pause with jitter. A partition without new records and without expired
// objects makes no request.

import { assert } from '../../../../common/base/assert.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import { generationOf, leaderEpochJump } from '../../../core/metadata/restore-state.ts';
import { uploadedTags } from '../../../core/remote/fetch-tags.ts';
import type { RemoteObject } from '../../../core/remote/object-key.ts';
import { type ObjectSummary, spanOf } from '../../../core/remote/object-summary.ts';
import { copyLag, isTiered, isUploadDue, mayUpload } from '../../../core/remote/tiering-rules.ts';
import { type ValidOffsets, validOffsets } from '../../../core/remote/valid-offsets.ts';
import { bucketLimits } from '../../../limits.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { processInParallel } from '../../../log/parallel-work.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import { expiredSegments } from '../../../log/retention.ts';
import { sealedSegments } from '../../../log/segment/sealed-segments.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { MetadataView } from '../../metadata/metadata-view.ts';
import type { ConcurrencyLimit } from '../../replication/concurrency-limit.ts';
import type { PartitionLeader } from '../../replication/partition-leader.ts';
import type { HostedTopic } from '../../replication/replica-manager.ts';
import type { BucketCheck } from '../bucket-check.ts';
import type { InvalidationStore } from '../invalid/invalidation-store.ts';
import { KeptObjects } from '../invalid/kept-objects.ts';
import type { ObjectDamages } from '../object-damages.ts';
import { hasOtherRecords, type ObjectMatchContext } from './object-match.ts';
import { assertDeletable, mayDeleteInvalid, type ObjectSurvey, surveyObjects } from './object-survey.ts';

/** What all led partitions share. */
export interface LedObjectsContext extends ObjectMatchContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'crc32c' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly config: () => BrokerConfig;
  readonly check: BucketCheck;
  readonly invalidations: InvalidationStore;
  /** True while the invalidations of an unclean election are not in the bucket. */
  readonly awaitsInvalidations: (log: PartitionLog) => boolean;
  readonly listings: ConcurrencyLimit;
  /** False stops all uploads and deletions. */
  readonly mayWrite: () => boolean;
  readonly isDiskFilling: () => boolean;
  /** A stop of the broker waits for the work. */
  readonly track: (work: Promise<void>) => void;
}

export interface LedPlace {
  readonly leader: PartitionLeader;
  readonly topic: HostedTopic;
  readonly prefix: string;
  readonly damages: ObjectDamages;
}

type Job = () => Promise<void>;

const listingRestMs = 10_000;
const gapListingMs = 30_000;
const deletionRetryMs = 60_000;
const deletionsInFlight = 4;

export class LedObjects {
  readonly place: LedPlace;
  /** Undefined until the objects are listed. */
  summary: ObjectSummary | undefined;
  readonly #context: LedObjectsContext;
  /** Uploads up to this offset wait for nothing. */
  #urgentEnd = 0;
  #waiters: { readonly offset: number; readonly resolve: (isUploaded: boolean) => void }[] = [];
  #pendingSince: number | undefined;
  #told: ValidOffsets | undefined;
  /** The confirmed log start, as it was `file.delete.delay.ms` ago, and the next such value. */
  #agedStart = 0;
  #agingStart = { offset: 0, since: -Infinity };
  #listed = { at: -Infinity, damages: 0, firstEnd: Infinity, hasInvalid: false };
  #listAgainAt = Infinity;
  #garbage: RemoteObject[] = [];
  /** As of the last listing. */
  #kept: KeptObjects | undefined;
  #verifiedKey: string | undefined;
  readonly #corruptKeys = new Set<string>();
  #isBusy = false;
  #failures = 0;
  #retryAt = -Infinity;

  constructor(context: LedObjectsContext, place: LedPlace) {
    this.#context = context;
    this.place = place;
  }

  get #now(): number {
    return this.#context.ports.clock.monotonic();
  }

  get isTiered(): boolean {
    return isTiered(this.place.topic.name, this.place.topic.config);
  }

  get hasWaiters(): boolean {
    return this.#waiters.length > 0;
  }

  /** Verified objects have these offsets. The end is at or above the local start. */
  get uploaded(): ValidOffsets | undefined {
    return this.summary?.coveredAround(this.place.leader.stored.log.localStartOffset);
  }

  /** Offsets that are neither on this disk nor in an object. */
  get gaps(): readonly ValidOffsets[] {
    const { log } = this.place.leader.stored;
    return this.summary?.gaps(log.logStartOffset, log.localStartOffset) ?? [];
  }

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

  /** Like `hurry`, also for a topic that is not tiered. Resolves to false if the leader epoch ends first, or the topic may not upload. */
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
    // Readers may still download such objects, and a replica that has just joined the ISR may not know the start yet.
    if (this.#now - this.#agingStart.since >= topic.config.fileDeleteDelayMs) {
      this.#agedStart = this.#agingStart.offset;
      if (this.#confirmedStart !== this.#agedStart)
        this.#agingStart = { offset: this.#confirmedStart, since: this.#now };
    }
    this.#publish();
    this.#work();
  }

  /** While the ISR is too small, replicas outside of it can be elected. */
  get #confirmedStart(): number {
    const { leader } = this.place;
    return leader.isUnderMinIsr() || leader.stored.pendingStarts > 0
      ? 0
      : Math.max(0, leader.replicatedStartOffset);
  }

  get #deletableBelow(): number {
    if (this.#context.awaitsInvalidations(this.place.leader.stored.log)) return 0;
    return Math.min(this.#agedStart, this.#confirmedStart);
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
    this.#told = uploaded;
    leader.uploadedTags = uploadedTags(uploaded);
    leader.fetches.wakeFollowers();
  }

  #work(): void {
    const end = this.#pendingEnd();
    if (this.#isBusy || this.#now < this.#retryAt) return;
    const job = this.#nextJob(end);
    if (job !== undefined) this.#context.track(this.#run(job));
  }

  async #run(job: Job): Promise<void> {
    this.#isBusy = true;
    try {
      await job();
      this.#failures = 0;
    } catch (error) {
      this.#onFailure(error);
    }
    this.#isBusy = false;
    this.#publish();
    this.#work();
  }

  #onFailure(error: unknown): void {
    const { ports, calls, check } = this.#context;
    const { log } = this.place.leader.stored;
    if (
      !(error instanceof ObjectStoreError || error instanceof DiskError || error instanceof CorruptLogError)
    )
      throw error;
    if (this.#hasEnded) return;
    if (error instanceof CorruptLogError) log.quarantine(error);
    // A problem of the whole bucket has one line, not one for each partition.
    if (this.#failures === 3 && check.problem === undefined)
      ports.logger.error('a partition cannot use the bucket', { log: log.name, reason: error.message });
    this.#retryAt = this.#now + calls.backOffMs(this.#failures++);
    this.#listAgainAt = Math.min(this.#listAgainAt, this.#now + bucketLimits.lateRequestMs);
  }

  /** The end of the records that may be uploaded now. Undefined if there are none. */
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
    const { check, listings, mayWrite, config, isDiskFilling } = this.#context;
    const {
      stored: { log },
      leaderEpoch,
    } = this.place.leader;
    // After a restore, the prefix of an empty log may have objects of the lost cluster.
    const mayHaveObjects = log.logEndOffset > 0 || (this.isTiered && leaderEpoch >= leaderEpochJump);
    if (this.#hasEnded || check.checksChecksums === undefined || !mayHaveObjects) return undefined;
    if (!mayWrite() && !log.hasRemoteRecords) return undefined;
    // Once the start has passed an invalid object, only its invalidation protects it. So the invalidations come before any deletion or listing.
    const kept = this.#kept;
    if (kept?.hasWrongInvalidations === true && mayWrite())
      return () => kept.correctInvalidations(this.place.topic.name);
    if (this.#garbage.length > 0) return () => this.#delete();
    if (this.#needsListing()) return () => listings.run(() => this.#list());
    if (pendingEnd === undefined || !this.#mayUpload) return undefined;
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
    const { at, damages, firstEnd, hasInvalid } = this.#listed;
    if (this.summary === undefined) return true;
    if (this.#now - at < listingRestMs) return false;
    if (this.#now >= this.#listAgainAt || damages !== this.place.damages.version) return true;
    // An administrator may put a missing object back.
    if (this.#now - at >= gapListingMs && this.gaps.length > 0) return true;
    const below = this.#deletableBelow;
    return (
      this.#context.mayWrite() &&
      (firstEnd <= below ||
        this.#kept?.hasExpired === true ||
        (hasInvalid && mayDeleteInvalid(this.place.leader, below)))
    );
  }

  async #list(): Promise<void> {
    if (this.#hasEnded) return;
    const { leader, prefix, damages } = this.place;
    const { version } = damages;
    const isDamaged = (key: string): boolean => damages.has(key) || this.#corruptKeys.has(key);
    const kept = new KeptObjects(this.#context, leader);
    const order = { leader, prefix, confirmedStart: this.#deletableBelow, isDamaged, kept };
    const survey = await surveyObjects(this.#context.calls, order);
    if (this.#hasEnded) return;
    if (survey.foreign !== undefined) {
      this.summary = undefined;
      throw new ObjectStoreError('other', `the object ${survey.foreign} is newer than the log`);
    }
    if (!(await this.#isVerified(survey))) return this.#list();
    if (this.summary === undefined) await this.#requireOwn(survey);
    const { summary, garbage, firstEnd, hasInvalid } = survey;
    const mayBeLate = this.summary === undefined && (this.isTiered || firstEnd < Infinity || kept.count > 0);
    if (this.#now >= this.#listAgainAt) this.#listAgainAt = Infinity;
    if (mayBeLate) this.#listAgainAt = this.#now + bucketLimits.lateRequestMs;
    if (kept.count > (this.#kept?.count ?? 0)) kept.log(this.place.topic.name);
    this.#kept = kept;
    const gapsBefore = this.gaps.length;
    [this.summary, this.#garbage] = [summary, garbage];
    this.#listed = { at: this.#now, damages: version, firstEnd, hasInvalid };
    if (this.gaps.length > gapsBefore)
      this.#context.ports.logger.error('records are missing in the bucket; check caudal.remote.url', {
        log: leader.stored.log.name,
        ...this.gaps[0],
      });
  }

  /** Rejects if the objects are of a lost cluster, although their leader epochs fit this log. */
  async #requireOwn({ oldestOnDisk: object }: ObjectSurvey): Promise<void> {
    const firstOwnEpoch = generationOf(this.#context.metadata.image()) * leaderEpochJump;
    if (object === undefined || object.leaderEpoch >= firstOwnEpoch) return;
    if (await hasOtherRecords(this.#context, this.place.leader.stored.log, object))
      throw new ObjectStoreError('other', `the object ${object.key} has other records than the log`);
  }

  /** A leader uploads the next object only when the last one is verified. So only the newest one can have wrong bytes. */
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

  /** A failure does not delay the uploads. */
  async #delete(): Promise<void> {
    const { calls, mayWrite } = this.#context;
    const remove = (object: RemoteObject): Promise<void> =>
      calls.retry(3, async () => {
        if (this.#hasEnded || !mayWrite()) {
          this.#listed.firstEnd = 0;
          return;
        }
        assertDeletable(this.place.leader, object);
        await calls.delete(object.key);
      });
    try {
      await processInParallel(this.#garbage.splice(0), () => deletionsInFlight, remove);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.#listAgainAt = Math.min(this.#listAgainAt, this.#now + deletionRetryMs);
    }
  }

  async #upload(from: number, end: number, bytes: number): Promise<void> {
    const { uploads, calls } = this.#context;
    const { log } = this.place.leader.stored;
    const [beganAt, errorsBefore] = [this.#now, calls.failedPuts];
    const isWanted = (): boolean => this.#mayUpload;
    const object = await uploads.upload({ log, prefix: this.place.prefix, from, end, bytes, isWanted });
    if (calls.failedPuts > errorsBefore)
      this.#listAgainAt = Math.min(this.#listAgainAt, this.#now + bucketLimits.lateRequestMs);
    if (object === undefined) {
      this.#retryAt = this.#now + 1_000;
      return;
    }
    assert(object.baseOffset === from && object.endOffset <= end, 'an object has only stable records');
    this.#verifiedKey = object.key;
    this.#listed.firstEnd = Math.min(this.#listed.firstEnd, object.endOffset);
    const valid = validOffsets(object, log.epochs.starts, log.logStartOffset);
    if (valid !== undefined) this.summary!.add(spanOf(object, valid, log.config.messageTimestampAfterMaxMs));
    if (this.uploaded!.end <= from)
      throw new ObjectStoreError('other', `offset ${from} has the wrong leader epoch`);
    if (object.endOffset >= end) this.#pendingSince = beganAt;
  }
}
