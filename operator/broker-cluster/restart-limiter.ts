/**
 * Limits how many clusters restart their brokers at the same time. An upgrade of the operator changes the brokers of all clusters,
 * and a bug in the new version should affect one cluster, not all. A restart of a ready broker waits while too many other clusters
 * are restarting. A cluster counts as restarting until a reconciliation finds all its brokers ready and up to date.
 *
 * Only a restart by the operator counts: a cluster that is broken for another reason delays nobody. A cluster that cannot recover must
 * not block the others forever. It no longer counts if a broker fails or the restart takes more than ten minutes. A cluster that waits
 * while all its brokers serve does not count either, so two clusters never wait for each other. A cluster that was never ready has no
 * clients yet: it does not wait, and no other one waits for it.
 * A new operator finds restarting clusters by their marks (restart-marks.ts).
 */
import type { MonotonicMs, WallMs } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import { clusterLabel } from '../api/v1alpha1/group.ts';
import { conditionOf } from '../runtime/conditions.ts';
import { keyOf, keyText } from '../runtime/kubernetes.ts';
import { type BrokerCluster, brokerClusters, statefulSets } from '../runtime/resources.ts';
import type { Stores } from '../runtime/store.ts';
import { type ClusterFacts, failureOf, isOnFailedNode, serves } from './facts.ts';
import type { StatefulSet } from './objects/objects.ts';
import type { ClusterPlan } from './plan/plan.ts';
import { isNew, markOf } from './plan/restart-marks.ts';

const restartTimeoutMs = 600_000;

interface Restart {
  readonly since: MonotonicMs;
  readonly failed: boolean;
}

export interface RestartTurnsDependencies {
  readonly stores: Stores;
  readonly clock: Pick<Clock, 'monotonic' | 'wall'>;
  readonly clustersAtOnce?: number;
}

const hasFailed = (facts: ClusterFacts): boolean =>
  facts.absentPods?.refusal !== undefined ||
  facts.brokers.some(({ pod }) => failureOf(pod) !== undefined || isOnFailedNode(pod, facts));

export class RestartLimiter {
  readonly #deps: RestartTurnsDependencies;
  readonly #restarting = new Map<string, Restart>();

  constructor(deps: RestartTurnsDependencies) {
    this.#deps = deps;
  }

  /** Returns `plan`, without its restart if that must wait. Called in each reconciliation. */
  spread(cluster: BrokerCluster, facts: ClusterFacts, plan: ClusterPlan): ClusterPlan {
    const key = keyText(keyOf(cluster));
    const { next } = plan.restarts;
    const allServe = facts.brokers.length >= cluster.spec.replicas && facts.brokers.every(serves);
    const now = this.#deps.clock.monotonic();
    if (allServe && next === undefined) this.#restarting.delete(key);
    else if (hasFailed(facts)) this.#restarting.set(key, { since: now, failed: true });
    const restarts = plan.steps.some((step) => step.do === 'restart');
    if (isNew(cluster) || !restarts || next === undefined || !serves(next.broker)) return plan;
    const others = this.#others(key, now);
    if (others.length >= (this.#deps.clustersAtOnce ?? 1)) {
      if (allServe) this.#restarting.delete(key);
      const waitsFor = `BrokerCluster ${others.join(' and ')} to be ready again`;
      return {
        ...plan,
        steps: plan.steps.filter((step) => step.do !== 'restart'),
        restarts: { ...plan.restarts, next: undefined, waitsFor },
      };
    }
    this.#restarting.set(key, { since: now, failed: false });
    return plan;
  }

  /** Called if the reconciliation ended before the restart. */
  giveBack(cluster: BrokerCluster): void {
    this.#restarting.delete(keyText(keyOf(cluster)));
  }

  /** Returns the other clusters that count as restarting. */
  #others(own: string, now: MonotonicMs): readonly string[] {
    const clusters = new Map(
      this.#deps.stores
        .of<BrokerCluster>(brokerClusters)
        .list()
        .map((cluster) => [keyText(keyOf(cluster)), cluster]),
    );
    for (const key of this.#restarting.keys()) if (!clusters.has(key)) this.#restarting.delete(key);
    const known = [...this.#restarting]
      .filter(([, { since, failed }]) => !failed && now - since < restartTimeoutMs)
      .map(([key]) => key);
    const inherited = this.#marked(this.#deps.clock.wall())
      .filter((key) => clusters.has(key) && !this.#restarting.has(key))
      .filter((key) => conditionOf(clusters.get(key)?.status?.conditions, 'Stalled')?.status !== 'True');
    return [...new Set([...known, ...inherited])].filter((key) => key !== own);
  }

  /** Returns the clusters with the annotation of a recent restart. */
  #marked(now: WallMs): readonly string[] {
    return this.#deps.stores
      .of<StatefulSet>(statefulSets)
      .list()
      .filter((set) => now - (markOf(set)?.at ?? -Infinity) < restartTimeoutMs)
      .map(({ metadata: { namespace = '', labels } }) =>
        keyText({ namespace, name: labels?.[clusterLabel] ?? '' }),
      );
  }
}
