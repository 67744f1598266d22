// Moves the topics of one mirror through their phases, while this node is the active controller. It surveys the brokers at intervals, and
// proposes the next step (`broker/features/mirror/rules/control/next-step.ts`).
//
// Everything that a promotion or a failover needs is in the metadata. So a new controller simply goes on. It only starts the time limit of
// the phase `holding` again.

import type { Loop, Tasks } from '../../../../common/flow/tasks.ts';
import { isMirrorFailure } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { isUrgent, pauseBeforeSurvey, StepTiming, type SurveyPause } from '../rules/control/step-timing.ts';
import { decideMirrorStep } from '../rules/controller/mirror-step.ts';
import { mirrorNamed } from '../../../core/metadata/feature-records/mirrors.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from '../rules/control/mirror-reports.ts';
import { type MirrorStep, newsIn, attemptForFinalOffsets } from '../rules/control/next-step.ts';
import { ProposalError } from '../../../host/controller/controller-gate.ts';
import type { DriverContext } from './driver-context.ts';
import { MirrorSurvey } from './mirror-survey.ts';

/** The time for which a step waits for the slowest broker. */
const answerWaitMs = 100;

export class MirrorWatch {
  readonly #context: DriverContext;
  readonly #name: string;
  #survey: MirrorSurvey | undefined;
  readonly #timing = new StepTiming();
  readonly #tasks: Tasks;
  readonly #loop: Loop;
  #pace: SurveyPause['pace'] = 'slow';

  constructor(context: DriverContext, name: string) {
    this.#context = context;
    this.#name = name;
    this.#tasks = context.tasks.child('watch');
    this.#loop = this.#tasks.repeat(this.#nextPauseMs(), () => this.#step().then(() => this.#nextPauseMs()));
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
    if (this.#pace === 'slow' && isUrgent(topic)) this.#loop.wake(this.#nextPauseMs());
  }

  #topics(): TopicOfMirror[] {
    return topicsOfMirror(this.#context.metadata.image().topics.visibleByName.values(), this.#name);
  }

  #nextPauseMs(): number {
    const { pace, pauseMs } = pauseBeforeSurvey(this.#topics());
    this.#pace = pace;
    return pauseMs;
  }

  async #step(): Promise<void> {
    const { metadata, isActiveController, ports } = this.#context;
    if (!isActiveController()) {
      // If this node becomes the active controller again, its old answers must not count.
      this.#survey = undefined;
      this.#timing.forgetPromotion();
      return;
    }
    const reports = await this.survey(answerWaitMs);
    const image = metadata.image();
    const mirror = mirrorNamed(image, this.#name);
    if (this.#tasks.isStopped || mirror === undefined || !isActiveController()) return;
    const topics = this.#topics();
    this.#survey!.finalOffsetsAttempt = attemptForFinalOffsets(topics, reports);
    const step = this.#timing.nextStep({ image, mirror, topics, reports }, ports.clock.monotonic());
    if (step !== undefined) await this.#propose(step, topics);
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
    this.#tasks.cancel();
  }
}
