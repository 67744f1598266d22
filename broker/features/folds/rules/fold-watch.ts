// The memory of the active controller for one fold: the last reports of the leaders, and the times from which the grace periods count. It
// builds the questions of the next survey, and turns the responses into the findings from which `fold-phases.ts` decides.
//
// See `docs/internals/folds.md#phases`.

import { assert } from '../../../../common/base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../../common/base/brand.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import type {
  SurveyFoldRequestPartition,
  SurveyFoldResponse,
} from '../../../../common/protocol/generated/survey-fold.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import type { FoldFindings } from './fold-phases.ts';

export class FoldWatch {
  /** The state in which the last survey has begun. */
  #fold: Fold;
  #phaseSince: MonotonicMs;
  /** The last time at which `writers` in the metadata was not empty. */
  #writersSeenAt: MonotonicMs;
  #reports: FoldFindings['reports'] = new Map();
  /** For each client, the time of its last write to a closed partition. */
  readonly #writers: Map<string, number>;

  constructor(fold: Fold, now: MonotonicMs) {
    this.#fold = fold;
    this.#phaseSince = now;
    this.#writersSeenAt = now;
    this.#writers = new Map(fold.writers.map((name) => [name, now]));
  }

  get foldId(): number {
    return this.#fold.id;
  }

  /** Returns the partitions whose leaders must be asked. An undo ends by time alone. */
  beginSurvey(fold: Fold, now: MonotonicMs): number[] {
    assert(fold.id === this.foldId, 'reports and grace periods count only for their own fold');
    if (fold.phase !== this.#fold.phase) {
      this.#phaseSince = now;
      // `isDone` of a report has another meaning in each phase.
      this.#reports = new Map();
    }
    this.#fold = fold;
    return fold.phase === 'undo' ? [] : [...Array(fold.from).keys()];
  }

  /**
   * Tells a closed partition what its target has reported in the last survey. It may keep `retention.bytes`, minus the bytes that the target
   * has got since the join offset. After the deadline of the drain, it may keep nothing.
   */
  questionFor(
    index: number,
    config: Pick<TopicConfig, 'retentionBytes' | 'cleanupPolicy'>,
    now: WallMs,
  ): SurveyFoldRequestPartition {
    const { phase, to, drainUntilMs } = this.#fold;
    const target = phase === 'drain' ? this.#reports.get(index % to) : undefined;
    // True if the target has merged the keys. -1 means no deadline in `drainUntilMs`, and no limit in `bytesMax`.
    const isCopied = target?.isDone === true;
    if (drainUntilMs >= 0 && now >= drainUntilMs) return { index, bytesMax: 0, isCopied };
    const hasLimit =
      target !== undefined && config.retentionBytes >= 0 && config.cleanupPolicy.includes('delete');
    return { index, bytesMax: hasLimit ? Math.max(0, config.retentionBytes - target.bytes) : -1, isCopied };
  }

  /** `responses` are those of the leaders that have answered. */
  endSurvey(responses: readonly SurveyFoldResponse[], graceMs: number, now: MonotonicMs): FoldFindings {
    const writers = this.#writers;
    this.#reports = new Map(responses.flatMap((one) => one.partitions).map((one) => [one.index, one]));
    for (const { client, idleMs } of responses.flatMap((one) => one.writers))
      writers.set(client, Math.max(now - idleMs, writers.get(client) ?? -Infinity));
    for (const [client, at] of writers) if (now - at > graceMs) writers.delete(client);
    if (this.#fold.writers.length > 0) this.#writersSeenAt = now;
    return {
      reports: this.#reports,
      writers: [...writers.keys()],
      isAfterGrace: now - this.#phaseSince > graceMs,
      haveWritersLeft: now - this.#writersSeenAt > graceMs,
    };
  }
}
