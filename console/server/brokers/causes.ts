/** Tells why a replica is not in sync. */
import type { BrokerSummary, OutOfSyncReplica } from '../../api/brokers.ts';
import type { SampledPartition } from '../sampler/snapshot.ts';

export interface ReplicaPlace {
  readonly topic: string;
  readonly partition: Pick<SampledPartition, 'partition' | 'leader' | 'sizeBytes'>;
  readonly brokerId: number;
}

export type SettingValues = ReadonlyMap<string, string | null>;

/** The facts from which a cause is concluded. A map has no entry for a fact that is unknown. */
export interface ReplicaEvidence {
  readonly brokers: ReadonlyMap<number, Pick<BrokerSummary, 'state' | 'disks' | 'problems'>>;
  /** The size of each replica, by broker id and then by `topic-partition`. */
  readonly sizes: ReadonlyMap<number, ReadonlyMap<string, number>>;
  readonly brokerSettings: ReadonlyMap<number, SettingValues>;
  readonly topicSettings: ReadonlyMap<string, SettingValues>;
  /** The brokers to which a move adds a replica, by `topic-partition`. */
  readonly adding: ReadonlyMap<string, readonly number[]>;
  /** Caudal throttles each move. Kafka throttles only the replicas that the topic lists. */
  readonly throttlesMoves: boolean;
}

const sides = ['follower', 'leader'] as const;
export const throttleRateKeys: readonly string[] = sides.map((side) => `${side}.replication.throttled.rate`);
export const throttleListKeys: readonly string[] = sides.map(
  (side) => `${side}.replication.throttled.replicas`,
);

function throttleOf(
  { topic, partition, brokerId }: ReplicaPlace,
  evidence: ReplicaEvidence,
  isMoving: boolean,
): string | undefined {
  const rates = [brokerId, partition.leader].flatMap((id, side) => {
    const listed = evidence.topicSettings.get(topic)?.get(throttleListKeys[side]!)?.split(',') ?? [];
    const isListed = listed.some((item) => ['*', `${partition.partition}:${id}`].includes(item.trim()));
    const rate = Number(evidence.brokerSettings.get(id)?.get(throttleRateKeys[side]!) ?? NaN);
    const isThrottled = isListed || (isMoving && evidence.throttlesMoves);
    // A broker without a throttle reports the largest 64-bit integer, which is no safe integer.
    return isThrottled && Number.isSafeInteger(rate) ? [rate] : [];
  });
  return rates.length === 0 ? undefined : String(Math.min(...rates));
}

export function explainReplica(place: ReplicaPlace, evidence: ReplicaEvidence): OutOfSyncReplica {
  const {
    topic,
    brokerId,
    partition: { partition, leader, sizeBytes },
  } = place;
  const replica = { topic, partition, brokerId };
  const key = `${topic}-${partition}`;
  const { state = 'fenced', disks = [], problems = [] } = evidence.brokers.get(brokerId) ?? {};
  if (state !== 'active') return { ...replica, cause: state === 'fenced' ? 'broker-down' : 'broker-silent' };
  const sizes = evidence.sizes.get(brokerId);
  const isMoving = evidence.adding.get(key)?.includes(brokerId) ?? false;
  const failed = disks.filter((disk) => disk.state === 'failed').length;
  // A failed disk does not list its replicas.
  if (failed > 0 && (failed === disks.length || (sizes?.has(key) === false && !isMoving)))
    return { ...replica, cause: 'disk-offline' };
  if (leader < 0) return { ...replica, cause: 'no-leader' };
  const isKnown =
    sizes !== undefined && sizeBytes !== undefined && evidence.brokers.get(leader)?.state === 'active';
  return {
    ...replica,
    cause: isMoving ? 'moving' : 'behind',
    ...(problems.some(({ isDemoted }) => isDemoted) && { isBrokerDemoted: true }),
    behindBytes: isKnown ? String(Math.max(0, sizeBytes - (sizes.get(key) ?? 0))) : undefined,
    throttleBytesPerSecond: throttleOf(place, evidence, isMoving),
  };
}
