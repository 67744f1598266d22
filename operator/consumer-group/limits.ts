/**
 * Holds a ConsumerGroup to the names of its namespace in `userNamespaces`.
 *
 * Invariants:
 * - A resource with another group id does not read, change or delete its group, and is no rival of other resources.
 * - The exception is a resource that worked before the limits excluded it. The brokers know no owner of most groups, so the condition
 *   `WithinLimits` remembers that. Each status in a limited namespace has it, also while the brokers are away.
 */
import type { NewCondition } from '../api/v1alpha1/conditions.ts';
import { lastLimitsCondition, nameRefusal, outsideLimits } from '../runtime/access/namespace-limits.ts';
import { availabilityFor, limitsOf } from '../runtime/cluster-lookup.ts';
import { conditionOf } from '../runtime/conditions.ts';
import type { BrokerCluster, ConsumerGroup } from '../runtime/resources.ts';
import type { GroupFacts } from './admin.ts';
import type { GroupReconciliation } from './group-reconciliation.ts';
import { deadLetterTopicConfig, groupIdOf, resetStep } from './plan.ts';

function hasWorked(group: ConsumerGroup): boolean {
  const { groupId, conditions } = group.status ?? {};
  const ready = conditionOf(conditions, 'Ready')?.reason;
  if (groupId !== groupIdOf(group) || ready === 'Conflict' || ready === 'WaitingForOwner') return false;
  const last = lastLimitsCondition(conditions);
  return last === undefined ? ready !== 'ClusterNotFound' : last.reason !== 'NotAllowed';
}

/** Returns the reason if the resource may not use its group at all. */
export function groupRefusal(group: ConsumerGroup, cluster: BrokerCluster | undefined): string | undefined {
  const limits = cluster && limitsOf(group, cluster);
  return limits === undefined || hasWorked(group)
    ? undefined
    : nameRefusal(limits, 'group', groupIdOf(group));
}

export const mayManage = (group: ConsumerGroup, cluster: BrokerCluster | undefined): boolean =>
  availabilityFor(group, cluster) !== 'missing' && groupRefusal(group, cluster) === undefined;

/** Returns undefined in a namespace without limits. */
export function limitsCondition(
  group: ConsumerGroup,
  cluster: BrokerCluster | undefined,
): NewCondition | undefined {
  if (availabilityFor(group, cluster) === 'missing') return lastLimitsCondition(group.status?.conditions);
  const limits = cluster && limitsOf(group, cluster);
  if (limits === undefined) return undefined;
  const message = groupRefusal(group, cluster);
  if (message !== undefined) return { type: 'WithinLimits', status: 'False', reason: 'NotAllowed', message };
  const ofGroup = nameRefusal(limits, 'group', groupIdOf(group));
  if (ofGroup !== undefined)
    return outsideLimits(`${ofGroup} This resource keeps working, but a new one would not.`);
  const deadLetters = group.spec.share?.deadLetters;
  const ofTopic = deadLetters && nameRefusal(limits, 'topic', deadLetters.topic);
  if (ofTopic !== undefined) return outsideLimits(ofTopic);
  return { type: 'WithinLimits', status: 'True', reason: 'Reconciled', message: '' };
}

/** Returns the reason if dead letters or a reset would reach a topic outside the limits that the group does not use yet. */
export async function topicRefusal(
  pass: GroupReconciliation,
  cluster: BrokerCluster | undefined,
  { partitions }: GroupFacts,
): Promise<string | undefined> {
  const limits = cluster && limitsOf(pass.group, cluster);
  if (limits === undefined) return undefined;
  const { share, reset } = pass.group.spec;
  const refusal = share?.deadLetters && nameRefusal(limits, 'topic', share.deadLetters.topic);
  if (refusal !== undefined) {
    const present = await pass.of(pass.dependencies.admin.settings(pass.cluster, pass.groupId));
    if (present.get(deadLetterTopicConfig) !== share?.deadLetters?.topic) return refusal;
  }
  if (reset === undefined || resetStep(reset, pass.kept.reset) === 'none') return undefined;
  const used = new Set(partitions.map(({ topic }) => topic));
  return [...(reset.topics ?? []), ...(reset.offsets ?? []).map(({ topic }) => topic)]
    .filter((name) => !used.has(name))
    .map((name) => nameRefusal(limits, 'topic', name))
    .find((words) => words !== undefined);
}
