// Knows how far a restore is, and why it waits. It tells that as a line for people, and as data for programs.
//
// The Kubernetes operator reads the line (`operator/broker-cluster/status/recovery-summary.ts`).

import { remainingText } from '../../../../common/admin-api/backup-progress.ts';
import type { RestoreProgress, RestoreWait } from '../../../../common/admin-api/restore-progress.ts';
import { sizeText } from '../../../../common/base/text/size-text.ts';
import { PaceMeter } from '../../../../common/flow/pace-meter.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { ObjectStoreError } from '../../../../common/port/object-store.ts';

/** A step that moves a known number of bytes. */
export interface MeteredTransfer {
  readonly phase: 'cloning' | 'downloading';
  readonly totalBytes: number;
  readonly doneBytes: () => number;
  readonly space?: () => Required<Pick<RestoreProgress, 'neededBytes' | 'freeBytes' | 'volumeBytes'>>;
}

const namedReasons = ['credentials', 'denied', 'throttled'] as const;

export class RestoreMeter {
  /** The last error of each request that is being repeated. */
  readonly failures: Set<ObjectStoreError> = new Set();
  /** A wait for something else than the bucket. */
  wait: RestoreWait | undefined;
  readonly #clock: Pick<Clock, 'monotonic'>;
  #step = (): string => 'looking for restore points';
  #transfer: MeteredTransfer | undefined;
  #pace: PaceMeter;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
    this.#pace = new PaceMeter(clock);
  }

  /** `step` describes the work for the report of progress, until the next step begins. */
  beginStep(step: () => string, transfer?: MeteredTransfer): void {
    this.#step = step;
    this.#transfer = transfer;
    this.#pace = new PaceMeter(this.#clock);
    this.sample();
  }

  /** Call it every few seconds. */
  sample(): void {
    this.#pace.sample(this.#transfer?.doneBytes() ?? 0);
  }

  progress(): RestoreProgress {
    const wait = this.wait ?? this.#waitForBucket();
    return { ...this.#ofTransfer(), ...(wait && { wait }) };
  }

  text(): string {
    const { bytesPerSecond, remainingMs = 0, wait } = this.progress();
    const pace = bytesPerSecond && `, ${sizeText(bytesPerSecond)}/s, ${remainingText(remainingMs)} left`;
    if (wait === undefined) return `${this.#step()}${pace ?? ''}`;
    if (wait.reason === 'confirmation') return wait.message;
    return `${this.#step()}; ${wait.reason === 'space' ? '' : 'the bucket fails: '}${wait.message}`;
  }

  #waitForBucket(): RestoreWait | undefined {
    const [error] = this.failures;
    const reason = namedReasons.find((code) => code === error?.code) ?? 'unavailable';
    return error && { reason, message: error.message };
  }

  #ofTransfer(): RestoreProgress {
    if (this.#transfer === undefined) return { phase: 'planning' };
    const { phase, totalBytes, space } = this.#transfer;
    const doneBytes = this.#transfer.doneBytes();
    const pace = this.#pace.pace(doneBytes, totalBytes);
    const rate = pace && { bytesPerSecond: pace.perSecond, remainingMs: pace.remainingMs };
    return { phase, doneBytes, totalBytes, ...rate, ...space?.() };
  }
}
