/**
 * Liveness checks: they fail if the operator is stuck and a restart would help. Each wait in the operator has its own timeout, and
 * all of them together end a reconciliation, a list or a watch within minutes. Anything that lasts longer waits for something that
 * will never happen.
 *
 * Invariants:
 * - No check depends on the API server or the brokers. While they are unavailable, requests fail and are retried, which counts as
 *   progress. A restart would fix nothing and lose the state in memory.
 * - A blocked event loop sends no response, so the probe fails as well.
 */
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';
import type { Logger } from '../../common/port/logger.ts';

/**
 * Time after which something counts as stuck. The longest possible reconciliation is shorter, even if the API server answers each
 * write just before the timeout.
 */
export const stuckMs: number = 15 * 60_000;
/** Maximum time from the loss of the lease or the stop request to the exit of the process. Its own timeouts add up to 15 s. */
export const endLimitMs = 60_000;

/** Parts that are checked. Each method returns a text for each part that has been stuck for `limitMs`. */
export interface Watched {
  /** Reconciliations that have been running for so long. */
  stuckPasses(limitMs: number): readonly string[];
  /** Subqueues from which no worker has taken a key for so long. */
  stuckQueues(limitMs: number): readonly string[];
  /** Kinds whose reflector has been inactive for so long. */
  stuckReflectors(limitMs: number): readonly string[];
  /** Time since the lease was lost or a stop was requested; 0 if neither has happened. */
  endingMs(): number;
}

const check = (name: string, wrong: readonly string[]): HealthCheck =>
  wrong.length === 0
    ? { name, state: 'ok', reason: '' }
    : { name, state: 'failed', reason: wrong.join('; '), restartHelps: true };

export class Liveness {
  readonly #watched: Watched;
  readonly #logger: Logger;
  #failed = false;

  constructor(watched: Watched, logger: Logger) {
    this.#watched = watched;
    this.#logger = logger;
  }

  /** Runs all checks. The first failure is logged, because the kubelet records the status of the response but not its text. */
  checks(): readonly HealthCheck[] {
    const watched = this.#watched;
    const endingMs = watched.endingMs();
    const late = `the process has been stopping for ${Math.round(endingMs / 1000)} s`;
    const checks = [
      check('process', []),
      check('passes', watched.stuckPasses(stuckMs)),
      check('queues', watched.stuckQueues(stuckMs)),
      check('reflectors', watched.stuckReflectors(stuckMs)),
      check('end', endingMs > endLimitMs ? [late] : []),
    ];
    const wrong = checks.filter(({ state }) => state !== 'ok');
    if (wrong.length > 0 && !this.#failed)
      this.#logger.error('Liveness failed', {
        reasons: wrong.map(({ name, reason }) => `${name}: ${reason}`),
      });
    this.#failed = wrong.length > 0;
    return checks;
  }
}
