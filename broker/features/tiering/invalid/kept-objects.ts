// Decides which objects a leader must keep because they have invalid records. An instance serves one listing. An object
// is kept for the period of its invalidation. If the leader epochs of the log contradict an object that has no
// invalidation, the leader writes one, and the period begins then. It does the same for a loss in the metadata that has none.
//
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - A *listing* is one pass of the leader over the objects of its partition, page by page
//   (`../upload/object-survey.ts`).
// `history` has the leader epochs of the log with their start offsets. It *contradicts* an object if the log has
// records of another epoch at offsets of the object.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { isMirrored } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { inheritanceOf } from '../../bucket/rules/inheritance.ts';
import {
  affects,
  covers,
  headNoteOf,
  invalidationOf,
  invalidFrom,
  isUndone,
  keeps,
  keptUntil,
  type Invalidation,
  lowestInvalidations,
  type ListedInvalidation,
  remainderOf,
  unnotedInvalidations,
} from '../../bucket/rules/invalidation.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import type { ObjectSummary } from '../../bucket/rules/object-summary.ts';
import { removalNotes, sourceStartRule } from '../../bucket/rules/removal-notes.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { DestroyingReason } from '../../../core/removal/reasons.ts';
import { hasUsedRetention } from '../../../core/removal/source-start.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/replica-manager.ts';
import type { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import { type InvalidOffsets, logInvalid } from '../../bucket/invalid/invalid-log.ts';
import { historyOfLog } from './log-continuation.ts';

export interface KeptObjectsContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly config: () => BrokerConfig;
  readonly invalidations: InvalidationStore;
}

/** An object that a leader may delete. */
export interface Garbage {
  readonly object: RemoteObject;
  readonly reason: DestroyingReason;
}

interface KeptObject extends InvalidOffsets {
  readonly sinceMs: number;
  /** The start of a mirror's source has passed it, which happens all the time. */
  readonly isRoutine: boolean;
}

/** The invalidation that the leader epochs of the log demand for an object. Undefined if they contradict none of its records. */
function invalidationByHistory(
  object: RemoteObject,
  history: readonly EpochStart[],
): Invalidation | undefined {
  const offset = validOffsets(object, history, 0)?.end ?? object.baseOffset;
  const { leaderEpoch, endOffset } = object;
  return offset < endOffset ? { firstEpoch: leaderEpoch, endEpoch: leaderEpoch + 1, offset } : undefined;
}

export class KeptObjects {
  readonly #context: KeptObjectsContext;
  readonly #leader: PartitionLeader;
  readonly #beganMs: number;
  /** The losses of the partition whose period has not ended. */
  readonly #losses: readonly PossibleLoss[];
  readonly #kept: KeptObject[] = [];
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
  /** The log start at the time when they were found. */
  #undoneAtStart = 0;
  /** The earliest start of a period among the kept objects. */
  #earliestMs = Infinity;

  constructor(context: KeptObjectsContext, leader: PartitionLeader, losses: readonly PossibleLoss[]) {
    this.#context = context;
    this.#losses = losses.filter(({ atMs }) => !this.#isOver(atMs));
    this.#leader = leader;
    this.#beganMs = Math.ceil(context.ports.clock.wall());
  }

  get count(): number {
    return this.#kept.filter(({ isRoutine }) => !isRoutine).length;
  }

  /** True if the period of a kept object has ended since the listing. */
  get hasExpired(): boolean {
    return this.#isOver(this.#earliestMs);
  }

  /** True if invalidations are missing or undone, until `correctInvalidations` has succeeded. */
  get hasWrongInvalidations(): boolean {
    return (
      this.#missingInvalidations.length + this.#removalNotes.length + this.#undoneInvalidations.length > 0
    );
  }

