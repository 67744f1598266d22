/**
 * The check before a plan takes something from a cluster: no removal may cost a zone, the majority of the
 * voters, or the last copy of a partition. It is pure, and a missing answer of the brokers never permits a deletion.
 *
 * The restart of a single pod is not decided here. It needs the state of each partition, so the reconciler
 * asks the brokers right before it (`avoidableLosses`).
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type ClusterFacts, type Member, serves } from '../facts.ts';
import { betterZones } from '../plan/zones.ts';

export type PlannedRemoval =
  /** The brokers begin or continue to hand their replicas and votes to the others. */
  | { readonly of: 'replicas'; readonly leaving: readonly Member[] }
  /** The StatefulSet of a drained broker is deleted, and perhaps its volume with it. */
  | { readonly of: 'broker'; readonly id: number }
  /** The claim of a lost volume is deleted. `lost` has the ids of all brokers with such a volume. */
  | { readonly of: 'claim'; readonly id: number; readonly lost: readonly number[] }
  | { readonly of: 'all-pods' };

export interface Objection {
  /** A clause for messages. */
  readonly cause: string;
  /** Sentences that tell the user what to do. Undefined if waiting may help. */
  readonly cure?: string;
}

/** One apply may set `replicas: 0` and then create a pool. The operator sees its files one after the other. */
const turnOffDelayMs = 30_000;

const noAnswer: Objection = { cause: 'no broker answers' };

function lackOfBrokers(staying: readonly Member[], { overview }: ClusterFacts): Objection | undefined {
  if (overview === undefined || overview.replicationFactorMax <= staying.length) return undefined;
  const { replicationFactorMax: most, topicsAtMax } = overview;
  return {
    cause: `${most} brokers are needed for the topics with ${most} replicas: ${topicsAtMax.join(', ')}`,
    cure: `Reduce the replicas of these topics, or raise spec.replicas. If an HPA or KEDA sets that number, give it a minimum of ${most}.`,
  };
}

function drainObjection(
  leaving: readonly Member[],
  cluster: BrokerCluster,
  facts: ClusterFacts,
): Objection | undefined {
  if (leaving.length === 0) return undefined;
  const staying = facts.members.filter((member) => !leaving.includes(member));
  const needed = betterZones(cluster, staying, facts);
  const last = leaving
    .filter(({ id }) => facts.overview?.brokers.some((broker) => broker.id === id) === true)
    .find(({ id, zone = '' }) => needed.includes(zone) && cluster.spec.remove?.includes(id) !== true);
  return (
    lackOfBrokers(staying, facts) ??
    (last && {
      cause: `zone ${last.zone} would lose its last broker, while another zone keeps several`,
      cure: `Add a broker to those that stay, and lower their number again when it serves in that zone. To give up the zone, list broker ${last.id} in spec.remove.`,
    })
  );
}

function brokerObjection(id: number, { members, overview }: ClusterFacts): Objection | undefined {
  if (overview === undefined) return noAnswer;
  const broker = overview.brokers.find((each) => each.id === id);
  if (broker === undefined) {
    const stranger = overview.brokers.find(
      (each) => each.state !== 'fenced' && !members.some((member) => member.id === each.id),
    );
    return stranger && { cause: `its volume may be that of broker ${stranger.id}` };
  }
  if (!broker.draining || broker.replicas > 0) return { cause: 'it is not drained' };
  return broker.voter ? { cause: 'it votes in the metadata quorum' } : undefined;
}

function claimObjection(
  { id, lost }: PlannedRemoval & { of: 'claim' },
  facts: ClusterFacts,
): Objection | undefined {
  const { overview } = facts;
  if (overview === undefined) return noAnswer;
  const { brokers, quorumLeader, offlinePartitions } = overview;
  const others = brokers.filter((broker) => !lost.includes(broker.id));
  const votesOf = (some: typeof brokers): number => some.filter(({ voter }) => voter).length;
  if (quorumLeader < 0 || 2 * votesOf(others) <= votesOf(brokers))
    return { cause: 'the metadata quorum has no leader, or needs the lost volumes' };
  // Until a broker is fenced, the metadata still shows it as the leader of its partitions.
  const unfenced = brokers.find((broker) => lost.includes(broker.id) && broker.state !== 'fenced');
  if (unfenced !== undefined) return { cause: `the cluster has not fenced broker ${unfenced.id} yet` };
  const away = others.find(({ state, replicas }) => state !== 'active' && replicas > 0);
  if (away !== undefined) return { cause: `broker ${away.id} does not serve` };
  if (brokers.some((broker) => broker.id === id && broker.replicas > 0)) {
    if (offlinePartitions === undefined) return noAnswer;
    if (offlinePartitions.length > 0) return lastCopyObjection(id, offlinePartitions, facts);
  }
  const behind = others.find(({ notInSync }) => notInSync > 0);
  return behind && { cause: `broker ${behind.id} is not in sync` };
}

function lastCopyObjection(
  id: number,
  partitions: readonly string[],
  { claims, brokers }: ClusterFacts,
): Objection {
  const { name, namespace } = claims.get(id)!.metadata;
  const { pod } = brokers.find((broker) => broker.id === id)!;
  const command = `kubectl --namespace ${namespace} delete pvc/${name} pod/${pod.metadata.name}`;
  return {
    cause: `it may have the only copy of ${partitions.join(', ')}`,
    cure: `Add the node again under its old name. If its disk is gone, run ${command}. That gives up the records that only this volume has.`,
  };
}

function stopObjection({ brokers, statefulSets, offForMs = 0 }: ClusterFacts): Objection | undefined {
  const isOn = brokers.some((broker) => serves(broker) && statefulSets.get(broker.id)?.spec.replicas !== 0);
  if (!isOn || offForMs >= turnOffDelayMs) return undefined;
  return { cause: `a BrokerPool of the same change may follow within ${turnOffDelayMs / 1000} seconds` };
}

/** Returns undefined if the removal is safe now. */
export function objectionTo(
  removal: PlannedRemoval,
  cluster: BrokerCluster,
  facts: ClusterFacts,
): Objection | undefined {
  switch (removal.of) {
    case 'replicas':
      return drainObjection(removal.leaving, cluster, facts);
    case 'broker':
      return brokerObjection(removal.id, facts);
    case 'claim':
      return claimObjection(removal, facts);
    case 'all-pods':
      return stopObjection(facts);
  }
}
