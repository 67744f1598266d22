/**
 * The condition WellSpread: which single zone or node would stop writes? It is false only if the brokers, or a zone that they may use,
 * could avoid such a loss. So a development cluster on one node is true, and its message names that node.
 *
 * The condition stays as it is while the cluster changes, because pods then move and brokers of two releases answer in turn.
 */
import { stoppingLossText } from '../../../common/admin-api/stopping-loss.ts';
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import { conditionOf } from '../../runtime/conditions.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { Summary } from '../../runtime/summary.ts';
import { type ClusterFacts, serves } from '../facts.ts';
import { betterZones, safeZoneCount } from '../plan/zones.ts';

const type = 'WellSpread';
/** A message names this many zones and nodes. */
const namedMax = 3;

const unknown = (reason: string, message: string): NewCondition => ({
  type,
  status: 'Unknown',
  reason,
  message,
});

const notKnownYet = unknown('NotKnownYet', 'The operator asks the brokers when all of them are ready.');

/** A broker in a pod of an older operator takes the name of the pod for its machine. */
function podsWithoutMachine({ brokers, overview }: ClusterFacts): readonly string[] {
  return brokers.flatMap(({ id, pod: { metadata } }) => {
    const machine = overview?.brokers.find((each) => each.id === id)?.machine ?? metadata.name;
    return machine === metadata.name ? [metadata.name] : [];
  });
}

/** Returns a zone without a broker, if the unused zones would let writes survive the loss of a zone. */
function unusedZone(cluster: BrokerCluster, facts: ClusterFacts): string | undefined {
  const { members } = facts;
  const unused = betterZones(cluster, members, facts);
  const possible = new Set(members.flatMap(({ zone }) => zone ?? [])).size + unused.length;
  return Math.min(possible, members.length) >= safeZoneCount ? unused[0] : undefined;
}

function reportedCondition(cluster: BrokerCluster, facts: ClusterFacts): NewCondition | undefined {
  if (facts.overview === undefined) return undefined;
  const [pod] = podsWithoutMachine(facts);
  if (pod !== undefined)
    return unknown(
      'NodesUnknown',
      `The broker in pod ${pod} does not know its node. It learns that at its next start with release 0.3.0 or later.`,
    );
  const losses = facts.overview.stoppingLosses;
  if (losses === undefined) return undefined;
  if (losses.length === 0) {
    const hasZones = facts.overview.brokers.every(({ rack }) => rack !== null);
    const message = `While all brokers are in sync, writes survive the loss of any one ${hasZones ? 'zone or ' : ''}node.`;
    return { type, status: 'True', reason: 'SurvivesOneLoss', message };
  }
  const more = losses.length > namedMax ? ' caudal cluster status lists the others.' : '';
  const named = `${losses.slice(0, namedMax).map(stoppingLossText).join(' ')}${more}`;
  if (losses.some(({ isAvoidable }) => isAvoidable)) {
    const message = `${named} Another choice of voters or replicas would be safer. If the brokers do not repair it, the runbook has the next steps.`;
    return { type, status: 'False', reason: 'LossAvoidable', message };
  }
  const zone = unusedZone(cluster, facts);
  if (zone !== undefined) {
    const message = `${named} Zone ${zone} has a node, but no broker. Add a broker, and lower the number again when it serves there.`;
    return { type, status: 'False', reason: 'ZoneUnused', message };
  }
  const message = `${named} Only more zones, nodes or replicas would change that.`;
  return { type, status: 'True', reason: 'LossUnavoidable', message };
}

/** Returns undefined for a cluster with fewer than two brokers. `summary` is the state of the whole cluster. */
export function spreadCondition(
  cluster: BrokerCluster,
  facts: ClusterFacts,
  summary: Summary,
): NewCondition | undefined {
  const { spec, status } = cluster;
  if (spec.replicas < 2) return undefined;
  const isAtRest = summary.kind !== 'working' && facts.brokers.filter(serves).length === facts.members.length;
  const found =
    (isAtRest ? reportedCondition(cluster, facts) : undefined) ?? conditionOf(status?.conditions, type);
  return found ? { type, status: found.status, reason: found.reason, message: found.message } : notKnownYet;
}