  #isOver(sinceMs: number): boolean {
    const { ports, config } = this.#context;
    return ports.clock.wall() >= sinceMs + config().caudalKeptRecordsMs;
  }

  /**
   * Lists the invalidations if one of the objects may be deleted or is invalid. Most listings need none. Rejects with
   * ObjectStoreError. Objects that end at or below `confirmedStart` may be deleted, because every replica that can be
   * elected starts there or later.
   */
  async prepare(
    page: readonly RemoteObject[],
    history: readonly EpochStart[],
    confirmedStart: number,
  ): Promise<void> {
    const lastLoss = this.#losses.at(-1)?.leaderEpoch ?? 0;
    const isInQuestion = (object: RemoteObject): boolean =>
      object.endOffset <= confirmedStart ||
      object.leaderEpoch < lastLoss ||
      invalidationByHistory(object, history) !== undefined;
    if (this.#invalidations !== undefined || !page.some(isInQuestion)) return;
    const { log } = this.#leader.stored;
    const invalidations = await this.#context.invalidations.list(log.topicId, log.partition);
    // The invalidation of a former leader may arrive after a later election has brought its records back.
    const present = historyOfLog(log);
    this.#undoneInvalidations = invalidations.filter(
      (invalidation) => invalidation.endEpoch < this.#leader.leaderEpoch && isUndone(invalidation, present),
    );
    this.#invalidations = invalidations.flatMap((one) =>
      this.#undoneInvalidations.includes(one) ? (remainderOf(one, present.startOffset) ?? []) : one,
    );
    this.#undoneAtStart = present.startOffset;
    const ofListing = { epochs: history, startOffset: present.startOffset };
    this.#ofLosses = unnotedInvalidations(this.#losses, ofListing, this.#invalidations);
    this.#missingInvalidations.push(...this.#ofLosses);
  }

  /** Returns true if the object must stay. Call it once for each object, after `prepare` for its page. */
  judge(object: RemoteObject, history: readonly EpochStart[]): boolean {
    // `noted` is an invalidation that the bucket has. `demanded` is one that follows from the leader epochs of the log.
    const noted = invalidationOf(object, this.#invalidations ?? []);
    const demanded =
      invalidationByHistory(object, history) ?? this.#ofLosses.find((one) => affects(one, object));
    const invalidation = noted ?? demanded;
    if (invalidation === undefined || !keeps(invalidation, object)) return false;
    if (noted === undefined) this.#missingInvalidations.push(invalidation);
    const sinceMs = noted?.sinceMs ?? this.#beganMs;
    if (noted !== undefined && this.#isOver(sinceMs)) return false;
    this.#keep(object, invalidation, sinceMs);
    return true;
  }

  #keep(object: RemoteObject, invalidation: Invalidation, sinceMs: number): void {
    const { leaderEpoch, endOffset: end } = object;
    const isRoutine = invalidation.removed?.reason === 'source-start';
    this.#kept.push({ leaderEpoch, from: invalidFrom(invalidation, object), end, sinceMs, isRoutine });
    this.#earliestMs = Math.min(this.#earliestMs, sinceMs);
  }

  /**
   * Returns the garbage of the listing that may be deleted, each object with its reason. An object stays if another owner of the
   * bucket has written it, or if a mirror has removed it, and retention has not expired it.
   */
  sift(
    garbage: readonly RemoteObject[],
    summary: ObjectSummary,
    image: MetadataImage,
    topic: HostedTopic,
  ): Garbage[] {
    const { log } = this.#leader.stored;
    const { config } = topic;
    const known = this.#invalidations ?? [];
    if (garbage.length === 0) return [];
    const rules = [
      isMirrored(topic.image) ? sourceStartRule(this.#leader.leaderEpoch, config) : undefined,
      inheritanceOf(image, topic.id, log.partition),
    ].filter((rule) => rule !== undefined);
    const { end } = summary.coveredAround(log.localStartOffset);
    const laterBytes = summary.bytesMin + bytesBetween(log, end, log.logEndOffset);
    if (rules.length > 0 && this.#context.config().caudalKeptRecordsMs > 0) {
      const passed = garbage.filter(({ endOffset }) => endOffset <= log.logStartOffset);
      const aheadMsMax = config.messageTimestampAfterMaxMs;
      this.#removalNotes = removalNotes(passed, { rules, known, laterBytes, aheadMsMax, now: this.#beganMs });
    }
    // The size-based retention of a source stops within nearly each object of the copy. Those notes must not hold the objects back.
    const isFull = hasUsedRetention(config, { maxTimestamp: -1, laterBytes }, this.#beganMs, 1);
    return garbage.flatMap((object) => {
      const note = this.#removalNotes.find((one) => covers(one, object));
      const head = isFull ? undefined : headNoteOf(object, known);
      if (note !== undefined) this.#keep(object, note, this.#beganMs);
      else if (head !== undefined && !this.#isOver(head.sinceMs)) this.#keep(object, head, head.sinceMs);
      else
        return { object, reason: invalidationOf(object, known) === undefined ? 'log-start' : 'period-ended' };
      return [];
    });
  }

  /** Writes the missing invalidations, and deletes the undone ones. Rejects with ObjectStoreError. */
  async correctInvalidations(topic: string): Promise<void> {
    const { invalidations, config } = this.#context;
    const { topicId, partition: index } = this.#leader.stored.log;
    const keepMs = config().caudalKeptRecordsMs;
    for (const invalidation of [...lowestInvalidations(this.#missingInvalidations), ...this.#removalNotes])
      await invalidations.write({ ...invalidation, topicId, index, topic, sinceMs: this.#beganMs }, keepMs);
    this.#missingInvalidations = [];
    this.#removalNotes = [];
    for (const invalidation of this.#undoneInvalidations)
      await invalidations.undo(invalidation, this.#undoneAtStart);
    this.#undoneInvalidations = [];
  }

  log(topic: string): void {
    const { ports, config } = this.#context;
    const groups = Map.groupBy(
      this.#kept.filter(({ isRoutine }) => !isRoutine),
      ({ leaderEpoch, sinceMs }) => `${leaderEpoch} ${sinceMs}`,
    );
    for (const objects of groups.values()) {
      const untilMs = keptUntil(objects[0]!.sinceMs, config().caudalKeptRecordsMs);
      logInvalid(ports.logger, { topic, partition: this.#leader.partition, untilMs }, objects);
    }
  }
}
