/**
 * Limits how many clusters restart their brokers at the same time. An upgrade of the operator changes the brokers of all clusters,
 * and a bug in the new version should affect one cluster, not all. A restart of a ready broker waits while too many other clusters
 * are restarting. A cluster counts as restarting until a reconciliation finds all its brokers ready and up to date.
 *
 * Only a restart by the operator counts: a cluster that is broken for another reason delays nobody. A cluster that cannot recover must
 * not block the others forever. It no longer counts if a broker fails or the restart takes more than ten minutes. A cluster that waits
 * while all its brokers serve does not count either, so two clusters never wait for each other. A cluster that was never ready has no
 * clients yet: it does not wait, and no other one waits for it.
 *
 * A new operator finds restarting clusters by an annotation of the StatefulSet. It has the time of the restart and the uid of the old pod.
 */
import type { MonotonicMs, WallMs } from '../../broker/base/brand.ts';
import type { Clock } from '../../broker/port/clock.ts';
import { clusterLabel } from '../api/v1alpha1/group.ts';
import { conditionOf } from '../runtime/conditions.ts';
import { keyOf, keyText } from '../runtime/kubernetes.ts';
import { type BrokerCluster, brokerClusters, statefulSets } from '../runtime/resources.ts';
import { parseRfc3339, rfc3339 } from '../runtime/rfc3339.ts';
import type { Stores } from '../runtime/store.ts';
import { type BrokerFacts, type ClusterFacts, failureOf, isOnFailedNode, serves } from './facts.ts';
import { restartingAnnotation } from './names.ts';
import type { StatefulSet } from './objects.ts';
import type { ClusterPlan } from './plan.ts';
import type { RestartPlan } from './restart-plan.ts';
import type { Step } from './steps.ts';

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

const isNew = ({ status }: BrokerCluster): boolean => status?.operatorVersion === undefined;

type Mark = Extract<Step, { readonly do: 'mark' }>;

function markOf({ metadata }: StatefulSet): { readonly at: number; readonly podUid: string } | undefined {
  const [time, podUid = ''] = metadata.annotations?.[restartingAnnotation]?.split(' ') ?? [];
  return time === undefined ? undefined : { at: parseRfc3339(time) ?? 0, podUid };
}

const marking = (object: StatefulSet, value: string | null): Mark => ({
  do: 'mark',
  type: statefulSets,
  object,
  annotations: { [restartingAnnotation]: value },
});

/** Returns the step that precedes the restart of a broker; undefined if none is needed. */
export function restartMark(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  broker: BrokerFacts,
): Mark | undefined {
  const set = facts.statefulSets.get(broker.id);
  const { uid = '' } = broker.pod.metadata;
  if (set === undefined || isNew(cluster) || !serves(broker) || markOf(set)?.podUid === uid) return undefined;
  return marking(set, `${rfc3339(facts.now)} ${uid}`);
}

/** Removes the annotation when the broker serves again, or when it no longer has to restart. */
export const restartMarkSteps = (
  { brokers, statefulSets: sets }: ClusterFacts,
  { outdated }: RestartPlan,
): Step[] =>
  brokers.filter(serves).flatMap((broker) => {
    const set = sets.get(broker.id);
    const mark = set && markOf(set);
    if (set === undefined || mark === undefined) return [];
    const isDue = mark.podUid === broker.pod.metadata.uid && outdated.some((wish) => wish.broker === broker);
    return isDue ? [] : [marking(set, null)];
  });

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
