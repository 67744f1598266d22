/** The names of topics and groups that a namespace in `userNamespaces` may use, and the warning for a resource outside its limits. Pure. */
import type { Condition, NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { UserNamespace } from '../../api/v1alpha1/user.ts';
import { covers } from '../cluster-lookup.ts';
import { conditionOf } from '../conditions.ts';

/** The topics of the brokers and their registry. Other names with underscores, such as those of Debezium, belong to applications. */
const internalTopics: ReadonlySet<string> = new Set([
  '__cluster_metadata',
  '__consumer_offsets',
  '__remote_log_metadata',
  '__share_group_state',
  '__transaction_state',
  '_schemas',
]);

/** Returns the reason if the namespace may not use the name. */
export function nameRefusal(
  limits: UserNamespace,
  kind: 'topic' | 'group',
  name: string,
): string | undefined {
  // A topic with a period in place of an underscore would block the creation of the internal one.
  if (kind === 'topic' && internalTopics.has(name.replaceAll('.', '_')))
    return `The topic ${name} is internal, and not for a namespace in userNamespaces of the BrokerCluster.`;
  const names = limits.resourceNames ?? limits.userNames;
  if (covers(names, name)) return undefined;
  return `The ${kind} ${name} is outside the names of this namespace (${names.join(', ') || 'none'}). Use one of them, or add it to resourceNames in userNamespaces of the BrokerCluster.`;
}

export const outsideLimits = (message: string): NewCondition => ({
  type: 'WithinLimits',
  status: 'False',
  reason: 'OutsideLimits',
  message,
});

/** Returns the last verdict, for a reconciliation that cannot judge the limits. */
export function lastLimitsCondition(conditions: readonly Condition[] | undefined): NewCondition | undefined {
  const last = conditionOf(conditions, 'WithinLimits');
  return last && { type: 'WithinLimits', status: last.status, reason: last.reason, message: last.message };
}
