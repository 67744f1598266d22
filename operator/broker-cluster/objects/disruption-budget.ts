/**
 * Builds the PodDisruptionBudget, which lets node drains evict one broker at a time. A broker that is not ready may always be evicted:
 * protecting it would only block the drain.
 *
 * - The budget has a number in `minAvailable`. For `maxUnavailable`, Kubernetes would count only the StatefulSets of existing pods, and
 *   forget a broker whose pod cannot be created.
 * - A pod stays ready while its broker is out of sync, for example with a full disk. If another broker must not stop because of that, the
 *   budget allows no eviction. It then leaves out one such pod, so that its own node can still be drained.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type BrokerFacts, type EvictionHold, type GatheredFacts, isTerminating, serves } from '../facts.ts';
import * as names from './names.ts';
import type { PodDisruptionBudget } from './objects.ts';

type BudgetFacts = Pick<GatheredFacts, 'members' | 'brokers' | 'overview' | 'disruptionBudget'>;

/** Counts the members, and the pods of former ones that Kubernetes still takes for healthy. */
export function brokerCount({ members, brokers }: Pick<BudgetFacts, 'members' | 'brokers'>): number {
  const running = brokers.filter(({ pod }) => !isTerminating(pod));
  return new Set([...members, ...running].map(({ id }) => id)).size;
}

/** Returns the hold that the existing budget has. */
function presentHold(facts: BudgetFacts): EvictionHold | undefined {
  const { minAvailable = 0, selector } = facts.disruptionBudget?.spec ?? {};
  const exemptPod = selector?.matchExpressions?.[0]?.values[0];
  return exemptPod !== undefined || minAvailable >= brokerCount(facts)
    ? { outOfSync: [], exemptPod }
    : undefined;
}

/** `mayStop` asks the cluster, and resolves with undefined if it does not answer. Without an answer, the budget stays as it is. */
export async function evictionHold(
  facts: BudgetFacts,
  mayStop: (broker: BrokerFacts) => Promise<boolean | undefined>,
): Promise<EvictionHold | undefined> {
  const { members, brokers, overview } = facts;
  if (members.length < 2) return undefined;
  if (overview === undefined) return presentHold(facts);
  const serving = brokers.filter(serves);
  const isAmong = (all: readonly { readonly id: number }[], id: number): boolean =>
    all.some((each) => each.id === id);
  // The budget itself counts the members that do not serve.
  const outOfSync = overview.brokers
    .filter(({ state, notInSync }) => state !== 'active' || notInSync > 0)
    .map(({ id }) => id)
    .filter((id) => isAmong(serving, id) || !isAmong(members, id));
  if (outOfSync.length === 0) return undefined;
  const stoppable: BrokerFacts[] = [];
  for (const broker of serving) {
    const answer = await mayStop(broker);
    if (answer === undefined) return presentHold(facts);
    if (answer) stoppable.push(broker);
  }
  if (stoppable.length === serving.length) return undefined;
  return { outOfSync, exemptPod: stoppable.find(({ id }) => outOfSync.includes(id))?.pod.metadata.name };
}

export function disruptionBudget(
  cluster: BrokerCluster,
  brokers: number,
  hold: EvictionHold | undefined,
): PodDisruptionBudget {
  const { name } = cluster.metadata;
  const exemptPod = hold?.exemptPod;
  const exemption = exemptPod && {
    matchExpressions: [{ key: names.podNameLabel, operator: 'NotIn', values: [exemptPod] }],
  };
  const spare = hold === undefined || exemptPod !== undefined ? 1 : 0;
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: names.metadataFor(cluster, name),
    spec: {
      minAvailable: cluster.spec.replicas === 0 ? 0 : Math.max(0, brokers - spare),
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: names.selectorLabels(name), ...exemption },
    },
  };
}
