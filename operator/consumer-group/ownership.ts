/**
 * Decides which resource manages a group. The others only report its status. It is the oldest one, unless the brokers name another.
 * They do that as soon as two resources name the group, because the age of a resource does not survive its deletion.
 */
import { resetHistoryConfig } from '../../common/protocol/operator-memory.ts';
import { BrokerRefusal } from '../runtime/brokers.ts';
import { conditionOf } from '../runtime/conditions.ts';
import { keyOf, keyText } from '../runtime/kubernetes.ts';
import type { OwnerWaits } from '../runtime/conflicts/owner-wait.ts';
import type { ConsumerGroup } from '../runtime/resources.ts';
import type { Outcome } from './conditions.ts';
import type { GroupReconciliation } from './group-reconciliation.ts';
import { actingResource, othersFor } from './plan.ts';
import { ownerIn, withOwner } from './reset-history.ts';
import { readHistory } from './reset.ts';

const nameOf = (group: ConsumerGroup): string => keyText(keyOf(group));

/** Returns the resource that the brokers name as the owner, unless that is this one. */
export async function otherOwnerOf(pass: GroupReconciliation): Promise<string | undefined> {
  const owner = ownerIn(await readHistory(pass));
  return owner === nameOf(pass.group) ? undefined : owner;
}

/** Returns undefined if the resource manages the group. `allowed` are the resources that may use its cluster. Rejects with BrokersUnavailableError. */
export async function claimGroup(
  pass: GroupReconciliation,
  allowed: readonly ConsumerGroup[],
  waits: OwnerWaits,
): Promise<Outcome | undefined> {
  const { group } = pass;
  const rivals = othersFor(group, allowed);
  if (rivals.length === 0 && conditionOf(group.status?.conditions, 'Ready')?.status === 'True')
    return undefined;
  const history = await readHistory(pass);
  const owner = ownerIn(history);
  const stored = [group, ...rivals].find((one) => nameOf(one) === owner);
  if (owner === undefined || stored !== undefined) waits.forget(keyOf(group));
  else if (waits.remainingMs(group, owner) > 0) return { kind: 'owner-missing', owner };
  const acting = stored ?? actingResource(group, rivals);
  if (acting !== group) return { kind: 'conflict', other: acting.metadata.name };
  if (stored === undefined && (owner !== undefined || rivals.length > 0) && !group.spec.paused)
    await storeOwner(pass, withOwner(history, nameOf(group)));
  return undefined;
}

async function storeOwner(pass: GroupReconciliation, history: readonly string[]): Promise<void> {
  const change = { set: new Map([[resetHistoryConfig, history.join()]]), remove: [] };
  try {
    await pass.of(pass.dependencies.admin.alterSettings(pass.cluster, pass.groupId, change));
  } catch (error) {
    // Older brokers do not know the setting. The oldest resource manages the group there.
    if (!(error instanceof BrokerRefusal)) throw error;
  }
}
