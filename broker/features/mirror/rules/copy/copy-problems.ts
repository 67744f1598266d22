// The problem or failure of one mirrored partition on its leader. All times are those of the monotonic clock.
//
// A failure ends the copy until a person recovers it, so one answer must not cause it. A deposed leader of
// the source cluster may have a shorter log, its metadata may be old, and a network may damage bytes. So a
// suspected failure becomes final only when retries have found it for `confirmationMs`.

import type { MirrorFailure, MirrorProblem } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import { backoffMs } from '../../../../../common/base/backoff.ts';

export interface CopyFailure extends MirrorProblem {
  readonly cause: MirrorFailure;
}

/** The copy of the partition cannot go on. A failure is `certain` if no later answer of the source cluster could refute it. */
export class CopyFailedError extends Error {
  override readonly name = 'CopyFailedError';
  readonly failure: CopyFailure;
  readonly certainty: 'certain' | 'suspected';

  constructor(failure: CopyFailure, certainty: 'certain' | 'suspected') {
    super(failure.message);
    this.failure = failure;
    this.certainty = certainty;
  }
}

export const invalidRecords = (offset: number, reason: string): CopyFailedError =>
  new CopyFailedError(
    {
      cause: 'invalid-records',
      message: `The source cluster sends an invalid batch for offset ${offset}: ${reason}.`,
    },
    'suspected',
  );

interface Suspicion {
  readonly cause: MirrorFailure;
  readonly since: number;
  seenAt: number;
}

const confirmationMs = 5_000;
/** A suspicion begins again if no attempt has found it for this time, for example because the source cluster was down. */
const suspicionGapMs = 10_000;
/** An election in the source cluster causes errors for a moment. They are not worth a report. */
const hiddenMs = 2_000;
const retryMsMin = 50;
const retryMsMax = 1_000;

export class CopyProblems {
  failure: CopyFailure | undefined;
  #problem: MirrorProblem | undefined;
  #problemSince = 0;
  #suspicion: Suspicion | undefined;
  #failedAttempts = 0;
  /** The next attempt waits until then. */
  retryAt = 0;

  get isSuspicious(): boolean {
    return this.#suspicion !== undefined;
  }

  /** Records a problem of an attempt that still runs. */
  note(problem: MirrorProblem, now: number): void {
    if (this.#problem === undefined) this.#problemSince = now;
    this.#problem = problem;
  }

  onFailedAttempt(problem: MirrorProblem, now: number): void {
    this.note(problem, now);
    this.retryAt = now + backoffMs(this.#failedAttempts++, retryMsMin, retryMsMax);
  }

  suspect(failure: CopyFailure, now: number): void {
    const known = this.#suspicion;
    const isRepeated = known?.cause === failure.cause && now - known.seenAt < suspicionGapMs;
    const suspicion = isRepeated ? known : { cause: failure.cause, since: now, seenAt: now };
    suspicion.seenAt = now;
    this.#suspicion = suspicion;
    if (now - suspicion.since >= confirmationMs) this.failure ??= failure;
    this.onFailedAttempt({ cause: 'source-error', message: failure.message }, now);
  }

  /** The source cluster has answered without an error. That does not refute a suspicion. */
  onAnswer(): void {
    if (this.#suspicion === undefined) this.onProgress();
  }

  /** Records were copied, or the copy is at the source's end. */
  onProgress(): void {
    this.#problem = undefined;
    this.#suspicion = undefined;
    this.#failedAttempts = 0;
  }

  shown(now: number): MirrorProblem | undefined {
    return this.failure ?? (now - this.#problemSince >= hiddenMs ? this.#problem : undefined);
  }
}
