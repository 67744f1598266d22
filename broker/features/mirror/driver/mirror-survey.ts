// Asks all brokers about one mirror, and keeps the last answer of each.
//
// Each broker has at most one request in flight, and nobody waits for the slowest one beyond a limit. So a broker that hangs delays only its
// own partitions.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  surveyMirrorApi,
  type SurveyMirrorRequest,
  surveyMirrorRequest,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import { MirrorReports, type SurveyAnswer } from '../rules/control/mirror-reports.ts';
import type { DriverContext } from './driver-context.ts';

type CutQuestion = Pick<SurveyMirrorRequest, 'cutPlanId' | 'cutTopics'>;

export class MirrorSurvey {
  /** The attempt whose topics are copied to the end, so that their groups may get the final offsets. -1 without one. */
  finalOffsetsAttempt = -1;
  /** The result of the last `run`. */
  lastReports: MirrorReports | undefined;
  readonly #context: DriverContext;
  readonly #name: string;
  readonly #cuts: CutQuestion | undefined;
  readonly #answers = new Map<BrokerId, SurveyAnswer>();
  readonly #inFlight = new Map<BrokerId, Promise<void>>();

  /** With `cuts`, the survey asks only for these. */
  constructor(context: DriverContext, name: string, cuts?: CutQuestion) {
    this.#cuts = cuts;
    this.#context = context;
    this.#name = name;
  }

  /** Resolves when all brokers have answered, or after `waitMs` with the last answer of those that are late. */
  async run(waitMs: number): Promise<MirrorReports> {
    const { metadata, brokerId, tasks } = this.#context;
    const serving = metadata
      .image()
      .brokers.values()
      .filter(({ fenced }) => !fenced);
    // The active controller copies topics and ACLs, and reports their problems, also if it is no broker.
    const asked = new Set([brokerId, ...serving.map(({ id }) => id)]);
    for (const id of this.#answers.keys()) if (!asked.has(id)) this.#answers.delete(id);
    for (const id of asked) {
      if (this.#inFlight.has(id)) continue;
      const request = this.#ask(id).finally(() => this.#inFlight.delete(id));
      this.#inFlight.set(id, request);
    }
    await tasks.withTimeout(Promise.all(Array.from(asked, async (id) => this.#inFlight.get(id))), waitMs);
    this.lastReports = new MirrorReports([...this.#answers.values()]);
    return this.lastReports;
  }

  async #ask(id: BrokerId): Promise<void> {
    const { calls, surveyHere } = this.#context;
    const { finalOffsetsAttempt } = this;
    const request = surveyMirrorRequest({
      name: this.#name,
      finalOffsetsAttempt,
      storesLayouts: true,
      ...this.#cuts,
    });
    const response = await calls.ask(id, surveyMirrorApi, request, async () => surveyHere(request));
    if (response?.errorCode !== errorCode.NONE) return void this.#answers.delete(id);
    // While the groups get their final offsets, the surveys are frequent, and their answers leave out the groups.
    const groups = finalOffsetsAttempt < 0 ? response.groups : (this.#answers.get(id)?.groups ?? []);
    this.#answers.set(id, { ...response, groups, finalOffsetsAttempt });
  }
}
