/** Finds out why the partitions of a topic take no writes, and warns of a topic that takes none while a broker is away. Pure. */
import type { TopicStatus } from '../api/v1alpha1/topic.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import type { ObservedPartition, ObservedTopic } from './admin.ts';
import type { OutageReason } from './reasons.ts';

export interface Outage<R extends OutageReason = OutageReason> {
  readonly reason: R;
  readonly message: string;
}

/** Returns the ids of the brokers whose disk takes no writes. */
export const brokersWithDiskProblem = (cluster: BrokerCluster | undefined): readonly number[] =>
  cluster?.status?.brokers?.flatMap(({ id, diskProblem }) => (diskProblem === true ? [id] : [])) ?? [];

const share = (some: readonly ObservedPartition[], all: readonly ObservedPartition[]): string =>
  `${some.length} of ${all.length} partitions`;

/** Returns the outage that never ends by itself. */
export function lossOf(name: string, observed: ObservedTopic | undefined): Outage | undefined {
  const { partitions = [], lost: numbers = [] } = observed ?? {};
  const lost = partitions.filter(({ partition }) => numbers.includes(partition));
  if (lost.length === 0) return undefined;
  const message =
    `${share(lost, partitions)} have lost all replicas with their acknowledged records, for example partition ${lost[0]?.partition}. ` +
    `They get no leader until you accept the loss. caudal topic elect-leader ${name} shows it, and with --accept-loss elects a leader.`;
  return { reason: 'DataLost', message };
}

/** As in Kafka, a partition never needs more in-sync replicas than it had before its reassignment. */
export const lacksReplicas = (
  { replicas, inSync }: ObservedPartition,
  minInSync: number,
  adding = 0,
): boolean => inSync.length < Math.min(minInSync, replicas.length - adding);

/** Returns an outage that ends when the brokers recover. `badDisks` has ids of brokers. */
export function outageOf(
  observed: ObservedTopic | undefined,
  badDisks: readonly number[],
): Outage<Exclude<OutageReason, 'DataLost'>> | undefined {
  const { partitions = [], minInSync = 1, adding, unreadable = [] } = observed ?? {};
  const check = 'Check the brokers with kubectl get brokerclusters.';
  const offline = partitions.filter(({ leader }) => leader < 0);
  if (offline.length > 0) {
    const message = `${share(offline, partitions)} have no leader, for example partition ${offline[0]?.partition}. ${check}`;
    return { reason: 'PartitionsOffline', message };
  }
  const failing = partitions.filter(
    ({ partition, leader }) => badDisks.includes(leader) || unreadable.includes(partition),
  );
  if (failing[0] !== undefined) {
    const { partition, leader } = failing[0];
    const message = `${share(failing, partitions)} refuse writes, for example partition ${partition}: the disk of its leader, broker ${leader}, is full or damaged. ${check}`;
    return { reason: 'StorageError', message };
  }
  const weak = partitions.filter((each) => lacksReplicas(each, minInSync, adding?.get(each.partition)));
  if (weak[0] === undefined) return undefined;
  const { partition, replicas, inSync } = weak[0];
  const missing = replicas.filter((id) => !inSync.includes(id)).join(' and ');
  const message =
    `${share(weak, partitions)} refuse writes with acks=all, because min.insync.replicas is ${minInSync}. ` +
    `For example, partition ${partition} waits for broker ${missing}. ${check}`;
  return { reason: 'NotEnoughReplicas', message };
}

/** Returns a warning if a topic has several replicas, but needs all of them for a write. */
export function spareReplicaWarning({
  replicas = 0,
  minInSyncReplicas = 0,
}: Pick<TopicStatus, 'replicas' | 'minInSyncReplicas'>): string | undefined {
  if (replicas < 2 || minInSyncReplicas < replicas) return undefined;
  return (
    `With ${replicas} replicas and min.insync.replicas=${minInSyncReplicas}, writes with acks=all fail while one of the brokers restarts or is down. ` +
    `Set replicas to ${minInSyncReplicas + 1}, or min.insync.replicas to ${replicas - 1} in spec.config.`
  );
}
