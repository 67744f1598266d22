// Collects the content of one restore point: it cuts the logs (`point-cut.ts`), and asks the leaders to save them up to there. A partition
// that cannot be saved keeps its content of the last point, and counts as failed.
//
// Each attempt is a *round*. Each request names its round, so that a leader drops its jobs and notes of an earlier one. A leader without a
// note saves up to its present end. So the saves have the order of `../rules/points/point-content.ts` too.

import type { BrokerId } from '../../../../common/base/brand.ts';
import {
  type SavePartitionsRequest,
  savePartitionsRequest,
} from '../../../../common/protocol/generated/save-partitions.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import {
  failedPartitionsOf,
  isOneCut,
  partitionKey,
  type RestorePoint,
} from '../../bucket/rules/point-format.ts';
import { withoutTopicRestores } from '../../bucket/rules/saved-topics.ts';
import {
  isOfGroups,
  isOutdated,
  stepsAfterGroups,
  surveyedPoint,
  type WantedPartition,
  wantedPartitions,
} from '../rules/points/point-content.ts';
import { type SavedLog, encodeSaved, readSavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { mapInSteps, type Steps } from '../../../../common/protocol/steps/steps.ts';
import { PieceReader } from '../../bucket/rules/points/piece-reader.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { mayKeepOutdated } from '../rules/points/outdated-files.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import { outlineOf, shownFilesMin, withoutPlaceholders } from '../rules/points/file-outline.ts';
import { type CutContext, CutError, PointCut, type TakenCut } from './point-cut.ts';

export interface SurveyContext extends CutContext {
  readonly store: PointStore;
  readonly config: () => BrokerConfig;
  readonly pause: (ms: number) => Promise<void>;
  /** Throws if this node must give up the point. */
  readonly requireActive: () => void;
}

interface PendingSave extends WantedPartition {
  /** The time of the first failed attempt to save it. */
  failsSince?: number;
  /** Its outline in the last point, which each request repeats. */
  previous?: Uint8Array;
}

/**
 * A partition counts as failed after this time of failures. That is longer than an election, or the restart of a
 * broker.
 */
const patienceMs = 30_000;
const retryMs = 500;
/** A leader gets no other request while the saves of an earlier step run. */
const renewalMs = 15_000;
const partitionsPerRequest = 2_000;
/** After a compaction, a leader can reuse only files that it sees. A request shows this many: 1.3 MB for 160 GB. */
const compactedFilesPerRequest = 20_000;
const surveysMax = 3;
/** The pauses between the attempts of a cut. Together they outlast the failover of a broker. */
const cutPausesMs = [200, 1_000, 2_000, 4_000, 4_000];
/** The log names this many failed partitions. Further ones are only counted. */
const loggedMax = 10;

export class PointSurvey {
  readonly #context: SurveyContext;
  readonly #id: string;
  #timeMs = 0;
  /**
   * The content of each partition, by `partitionKey`. It begins as that of the last point, and each successful save
   * replaces an entry.
   */
  readonly #saved: Map<string, SavedLog>;
  #round = 0;
  #failures = 0;
  #renewedAt = 0;

  constructor(context: SurveyContext, id: string, previous: readonly SavedLog[]) {
    this.#context = context;
    this.#id = id;
    this.#saved = new Map(previous.map((saved) => [partitionKey(saved), saved]));
  }

  async run(): Promise<RestorePoint> {
    const { metadata, ports } = this.#context;
    for (let surveys = 1; ; surveys++) {
      const cut = await this.#cut();
      const { point, all } = await this.#survey(cut instanceof CutError ? undefined : cut);
      const hasFailures = failedPartitionsOf(point).length > 0;
      // The next survey uploads only the records that have arrived during this one.
      const hasLostNotes = !(cut instanceof CutError) && !hasFailures && !isOneCut(point);
      if (surveys < surveysMax && (hasLostNotes || all.some((one) => isOutdated(one, metadata.image()))))
        continue;
      const ofSaves = hasFailures ? 'partitions are not saved' : 'logs have changed before they were saved';
      const reason = cut instanceof CutError ? cut.message : ofSaves;
      if (!isOneCut(point)) ports.logger.warn('the restore point is not one cut', { reason });
      return point;
    }
  }

  async #cut(): Promise<TakenCut | CutError> {
    for (let attempt = 0; ; attempt++) {
      this.#context.requireActive();
      try {
        return await new PointCut(this.#context, { pointId: this.#id, round: this.#round }).take();
      } catch (error) {
        if (!(error instanceof CutError)) throw error;
        this.#round++;
        if (error.isLasting || attempt === cutPausesMs.length) return error;
        await this.#context.pause(cutPausesMs[attempt]!);
      }
    }
  }

  async #survey(cut: TakenCut | undefined): Promise<{ point: RestorePoint; all: WantedPartition[] }> {
    const { metadata, nextTime, ports } = this.#context;
    this.#renewedAt = ports.clock.monotonic();
    this.#timeMs = cut?.timeMs ?? nextTime();
    const ofGroups = cut?.ofGroups ?? wantedPartitions(metadata.image()).filter(isOfGroups);
    const isAtCut = await this.#saveStep(ofGroups);
    // The metadata is taken after the groups, so it has every topic that their saved offsets name. It is taken before
    // the other partitions, so the saved logs have every offset that its folds name.
    const image = cut !== undefined && isAtCut ? cut.image : withoutTopicRestores(metadata.image());
    const all = wantedPartitions(image);
    for (const step of stepsAfterGroups(all)) await this.#saveStep(step);
    this.#round++;
    return { point: surveyedPoint(image, this.#timeMs, ofGroups, this.#saved), all };
  }

  /** Resolves to false if a partition has passed the cut. The later steps must not end before it, so a new round drops their notes. */
  async #saveStep(partitions: readonly WantedPartition[]): Promise<boolean> {
    await this.#save(partitions);
    const hasPassed = partitions.some((one) => {
      const saved = this.#saved.get(partitionKey(one));
      return saved?.timeMs === this.#timeMs && !saved.isCut;
    });
    if (hasPassed) this.#round++;
    return !hasPassed;
  }

  /** Returns `noLeader` for a partition without a leader, and undefined for one that was removed. */
  #leaderOf({ topicId, index }: PendingSave): BrokerId | undefined {
    return storedTopic(this.#context.metadata.image().topics, topicId)?.partitions[index]?.leader;
  }

  async #save(partitions: readonly PendingSave[]): Promise<void> {
    const pending = new Map(partitions.map((one): [string, PendingSave] => [partitionKey(one), { ...one }]));
    while (pending.size > 0) {
      this.#context.requireActive();
      await this.#renewIfDue();
      const byLeader = Map.groupBy(pending.values(), (one) => this.#leaderOf(one));
      await Promise.all(
        Array.from(byLeader, ([leader, own]) =>
          this.#ask(leader, own.slice(0, partitionsPerRequest), pending),
        ),
      );
      if (pending.values().some(({ failsSince }) => failsSince !== undefined))
        await this.#context.pause(retryMs);
    }
  }

  async #renewIfDue(): Promise<void> {
    const nowMs = this.#context.ports.clock.monotonic();
    if (nowMs - this.#renewedAt < renewalMs) return;
    this.#renewedAt = nowMs;
    await new PointCut(this.#context, { pointId: this.#id, round: this.#round }).renew();
  }

  /** Asks one leader to save partitions. Removes those from `pending` that are saved, removed, or given up. */
  async #ask(
    leader: BrokerId | undefined,
    asked: readonly PendingSave[],
    pending: Map<string, PendingSave>,
  ): Promise<void> {
    if (leader === undefined) return asked.forEach((one) => pending.delete(partitionKey(one)));
    const { store } = this.#context;
    const partitions = await store.inSlices(this.#withOutlines(asked));
    const request = savePartitionsRequest({ pointId: this.#id, round: this.#round, partitions });
    const response = leader === noLeader ? undefined : await this.#context.ask(leader, request);
    if (response === undefined || response.errorCode !== 0) {
      const problem =
        leader === noLeader ? 'it has no leader' : `broker ${leader} does not answer, or has no bucket`;
      return asked.forEach((one) => this.#onFailure(one, problem, pending));
    }
    // The bytes of a response are views of a receive buffer, and the loop pauses.
    const results = response.partitions.map((one) => ({
      ...one,
      saved: one.saved && new Uint8Array(one.saved),
    }));
    for (const { saved, problem, ...name } of results) {
      const one = pending.get(partitionKey(name));
      if (one === undefined) continue;
      if (saved === null) this.#onFailure(one, problem, pending);
      else {
        const answer = await store.inSlices(readSavedLog(new PieceReader(saved)));
        const whole = await store.inSlices(
          withoutPlaceholders(answer, this.#saved.get(partitionKey(one))?.files),
        );
        this.#saved.set(partitionKey(one), { ...whole, timeMs: this.#timeMs });
        pending.delete(partitionKey(one));
      }
    }
  }

  #withOutlines(asked: readonly PendingSave[]): Steps<SavePartitionsRequest['partitions']> {
    const lagMs = this.#context.config().caudalRemoteCompactionLagMs;
    let left = compactedFilesPerRequest;
    return mapInSteps(asked, (one) => {
      const { topicId, index } = one;
      const saved = this.#saved.get(partitionKey(one));
      if (saved === undefined || saved.files.length === 0)
        return { topicId, index, previous: null, outdatedBytes: 0 };
      const more = saved.cleanedOffset !== 0 ? Math.min(left, saved.files.length) : 0;
      left -= more;
      // A leader uses its own leader epochs.
      one.previous ??= encodeSaved({
        ...saved,
        epochs: [],
        files: outlineOf(saved.files, shownFilesMin + more),
      });
      const outdatedBytes = mayKeepOutdated(saved, this.#timeMs, lagMs) ? saved.files.bytes : 0;
      return { topicId, index, previous: one.previous, outdatedBytes };
    });
  }

  #onFailure(one: PendingSave, reason: string, pending: Map<string, PendingSave>): void {
    const { clock, logger } = this.#context.ports;
    one.failsSince ??= clock.monotonic();
    if (clock.monotonic() - one.failsSince < patienceMs) return;
    pending.delete(partitionKey(one));
    if (this.#failures++ < loggedMax)
      logger.warn('a partition is not saved in the restore point', {
        partition: `${one.topic.name}-${one.index}`,
        reason,
      });
  }
}
