/**
 * Delays the stop of a cluster for which no broker is requested. That number is a sum over the BrokerCluster
 * and its pools, so it can be 0 between two files of one apply.
 *
 * The time is kept only in memory. A new operator waits again, which does no harm.
 */
import type { Clock } from '../../../common/port/clock.ts';
import { keyOf, keyText, type ObjectKey } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { working } from '../../runtime/summary.ts';
import type { ClusterFacts } from '../facts.ts';
import type { Prerequisite, Step } from '../plan/steps.ts';
import { objectionTo } from './removal-check.ts';

export class OffTimes {
  readonly #clock: Clock;
  readonly #since = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the time for which no broker has been requested. `cluster` has the number of all brokers. */
  observe(cluster: BrokerCluster): number {
    const key = keyText(keyOf(cluster));
    const now = this.#clock.monotonic();
    if (cluster.spec.replicas > 0 || cluster.spec.paused) this.#since.delete(key);
    else if (!this.#since.has(key)) this.#since.set(key, now);
    return now - (this.#since.get(key) ?? now);
  }

  forget(key: ObjectKey): void {
    this.#since.delete(keyText(key));
  }
}

/** Only `steps` run during the delay. They end a drain that an earlier file of the same apply has begun. */
export function delayedStop(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  steps: readonly Step[] = [],
): Prerequisite | undefined {
  const objection = cluster.spec.replicas === 0 ? objectionTo({ of: 'all-pods' }, cluster, facts) : undefined;
  if (objection === undefined) return undefined;
  const message = `spec.replicas is 0. The brokers do not stop yet, because ${objection.cause}.`;
  return { steps, summary: working('TurningOff', message) };
}
