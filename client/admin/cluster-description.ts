/** Describes the cluster: its ID, its controller and its brokers. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeClusterApi,
  describeClusterRequest,
} from '../../common/protocol/generated/describe-cluster.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

/** First version of DescribeCluster that can list fenced brokers. */
const fencedBrokersVersion = 2;

export interface BrokerDescription {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** The broker is registered but not active. Always false from brokers without version 2 of DescribeCluster. */
  readonly isFenced: boolean;
}

export interface ClusterDescription {
  readonly clusterId: string;
  /** -1 if it is unknown. */
  readonly controllerId: number;
  readonly brokers: readonly BrokerDescription[];
}

/** Sends the request to any broker. Uses Metadata if the broker does not support DescribeCluster. */
export async function describeCluster(cluster: Cluster): Promise<ClusterDescription> {
  const connection = await cluster.any();
  if (!connection.serves(describeClusterApi)) {
    const { clusterId, controllerId, brokers } = await cluster.metadata([]);
    const described = brokers.map(({ nodeId, host, port, rack }) => ({
      id: nodeId,
      host,
      port,
      rack,
      isFenced: false,
    }));
    return { clusterId: clusterId ?? '', controllerId, brokers: byId(described) };
  }
  const includeFencedBrokers = connection.version(describeClusterApi) >= fencedBrokersVersion;
  const request = describeClusterRequest({ endpointType: 1, includeFencedBrokers });
  const response = await connection.request(describeClusterApi, request);
  if (response.errorCode !== errorCode.NONE) {
    throw new ApiError(response.errorCode, 'the cluster', response.errorMessage);
  }
  const brokers = response.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
    id: brokerId,
    host,
    port,
    rack,
    isFenced,
  }));
  return { clusterId: response.clusterId, controllerId: response.controllerId, brokers: byId(brokers) };
}

const byId = (brokers: BrokerDescription[]): BrokerDescription[] =>
  brokers.sort((left, right) => left.id - right.id);
