/** Decides how much of its spec a User gets. The BrokerCluster has the limits, so that nobody gains rights by creating a User. */
import type { AccessRule, UserNamespace, UserQuotas } from '../api/v1alpha1/user.ts';
import { covers, limitsOf, missingWords } from '../runtime/cluster-lookup.ts';
import type { BrokerCluster, User } from '../runtime/resources.ts';
import { stalled, type Summary } from '../runtime/summary.ts';
import { userNameOf } from './identity.ts';

export interface Permission {
  readonly access: readonly AccessRule[];
  readonly quotas: UserQuotas;
  /** The parts of the spec that exceed the limits. They are left out; the rest is applied. */
  readonly withheld: readonly string[];
}

/** A namespace that is not allowed gets the same words as for a missing cluster, so that its existence is not revealed. */
export const noCluster = (user: User): Summary =>
  stalled(
    'ClusterNotFound',
    `BrokerCluster ${user.spec.clusterRef.name} ${missingWords(user, 'userNamespaces')}.`,
  );

export const isUnlimited = (user: User, cluster: BrokerCluster): boolean =>
  user.metadata.namespace === cluster.metadata.namespace && limitsOf(user, cluster) === undefined;

/** Returns the reason if the User must not exist in the cluster at all. */
export function permissionOf(user: User, cluster: BrokerCluster): Permission | Summary {
  const { name } = user.metadata;
  const { access = [], quotas = {} } = user.spec;
  const limits = limitsOf(user, cluster);
  if (limits === undefined)
    return isUnlimited(user, cluster) ? { access, quotas, withheld: [] } : noCluster(user);
  const superUsers = cluster.spec.security?.superUsers ?? [];
  if (!covers(limits.userNames, name) || superUsers.includes(userNameOf(user))) {
    const allowed = limits.userNames.join(', ') || 'none';
    return stalled(
      'NotAllowed',
      `The BrokerCluster does not allow this name. Names for this namespace: ${allowed}, except super users.`,
    );
  }
  const withheld: string[] = [];
  return {
    access: access.filter((rule, at) => {
      if (!isAllowed(rule, limits)) withheld.push(`access[${at}]`);
      return isAllowed(rule, limits);
    }),
    quotas: limitedQuotas(quotas, limits.quotas ?? {}, withheld),
    withheld,
  };
}

function isAllowed(rule: AccessRule, { userNames, resourceNames = userNames }: UserNamespace): boolean {
  const name = rule.topic ?? rule.group ?? rule.transactionalId;
  return rule.effect === 'Deny' || (name !== undefined && covers(resourceNames, name));
}

/** A quota without a limit is withheld too, because it would override the default quota of all users. */
function limitedQuotas(wanted: UserQuotas, limits: UserQuotas, withheld: string[]): UserQuotas {
  const quotas: Partial<Record<keyof UserQuotas, number>> = { ...limits };
  for (const [key, value] of Object.entries(wanted) as [keyof UserQuotas, number][]) {
    if (value <= (limits[key] ?? 0)) quotas[key] = value;
    else withheld.push(`quotas.${key}`);
  }
  return quotas;
}
