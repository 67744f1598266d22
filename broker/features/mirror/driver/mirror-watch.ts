// Moves the topics of one mirror through their phases, while this node is the active controller. It surveys the brokers at intervals, and
// proposes the next step (`broker/features/mirror/rules/control/next-step.ts`).
//
// Everything that a promotion or a failover needs is in the metadata. So a new controller simply goes on. It only starts the time limit of
// the phase `holding` again.

import type { TimerHandle } from '../../../../common/port/timers.ts';
import { isMirrorFailure } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { decideMirrorStep } from '../rules/controller/mirror-step.ts';
import { mirrorNamed } from '../../../core/metadata/feature-records/mirrors.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import { isWritable } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from '../rules/control/mirror-reports.ts';
import {
  areRecordsComplete,
  hasReset,
  holdingTopics,
  type MirrorStep,
  newsIn,
  nextMirrorStep,
} from '../rules/control/next-step.ts';
import { ProposalError } from '../../../host/controller/controller-gate.ts';
import type { DriverContext } from './driver-context.ts';
import { MirrorSurvey } from './mirror-survey.ts';

const surveyMs = 1_000;
/** The interval while producers wait for a promotion or a failover. */
const quickSurveyMs = 25;
/** An answer has a report for each partition, so a large mirror is surveyed less often: 10,000 partitions each 100 ms. */
const partitionsPerMs = 100;
/** A new epoch of one source partition writes the state of its whole topic. The next ones wait this long for each partition of that write. */
const epochsPauseMs = 5;
/** The time for which a step waits for the slowest broker. */
const answerWaitMs = 100;

/** A partition without a leader needs no quick survey, because its election changes the metadata. */
const isUrgent = (topic: TopicOfMirror): boolean =>
  topic.mirror.phase === 'holding' ||
  (hasReset(topic) &&
    topic.partitions.some(({ leader }, index) => leader !== noLeader && !isWritable(topic, index)));

const partitionCount = (topics: readonly TopicOfMirror[]): number =>
  topics.reduce((sum, { partitions }) => sum + partitions.length, 0);

export class MirrorWatch {
  readonly #context: DriverContext;
  readonly #name: string;
  #survey: MirrorSurvey | undefined;
  #holding: { readonly attempt: number; readonly since: number } | undefined;
  /** Undefined while a step runs. */
  #timer: TimerHandle | undefined;
  #epochsDueAt = 0;
  #isQuick = false;
  #isClosed = false;

  constructor(context: DriverContext, name: string) {
    this.#context = context;
    this.#name = name;
    this.#schedule();
  }

  get lastReports(): MirrorReports | undefined {
    return this.#survey?.lastReports;
  }

  /** Asks the brokers now. */
  survey(waitMs: number): Promise<MirrorReports> {
    this.#survey ??= new MirrorSurvey(this.#context, this.#name);
    return this.#survey.run(waitMs);
  }

  /** Writes the failures that the leaders report into the metadata now, and not in the next step. */
  async storeFailures(reports: MirrorReports): Promise<void> {
    const topics = this.#topics();
    const news = newsIn(topics, reports).filter(({ cause }) => isMirrorFailure(cause));
    if (news.length > 0) await this.#propose({ mirror: this.#name, news, promotion: undefined }, topics);
  }

  /** Call it when the topic has changed, so that a promotion or a failover does not wait for the slow interval. */
  onTopic(topic: TopicOfMirror): void {
    if (this.#timer === undefined || this.#isQuick || !isUrgent(topic)) return;
    this.#timer.cancel();
    this.#schedule();
  }

  #topics(): TopicOfMirror[] {
    return topicsOfMirror(this.#context.metadata.image().topics.visibleByName.values(), this.#name);
  }

  #schedule(): void {
    if (this.#isClosed) return;
    const topics = this.#topics();
    this.#isQuick = topics.some(isUrgent);
    const pauseMs = Math.max(
      this.#isQuick ? quickSurveyMs : surveyMs,
      partitionCount(topics) / partitionsPerMs,
    );
    this.#timer = this.#context.ports.timers.after(pauseMs, () => {
      this.#timer = undefined;
      void this.#step().then(() => this.#schedule());
    });
  }

  async #step(): Promise<void> {
    const { metadata, isActiveController, ports } = this.#context;
    if (!isActiveController()) {
      // If this node becomes the active controller again, its old answers must not count.
      this.#survey = undefined;
      this.#holding = undefined;
      return;
    }
    const reports = await this.survey(answerWaitMs);
    const image = metadata.image();
    const mirror = mirrorNamed(image, this.#name);
    if (this.#isClosed || mirror === undefined || !isActiveController()) return;
    const topics = this.#topics();
    const heldMs = this.#watchPromotion(holdingTopics(topics), reports);
    const now = ports.clock.monotonic();
    const defersEpochs = now < this.#epochsDueAt;
    const step = nextMirrorStep({ image, mirror, topics, reports, heldMs, defersEpochs });
    if (step === undefined) return;
    const ids = new Set(step.news.map(({ topicId }) => topicId));
    const written = topics.filter(({ id }) => ids.has(id));
    if (!defersEpochs) this.#epochsDueAt = now + partitionCount(written) * epochsPauseMs;
    await this.#propose(step, topics);
  }

  /** Asks for the final offsets of groups once the records are complete. Returns the time for which the writes are held. */
  #watchPromotion(held: readonly TopicOfMirror[], reports: MirrorReports): number {
    const now = this.#context.ports.clock.monotonic();
    const attempt = held[0]?.mirror.attempt ?? -1;
    if (this.#holding?.attempt !== attempt) this.#holding = { attempt, since: now };
    this.#survey!.finalOffsetsAttempt = areRecordsComplete(held, reports) ? attempt : -1;
    return now - this.#holding.since;
  }

  async #propose(step: MirrorStep, before: readonly TopicOfMirror[]): Promise<void> {
    try {
      await this.#context.controller.propose('stepMirror', (view, now) =>
        decideMirrorStep({ ...view, now }, step),
      );
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      return;
    }
    this.#log(step, before);
  }

  #log({ news, promotion }: MirrorStep, before: readonly TopicOfMirror[]): void {
    const { metadata, ports } = this.#context;
    const mirror = this.#name;
    const topics = metadata.image().topics.visibleById;
    const failed = news.filter(({ cause }) => isMirrorFailure(cause));
    if (failed.length > 0) {
      const { topicId, index, cause, message: reason } = failed[0]!;
      const partition = `${topics.get(topicId)?.name}-${index}`;
      ports.logger.warn('the copy of mirrored partitions has failed', {
        mirror,
        count: failed.length,
        partition,
        cause,
        reason,
      });
    }
    const phases = before.flatMap(({ id, mirror: { phase } }) => {
      const now = topics.get(id)?.mirror?.phase ?? phase;
      return now === phase ? [] : [now];
    });
    for (const [phase, same] of Map.groupBy(phases, (one) => one)) {
      if (phase === 'copying' && promotion?.kind === 'abandon')
        ports.logger.warn('a promotion was abandoned', {
          mirror,
          topics: same.length,
          reason: promotion.problem,
        });
      else ports.logger.info('mirrored topics have a new phase', { mirror, phase, topics: same.length });
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }
}
