// Adds up the progress that the leaders report while the active controller takes one restore point. No decision depends on it.

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { PaceMeter } from '../../../../common/flow/pace-meter.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { SurveyContext } from './point-survey.ts';

/** A broker whose partitions have moved is no longer asked, and their new leaders report the same bytes. */
const reportMsMax = 60_000;

export class PointMeter {
  readonly number: number;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #pace: PaceMeter;
  readonly #reports = new Map<BrokerId, { readonly leftBytes: number; readonly atMs: number }>();
  #doneBytes = 0;

  constructor(clock: Pick<Clock, 'monotonic'>, number: number) {
    this.number = number;
    this.#clock = clock;
    this.#pace = new PaceMeter(clock);
  }

  /** Returns a function like `ask`, whose responses this meter reads. */
  watching(ask: SurveyContext['ask']): SurveyContext['ask'] {
    return async (broker, request) => {
      const response = await ask(broker, request);
      // A step of the cut has no figures. The controller repeats `greet` while the saves run.
      if (response === undefined || request.cutStep !== '') return response;
      this.#doneBytes += response.copiedBytes;
      this.#reports.set(broker, { leftBytes: response.leftBytes, atMs: this.#clock.monotonic() });
      this.#pace.sample(this.#doneBytes);
      return response;
    };
  }

  /** Undefined until a leader has needed more than one request for its bytes. */
  progress(): BackupProgress | undefined {
    const done = this.#doneBytes;
    const total = this.#reports
      .values()
      .filter(({ atMs }) => this.#clock.monotonic() - atMs < reportMsMax)
      .reduce((sum, { leftBytes }) => sum + leftBytes, done);
    if (total === 0) return undefined;
    return { kind: 'point', name: String(this.number), done, total, ...this.#pace.pace(done, total) };
  }
}
