// Addresses of the brokers on one listener, and the error code and offline replicas of a partition. A fenced broker counts as
// offline.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { BrokerImage } from '../../../core/metadata/brokers.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { noLeader, type PartitionImage } from '../../../core/metadata/partition-image.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';

export interface ReachableBroker {
  readonly broker: BrokerImage;
  readonly host: string;
  readonly port: number;
}

/** Returns brokers sorted by id. A broker without this listener is left out, since the client cannot reach it. */
export function brokersOn(image: MetadataImage, listenerName: string): ReachableBroker[] {
  const reachable: ReachableBroker[] = [];
  for (const broker of image.brokers.values()) {
    const endpoint = broker.endpoints.find((one) => one.name === listenerName);
    if (endpoint !== undefined) reachable.push({ broker, host: endpoint.host, port: endpoint.port });
  }
  return reachable;
}

/** The broker to which clients send requests of administrators. Each one forwards them, but clients find no fenced one. */
export function controllerAmong(brokers: readonly ReachableBroker[], here: BrokerId): BrokerId {
  const active = brokers.filter(({ broker }) => !broker.fenced).map(({ broker }) => broker.id);
  return active.includes(here) ? here : (active[0] ?? here);
}

const isAlive = (image: MetadataImage, id: BrokerId): boolean => image.brokers.get(id)?.fenced === false;

/** Error code of the partition in Metadata and DescribeTopicPartitions. */
export function leaderErrorCode(image: MetadataImage, partition: PartitionImage): ErrorCode {
  const led = partition.leader !== noLeader && isAlive(image, partition.leader);
  return led ? errorCode.NONE : errorCode.LEADER_NOT_AVAILABLE;
}

export const offlineReplicas = (image: MetadataImage, partition: PartitionImage): number[] =>
  partition.replicas.filter((id) => !isAlive(image, id));
