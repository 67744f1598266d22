/**
 * Builds the PodDisruptionBudget, which lets node drains evict one broker at a time. A broker that is not ready may always be evicted:
 * protecting it would only block the drain.
 *
 * - The budget has a number in `minAvailable`. For `maxUnavailable`, Kubernetes would count only the StatefulSets of existing pods, and
 *   forget a broker whose pod cannot be created.
 * - A pod stays ready while its broker is out of sync, for example with a full disk. If another broker must not stop because of that, the
 *   budget allows no eviction. It then leaves out one such pod, so that its own node can still be drained.
 * - An evicted broker may find no other node, for example because its volume is local. The other brokers of its node would wait for it
 *   forever. So the budget then leaves out their pods, if the cluster can do without all of them together.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import {
  type BrokerFacts,
  type EvictionHold,
  failureOf,
  type GatheredFacts,
  isTerminating,
  serves,
} from '../facts.ts';
import { isCordoned } from '../removal/cordons.ts';
import * as names from './names.ts';
import type { PodDisruptionBudget } from './objects.ts';

type BudgetFacts = Pick<GatheredFacts, 'members' | 'brokers' | 'overview' | 'disruptionBudget' | 'nodes'>;

/** Asks the cluster if these brokers may stop together. Resolves with undefined if it does not answer. */
type MayStop = (ids: readonly number[]) => Promise<boolean | undefined>;

/** Counts the members, and the pods of former ones that Kubernetes still takes for healthy. */
export function brokerCount({ members, brokers }: Pick<BudgetFacts, 'members' | 'brokers'>): number {
  const running = brokers.filter(({ pod }) => !isTerminating(pod));
  return new Set([...members, ...running].map(({ id }) => id)).size;
}

/** Keeps the hold of the existing budget, but not its exemptions: they are safe only as long as the cluster confirms them. */
function presentHold(facts: BudgetFacts): EvictionHold | undefined {
  const { minAvailable = 0, selector } = facts.disruptionBudget?.spec ?? {};
  const isHeld = (selector?.matchExpressions?.length ?? 0) > 0 || minAvailable >= brokerCount(facts);
  return isHeld ? { outOfSync: [], exemptPods: [] } : undefined;
}

/**
 * Lets the drain of a node go on while a pod finds no node. The question names the brokers of all cordoned nodes and all that are away. So
 * its answer holds for each order of the evictions, also of two drains at once.
 */
async function drainHold(facts: BudgetFacts, mayStop: MayStop): Promise<EvictionHold | undefined> {
  const { members, brokers, nodes } = facts;
  if (!brokers.some(({ pod }) => failureOf(pod)?.kind === 'unschedulable')) return undefined;
  const serving = brokers.filter(serves);
  const drained = serving.filter(({ pod }) => isCordoned(nodes.get(pod.spec?.nodeName ?? '')));
  if (drained.length === 0) return undefined;
  const away = members.filter(({ id }) => !serving.some((broker) => broker.id === id));
  const answer = await mayStop([...drained, ...away].map(({ id }) => id));
  if (answer === undefined) return presentHold(facts);
  return answer ? { outOfSync: [], exemptPods: drained.map(({ pod }) => pod.metadata.name) } : undefined;
}

/** Without an answer of the cluster, the budget never allows more than before. */
export async function evictionHold(facts: BudgetFacts, mayStop: MayStop): Promise<EvictionHold | undefined> {
  const { members, brokers, overview } = facts;
  if (members.length < 2) return undefined;
  if (overview === undefined) return presentHold(facts);
  const drain = await drainHold(facts, mayStop);
  if (drain !== undefined) return drain;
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
    const answer = await mayStop([broker.id]);
    if (answer === undefined) return presentHold(facts);
    if (answer) stoppable.push(broker);
  }
  if (stoppable.length === serving.length) return undefined;
  const exempt = stoppable.find(({ id }) => outOfSync.includes(id));
  return { outOfSync, exemptPods: exempt === undefined ? [] : [exempt.pod.metadata.name] };
}

export function disruptionBudget(
  cluster: BrokerCluster,
  brokers: number,
  hold: EvictionHold | undefined,
): PodDisruptionBudget {
  const { name } = cluster.metadata;
  const exemptPods = hold?.exemptPods ?? [];
  const exemption = exemptPods.length > 0 && {
    matchExpressions: [{ key: names.podNameLabel, operator: 'NotIn', values: exemptPods }],
  };
  const spare = hold === undefined ? 1 : exemptPods.length;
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
