// The copy of one mirrored partition, for one local leader epoch. It chooses the next fetch offset, and handles the answers of the source.
//
// After each change of connection or of either leader, the source partition must prove that it still has the copied records. The steps:
//
//   check-last    Fetches the last copied batch again, and compares it.
//   check-first   Compaction has removed that batch from the source. So the first records that both logs may have are compared.
//   await-end     The source's high watermark is below the local end. A new leader may still have the records, and then commits them soon.
//                 A fetch at the local end tells: it is out of range only if the source's log is shorter.
//   copy          Fetches from the local end.

import { CorruptBatchError, PartitionError } from '../../../../client/errors.ts';
import { earliestTimestamp } from '../../../../client/offsets.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { FetchResponsePartition } from '../../../../common/protocol/generated/fetch.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { isOldEntry } from '../../../../common/protocol/old-formats/message-run.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../../common/protocol/record-batch.ts';
import { recordBytesLength, wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import { type CopyFailure, CopyProblems } from '../../../core/mirror/copy/copy-problems.ts';
import { type AnswerTimes, CopyProgress } from '../../../core/mirror/copy/copy-progress.ts';
import { checkSourceBatches } from '../../../core/mirror/copy/source-batches.ts';
import type { SourcePlace } from '../../../core/mirror/copy/source-session.ts';
import { batchBytesMax } from '../../../limits.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { ownReset } from '../../replication/append/log-reset.ts';
import { converterFor } from '../../replication/follower/converted-messages.ts';
import type { PartitionLeader } from '../../replication/partition-leader.ts';
import type { HostedTopic } from '../../replication/replica-manager.ts';
import { sourceProblem } from '../source/source-problem.ts';
import { restOfBatch } from './batch-rest.ts';
import { CopyWriter } from './copy-writer.ts';
import type { CopyContext } from './copy-context.ts';
import { EmptyEnd } from './empty-end.ts';
import { compareWithLog, isSameBatch, summaryOf } from './log-comparison.ts';
import { CopyFailedError, type IntakeSource, invalidRecords, RecordIntake } from './record-intake.ts';
import type { SourceQuestions } from './source-questions.ts';

/** Connects a copy with the fetcher of one source broker. It has one connection, and one leader epoch of the source partition. */
export interface CopyLink {
  readonly place: SourcePlace;
  readonly questions: SourceQuestions;
  /** True if fetches name the topic by its id, so they cannot reach another topic of its name. */
  usesTopicId(): boolean;
  /** The time at which the fetch in flight was sent. Undefined without one. */
  pendingSince(): number | undefined;
  /** The copy can fetch again. */
  wake(): void;
  /** The copy has left the fetcher. It needs another link. */
  onDetached(): void;
}

export interface SourceAnswer extends AnswerTimes {
  readonly fetchOffset: number;
  readonly partition: FetchResponsePartition;
  /** Holds the records. It is retained until the answer is handled. */
  readonly chunk: Chunk | undefined;
  /** False if other partitions may have taken the place of this one's records. */
  readonly hadRoom: boolean;
}

type CopyStep = 'check-last' | 'check-first' | 'await-end' | 'copy';

/** The batches of one answer are checked and appended in slices, between which the event loop can turn. */
const sliceBatchesMax = 2048;
const sliceBytes = 256 << 10;
/** Uncompressed messages of the formats 0 and 1 are joined to batches of this size. */
const joinedBytesMax = 16 << 10;
/** Without topic ids, a topic could be deleted and created again unnoticed while it is not fetched for this time. */
const unwatchedMsMax = 2_000;
const examineEmptyEndMs = 2_000;
const reportEmptyAnswersMs = 30_000;
const awaitEndMs = 100;
const rejectedWriteMs = 1_000;

export class PartitionCopy {
  readonly #context: CopyContext;
  readonly topic: HostedTopic;
  readonly leader: PartitionLeader;
  readonly log: CopyWriter;
  readonly intake: RecordIntake;
  readonly progress: CopyProgress = new CopyProgress();
  readonly problems: CopyProblems = new CopyProblems();
  #link: CopyLink | undefined;
  #step: CopyStep = 'check-last';
  /** False until the last batch of the local log is known. */
  #isLoaded = false;
  /** The copy waits for a read or a question, and is not fetched meanwhile. */
  #isBusy = false;
  #pausedUntil = 0;
  /** The start of the source partition, as this link has told it. */
  #sourceStart = 0;
  /** The leader epoch that the last copied batch has in the source cluster. */
  #sourceEpoch: number | undefined;
  /** The source partition has sent no records since then, although its end is further. */
  #emptySince: number | undefined;
  #emptyEnd: EmptyEnd | undefined;
  #examinedAt = 0;

  constructor(context: CopyContext, topic: HostedTopic, leader: PartitionLeader) {
    this.#context = context;
    this.topic = topic;
    this.leader = leader;
    const log = new CopyWriter(context, topic, leader, () => this.#link?.wake());
    this.log = log;
    this.intake = new RecordIntake({ context, topic, leader, log, progress: this.progress });
  }

  get link(): CopyLink | undefined {
    return this.#link;
  }

  /** True if the source partition has passed the check on the present link. */
  get isChecked(): boolean {
    return this.#link !== undefined && this.#step === 'copy';
  }

  /** True if a fetch would probably be answered at once. */
  get hasBacklog(): boolean {
    return this.#step !== 'copy' || (this.progress.sourceEnd ?? Infinity) > this.log.end;
  }

  get #now(): number {
    return this.#context.ports.clock.monotonic();
  }

  attach(link: CopyLink): void {
    this.detach();
    this.#link = link;
    this.#step = 'check-last';
    this.#sourceStart = 0;
    this.#emptySince = undefined;
    this.#emptyEnd = undefined;
  }

  detach(): void {
    const link = this.#link;
    this.#link = undefined;
    link?.onDetached();
  }

  /** Gives up the link. The next attempt begins with the metadata of the source cluster. */
  retry(problem: MirrorProblem): void {
    this.problems.onFailedAttempt(problem, this.#now);
    this.detach();
  }

  suspect(failure: CopyFailure): void {
    this.problems.suspect(failure, this.#now);
    this.detach();
    if (this.problems.failure !== undefined) this.#fail(failure);
  }

  #fail(failure: CopyFailure): void {
    this.problems.failure = failure;
    this.detach();
    this.#context.ports.logger.error('a mirrored partition has failed', {
      partition: this.leader.stored.log.name,
      cause: failure.cause,
      reason: failure.message,
    });
  }

  /** Returns the offset for the next fetch. Undefined if the partition must be left out of it. */
  nextFetch(now: number): number | undefined {
    const { log } = this;
    if (this.#isBusy || now < this.#pausedUntil) return undefined;
    if (!log.isIntact) this.#onRejectedWrite(now);
    else if (!this.#isLoaded) this.#load();
    else if (log.mayAppend && log.hasRoom && !this.intake.awaitsMetadata) {
      const isUnwatched =
        now - this.progress.answeredAt > unwatchedMsMax && this.#link?.usesTopicId() === false;
      if (isUnwatched && this.#step === 'copy') this.#step = 'check-last';
      return this.#fetchOffset;
    }
    return undefined;
  }

  get #fetchOffset(): number {
    const last = this.intake.lastBatch?.lastOffset ?? -1;
    if (this.#step === 'check-last' && last >= this.#sourceStart) return last;
    if (this.#step === 'check-first')
      return Math.max(this.#sourceStart, this.leader.stored.log.logStartOffset);
    return Math.max(this.log.end, this.#sourceStart);
  }

  #onRejectedWrite(now: number): void {
    this.log.restart();
    this.#isLoaded = false;
    this.#step = 'check-last';
    this.#pausedUntil = now + rejectedWriteMs;
  }

  #load(): void {
    const { writtenOffset } = this.leader.stored.log;
    if (writtenOffset < this.log.end) return;
    this.#runAside(async () => {
      // A restore can bring back metadata from before a promotion or a failover, with a log from after it.
      const reset = ownReset(this.leader);
      if (reset !== undefined) {
        const message = `The copy has ended at offset ${reset.offset}. The later records are those of this cluster.`;
        throw new CopyFailedError({ cause: 'diverged', message }, true);
      }
      await this.intake.load();
      this.#isLoaded = true;
    });
  }

  /** Runs work for which the other partitions of the fetcher must not wait. */
  #runAside(work: () => Promise<void>): void {
    const link = this.#link;
    this.#isBusy = true;
    void work()
      .catch((error: unknown) => this.#onError(error, link))
      .then(() => {
        this.#isBusy = false;
        this.#link?.wake();
      });
  }

  #onError(error: unknown, link: CopyLink | undefined): void {
    const failed = error instanceof CorruptBatchError ? invalidRecords(this.log.end, error.message) : error;
    if (failed instanceof CopyFailedError) {
      if (link !== this.#link) return;
      return failed.isCertain ? this.#fail(failed.failure) : this.suspect(failed.failure);
    }
    const problem: MirrorProblem =
      error instanceof DiskError || error instanceof CorruptLogError
        ? { cause: 'cannot-write', message: `The leader cannot read the end of its log: ${error.message}` }
        : sourceProblem(error);
    if (link === this.#link) this.retry(problem);
  }

  /** Returns a promise if the answer needs more than this call. It never rejects for a fault of the source cluster or the disk. */
  onAnswer(answer: SourceAnswer): Promise<void> | undefined {
    const link = this.#link;
    const { errorCode: code, highWatermark, records } = answer.partition;
    if (link === undefined || !this.log.mayAppend || answer.fetchOffset !== this.#fetchOffset) return;
    const { topic, partition } = link.place;
    if (code === errorCode.OFFSET_OUT_OF_RANGE)
      this.#runAside(() => this.#findStart(link, answer.fetchOffset));
    else if (code !== errorCode.NONE) this.retry(sourceProblem(new PartitionError(code, topic, partition)));
    else if (!Number.isSafeInteger(highWatermark) || highWatermark < this.log.end) this.#awaitEnd(answer);
    else if (this.#step === 'await-end') this.#step = 'check-last';
    else if (this.#acceptStart(answer)) {
      this.progress.onEnd(highWatermark, answer);
      const hasRecords = records !== null && recordBytesLength(records) > 0;
      if (hasRecords || highWatermark > this.log.end || answer.fetchOffset < highWatermark)
        return this.#handle(link, answer).catch((error: unknown) => this.#onError(error, link));
      this.#onChecked();
      this.#onHandled();
    }
    return undefined;
  }

  /** Kafka's answer to an offset that is out of range does not say on which side of the log it is. */
  async #findStart(link: CopyLink, fetchOffset: number): Promise<void> {
    const { offset: start } = await link.questions.offsetAt(link.place, earliestTimestamp);
    if (link !== this.#link) return;
    if (start > fetchOffset && Number.isSafeInteger(start)) {
      this.#sourceStart = start;
      if (this.#step === 'check-first') this.#step = 'check-last';
      return;
    }
    const message =
      `The source partition ends before offset ${fetchOffset}, which this cluster has copied up to. ` +
      'The source cluster has lost records, or the topic was created again.';
    throw new CopyFailedError({ cause: 'source-truncated', message }, false);
  }

  #awaitEnd({ partition, answeredAt }: SourceAnswer): void {
    this.#step = 'await-end';
    this.#pausedUntil = answeredAt + awaitEndMs;
    const message = `The source partition is committed only up to offset ${partition.highWatermark}, but ${this.log.end} offsets are copied.`;
    this.problems.note({ cause: 'source-error', message }, answeredAt);
  }

  /** Returns false if the fetch has skipped records, because the source partition begins earlier than it had told. */
  #acceptStart({ partition, fetchOffset }: SourceAnswer): boolean {
    const { logStartOffset, highWatermark } = partition;
    if (logStartOffset >= 0) this.#sourceStart = Math.min(logStartOffset, fetchOffset, highWatermark);
    if (this.#sourceStart <= this.log.end) this.intake.hasBegun = true;
    return fetchOffset <= Math.max(this.log.end, this.#sourceStart);
  }

  #onChecked(): void {
    this.#step = 'copy';
    this.log.followStart(this.#sourceStart);
  }

  #onHandled(): void {
    const { log, progress, problems } = this;
    progress.onCopied(log.end, this.leader.highWatermark);
    if (this.#step !== 'copy') return;
    if (log.end === progress.sourceEnd) problems.onProgress();
    else if (this.#emptySince === undefined) problems.onAnswer();
  }

  async #handle(link: CopyLink, answer: SourceAnswer): Promise<void> {
    const isValid = (): boolean => link === this.#link && this.log.mayAppend;
    const received = wholeRecordBytes(answer.partition.records);
    const isOld = isOldEntry(received, 0);
    const bytes = isOld ? await this.#convert(received, answer.fetchOffset) : received;
    if (bytes === undefined || !isValid()) return;
    const { askedAt } = answer;
    const source = {
      startOffset: this.#sourceStart,
      askedAt,
      chunk: isOld ? undefined : answer.chunk,
      isValid,
    };
    // Nothing that the source partition has is copied yet, so nothing can be compared.
    if (answer.fetchOffset >= this.log.end) this.#onChecked();
    if (await this.#handleBatches(link, bytes, answer, source)) this.#emptySince = undefined;
    else await this.#onNoRecords(link, answer, source);
    if (isValid()) this.#onHandled();
  }

  /** Returns undefined if too many conversions wait. */
  async #convert(messages: Uint8Array, fetchOffset: number): Promise<Uint8Array | undefined> {
    const result = await converterFor(this.#context.ports).convert(messages, 0, joinedBytesMax);
    if (result.kind === 'invalid') throw invalidRecords(fetchOffset, result.reason);
    if (result.kind === 'incomplete') return new Uint8Array(0);
    return result.kind === 'converted' ? result.batches : undefined;
  }

  /** Returns false if the answer has no whole batch from its fetch offset on. */
  async #handleBatches(
    link: CopyLink,
    bytes: Uint8Array,
    answer: SourceAnswer,
    source: IntakeSource,
  ): Promise<boolean> {
    const { ports, load } = this.#context;
    const { highWatermark } = answer.partition;
    let offsetMin = 0;
    for (let rest = bytes; ; ) {
      await load.untilTurnHasRoom();
      if (!source.isValid()) return true;
      const rules = {
        offsetMin,
        logEnd: this.log.end,
        highWatermark,
        batchBytesMax,
        batchesMax: sliceBatchesMax,
        enoughBytes: sliceBytes,
      };
      const { bytes: batches, nextOffset, fault } = checkSourceBatches(rest, rules, ports.crc32c);
      if (batches.length === 0 && fault !== undefined)
        throw invalidRecords(Math.max(offsetMin, this.log.end), fault);
      if (batches.length === 0) return offsetMin > answer.fetchOffset;
      if (rest === bytes && !(await this.#check(link, batches, source))) return true;
      if (!(await this.#takeNew(batches, source))) return true;
      offsetMin = nextOffset;
      rest = rest.subarray(batches.length);
    }
  }

  /** Compares the first batches of an answer with the log. Returns true if the copy can go on with them. */
  async #check(link: CopyLink, batches: Uint8Array, source: IntakeSource): Promise<boolean> {
    const { lastBatch } = this.intake;
    const step = this.#step;
    if (step === 'copy' && batchBaseOffset(batches, 0) >= this.log.end) {
      // A source without epochs in its metadata shows a new leader only in its batches.
      const epoch = batchLeaderEpoch(batches, 0);
      const isNewEpoch = link.place.leaderEpoch < 0 && epoch !== (this.#sourceEpoch ?? epoch);
      this.#sourceEpoch = epoch;
      if (isNewEpoch) this.#step = 'check-last';
      return !isNewEpoch;
    }
    if (lastBatch === undefined || !isSameBatch(lastBatch, summaryOf(batches, 0))) {
      const compared = await compareWithLog(this.#context, this.leader.stored.log, batches);
      if (!source.isValid()) return false;
      if (compared.kind === 'different') {
        const message =
          `The source partition has another record at offset ${compared.offset} than the copy. Either cluster can have changed, ` +
          `by a restore, a loss of records or a recreated topic. With the source cluster as OLD and this one as NEW, ${compared.difference}.`;
        throw new CopyFailedError({ cause: 'diverged', message }, true);
      }
      if (compared.kind === 'nothing-in-common' && step === 'check-last') {
        this.#step = 'check-first';
        return false;
      }
    }
    this.#onChecked();
    return step !== 'check-first';
  }

  /** Appends what the log lacks of the batches. Returns false if not all of that was taken. */
  async #takeNew(batches: Uint8Array, source: IntakeSource): Promise<boolean> {
    const { log, intake } = this;
    const endBefore = log.end;
    let rest = batches;
    while (rest.length > 0 && batchBaseOffset(rest, 0) < log.end) {
      const batch = rest.subarray(0, batchBytes(rest, 0));
      rest = rest.subarray(batch.length);
      this.#sourceEpoch ??= batchLeaderEpoch(batch, 0);
      if (batchLastOffset(batch, 0) < log.end) continue;
      const newPart = await restOfBatch(batch, log.end, this.leader.stored.log.name, this.#context.ports);
      if (!source.isValid() || !(await intake.take(newPart, { ...source, chunk: undefined }))) return false;
    }
    if (!source.isValid()) return false;
    const isComplete = rest.length === 0 || (await intake.take(rest, source));
    if (log.end > endBefore) this.problems.onProgress();
    return isComplete;
  }

  async #onNoRecords(link: CopyLink, answer: SourceAnswer, source: IntakeSource): Promise<void> {
    const { fetchOffset, answeredAt } = answer;
    const { highWatermark } = answer.partition;
    if (!source.isValid()) return;
    // The source partition is empty, and begins after the local end.
    if (fetchOffset === highWatermark) return void (await this.intake.takeGap(highWatermark, source));
    this.#emptySince = answer.hadRoom ? (this.#emptySince ?? answeredAt) : undefined;
    const emptyMs = answeredAt - (this.#emptySince ?? answeredAt);
    if (emptyMs >= reportEmptyAnswersMs) {
      const message = `The source cluster sends no records from offset ${fetchOffset} on, although the partition ends at ${highWatermark}.`;
      this.problems.note({ cause: 'source-error', message }, answeredAt);
    }
    if (emptyMs < examineEmptyEndMs || !this.topic.config.cleanupPolicy.includes('compact')) return;
    if (this.#emptyEnd?.from !== fetchOffset || this.#emptyEnd.end !== highWatermark)
      this.#emptyEnd = new EmptyEnd(fetchOffset, highWatermark, this.intake.lastBatch?.time ?? -1);
    const emptyEnd = this.#emptyEnd;
    if (!emptyEnd.isProven) {
      if (answeredAt - this.#examinedAt < examineEmptyEndMs) return;
      this.#examinedAt = answeredAt;
      return this.#runAside(() => emptyEnd.examine(link.questions, link.place));
    }
    if (this.#step === 'check-last') this.#step = 'check-first';
    else if (this.#step === 'check-first') this.#onChecked();
    else await this.intake.takeGap(highWatermark, source);
    this.#emptySince = undefined;
  }
}
