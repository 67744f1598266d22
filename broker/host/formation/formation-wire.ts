// Translates between the status of a node and the API DescribeNode. Nodes that run Apache Kafka do not have this API, so they are asked
// with DescribeCluster. Such a node always belongs to a cluster.

import { zeroUuid } from '../../../common/base/uuid.ts';
import type { NodeStatus } from './formation-decision.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import type { PeerPool } from '../../../common/peer/peer-pool.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  describeClusterApi,
  describeClusterRequest,
} from '../../../common/protocol/generated/describe-cluster.ts';
import {
  describeNodeApi,
  describeNodeRequest,
  type DescribeNodeResponse,
  describeNodeResponse,
  describeNodeResponseNode,
} from '../../../common/protocol/generated/describe-node.ts';

/** Asks the node at an address. Undefined: it does not know its own data yet. Rejects with ConnectError and PeerError. */
export async function askStatus(
  pool: PeerPool,
  node: Endpoint,
  timeoutMs: number,
): Promise<NodeStatus | undefined> {
  let response: DescribeNodeResponse;
  try {
    response = await pool.call(node, describeNodeApi, { request: describeNodeRequest(), timeoutMs });
  } catch (error) {
    // Apache Kafka closes the connection after a request that it does not know.
    if (!(error instanceof PeerError) || error.code !== 'closed') throw error;
    return askKafka(pool, node, timeoutMs);
  }
  if (response.errorCode !== errorCode.NONE) return undefined;
  const { nodeId: id, directoryId, clusterId, hasMetAll, met } = response;
  const { isControllerOnly, wantsRestore, hasNoLeader, rack, machine, lineage } = response;
  return {
    id,
    directoryId,
    clusterId: clusterId ?? undefined,
    hasMetAll,
    ...(isControllerOnly && { isControllerOnly }),
    ...(wantsRestore && { wantsRestore }),
    ...(hasNoLeader && { hasNoLeader }),
    ...(lineage !== null && { lineage }),
    ...((rack ?? machine) !== null && { location: { rack, machine } }),
    met: met.map((node) => ({ id: node.nodeId, directoryId: node.directoryId })),
  };
}

const controllers = 2;

async function askKafka(pool: PeerPool, node: Endpoint, timeoutMs: number): Promise<NodeStatus | undefined> {
  const request = describeClusterRequest({ endpointType: controllers });
  const response = await pool.call(node, describeClusterApi, { request, timeoutMs });
  if (response.errorCode !== errorCode.NONE) return undefined;
  return { id: -1, directoryId: zeroUuid, clusterId: response.clusterId, hasMetAll: true, met: [] };
}

export function encodeStatus(status: NodeStatus | undefined): DescribeNodeResponse {
  if (status === undefined) return describeNodeResponse({ errorCode: errorCode.BROKER_NOT_AVAILABLE });
  const { id: nodeId, directoryId, clusterId = null, hasMetAll, met } = status;
  const nodes = met.map((node) =>
    describeNodeResponseNode({ nodeId: node.id, directoryId: node.directoryId }),
  );
  const { isControllerOnly = false, wantsRestore = false, hasNoLeader = false } = status;
  return describeNodeResponse({
    nodeId,
    directoryId,
    clusterId,
    hasMetAll,
    met: nodes,
    isControllerOnly,
    wantsRestore,
    hasNoLeader,
    lineage: status.lineage ?? null,
    ...status.location,
  });
}
