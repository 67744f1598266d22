// Moves folds through their phases, while this node is the active controller. For each topic that folds, it sends SurveyFold to the leaders
// at intervals, and proposes the next step (`broker/features/folds/rules/fold-phases.ts`). A new controller starts each grace period again.

import type { MonotonicMs, TopicId } from '../../../common/base/brand.ts';
import { type FoldFindings, nextFold } from './rules/fold-phases.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { TimerHandle } from '../../../common/port/timers.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import {
  surveyFoldApi,
  type SurveyFoldRequest,
  type SurveyFoldRequestPartition,
  type SurveyFoldResponse,
  type SurveyFoldResponsePartition,
} from '../../../common/protocol/generated/survey-fold.ts';
import { ProposalError } from '../../host/controller/controller-gate.ts';
import type { HostedTopic } from '../../host/replication/replica-manager.ts';
import type { FoldContext } from './fold-context.ts';
import { isMirrored } from '../../core/metadata/feature-records/topic-mirror.ts';

/**
 * The interval of surveys in the phases `prepare` and `fold`, which should be short. Other phases may last for weeks, and use `surveyMs`.
 */
const quickSurveyMs = 100;
const surveyMs = 1_000;

/** The state that the active controller keeps in memory for one fold. */
interface FoldWatch {
  readonly foldId: number;
  phase: Fold['phase'];
  phaseSince: MonotonicMs;
  /** The last time at which `writers` in the metadata was not empty. */
  writersSeenAt: MonotonicMs;
  /** The reports of the last survey, by partition. */
  reports: ReadonlyMap<number, SurveyFoldResponsePartition>;
  /** For each client, the time of its last write to a closed partition. */
  readonly writers: Map<string, number>;
}

export class FoldDriver {
  readonly #context: FoldContext;
  readonly #surveyHere: (request: SurveyFoldRequest) => Promise<SurveyFoldResponse>;
  /** The topics that fold, with the timer of the next survey. */
  readonly #timers = new Map<TopicId, TimerHandle>();
  readonly #watches = new Map<TopicId, FoldWatch>();

  constructor(context: FoldContext, surveyHere: (request: SurveyFoldRequest) => Promise<SurveyFoldResponse>) {
    this.#context = context;
    this.#surveyHere = surveyHere;
  }

  /** Call it for each topic that may have begun to fold. */
  watch({ id }: TopicImage): void {
    if (!this.#timers.has(id)) this.#schedule(id);
  }

  #schedule(id: TopicId): void {
    const phase = this.#context.replicas.visibleTopicById(id)?.image.fold?.phase ?? 'done';
    if (phase === 'done' || this.#context.isStopped()) {
      this.#timers.delete(id);
      this.#watches.delete(id);
      return;
    }
    const waitMs = phase === 'prepare' || phase === 'fold' ? quickSurveyMs : surveyMs;
    const step = (): void => void this.#step(id).then(() => this.#schedule(id));
    this.#timers.set(id, this.#context.ports.timers.after(waitMs, step));
  }

  async #step(topicId: TopicId): Promise<void> {
    const { replicas, controller, isActiveController, ports } = this.#context;
    const topic = replicas.visibleTopicById(topicId);
    const fold = topic?.image.fold;
    // The fold may have ended since this call was scheduled, for example by a step that an earlier controller had proposed.
    if (topic === undefined || fold === undefined || fold.phase === 'done' || !isActiveController())
      return void this.#watches.delete(topicId);
    // The fold writes to the targets, so it waits while a mirror is their only writer.
    if (isMirrored(topic.image)) return;
    const next = nextFold(fold, await this.#survey(topic, fold));
    if (next === fold || this.#context.isStopped()) return;
    try {
      await controller.propose('stepFold', { topicId, next });
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
    }
    const phase = topic.image.fold?.phase;
    if (phase !== fold.phase)
      ports.logger.info('a fold has a new phase', { topic: topic.name, from: fold.from, to: fold.to, phase });
  }

  #watchOf(topicId: TopicId, { id: foldId, phase, writers }: Fold): FoldWatch {
    const now = this.#context.ports.clock.monotonic();
    const known = this.#watches.get(topicId);
    const watch =
      known?.foldId === foldId
        ? known
        : {
            foldId,
            phase,
            phaseSince: now,
            writersSeenAt: now,
            reports: new Map(),
            writers: new Map(writers.map((name) => [name, now])),
          };
    if (watch.phase !== phase) Object.assign(watch, { phase, phaseSince: now, reports: new Map() });
    this.#watches.set(topicId, watch);
    return watch;
  }

  async #survey(topic: HostedTopic, fold: Fold): Promise<FoldFindings> {
    const { calls, ports } = this.#context;
    const watch = this.#watchOf(topic.id, fold);
    const { partitions } = topic.image;
    const indices = fold.phase === 'undo' ? [] : [...Array(fold.from).keys()];
    const byLeader = Map.groupBy(indices, (index) => partitions[index]!.leader);
    const responses = await Promise.all(
      Array.from(byLeader, ([leader, own]) => {
        const asked = own.map((index) => this.#question(topic, fold, watch, index));
        const request = { topicId: topic.id, revision: fold.revision, partitions: asked };
        return calls.ask(leader, surveyFoldApi, request, this.#surveyHere);
      }),
    );
    const now = ports.clock.monotonic();
    const graceMs = topic.config.caudalFoldGraceMs;
    watch.reports = new Map(responses.flatMap((one) => one?.partitions ?? []).map((one) => [one.index, one]));
    for (const { client, idleMs } of responses.flatMap((one) => one?.writers ?? []))
      watch.writers.set(client, Math.max(now - idleMs, watch.writers.get(client) ?? -Infinity));
    for (const [client, at] of watch.writers) if (now - at > graceMs) watch.writers.delete(client);
    const isAfterGrace = now - watch.phaseSince > graceMs;
    if (fold.writers.length > 0) watch.writersSeenAt = now;
    const haveWritersLeft = now - watch.writersSeenAt > graceMs;
    return { reports: watch.reports, writers: [...watch.writers.keys()], isAfterGrace, haveWritersLeft };
  }

  /**
   * Builds the part of a survey for one partition. A closed partition may keep `retention.bytes`, minus the bytes that its target has got since the
   * cut. After the deadline of the drain, it may keep nothing.
   */
  #question(
    { config }: HostedTopic,
    fold: Fold,
    watch: FoldWatch,
    index: number,
  ): SurveyFoldRequestPartition {
    const target = fold.phase === 'drain' ? watch.reports.get(index % fold.to) : undefined;
    const isOverdue = fold.drainUntilMs >= 0 && this.#context.ports.clock.wall() >= fold.drainUntilMs;
    const hasLimit =
      target !== undefined && config.retentionBytes >= 0 && config.cleanupPolicy.includes('delete');
    const bytesMax = isOverdue ? 0 : hasLimit ? Math.max(0, config.retentionBytes - target.bytes) : -1;
    return { index, bytesMax, isCopied: target?.isDone === true };
  }

  close(): void {
    for (const timer of this.#timers.values()) timer.cancel();
  }
}
