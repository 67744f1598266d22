// DescribeCluster (key 60, KIP-700), versions 0-2. Returns the cluster id, the controller, and the brokers that clients can reach
// by the listener of the request. This is the endpoint of a broker, so a request for controller endpoints gets
// MISMATCHED_ENDPOINT_TYPE.
//
// Changes by version: v1 endpoint types · v2 fenced brokers, if requested

import type { Endpoint } from '../../../../common/port/network.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeClusterApi,
  describeClusterResponse,
  describeClusterResponseBroker,
  type DescribeClusterResponse,
} from '../../../../common/protocol/generated/describe-cluster.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { clusterOperations, operationsNotRequested } from '../authorized-operations.ts';
import { brokersOn, controllerAmong } from '../topics/cluster-brokers.ts';
import { route, type AnyRoute } from '../../route.ts';

export const endpointType = { broker: 1, controller: 2 } as const;

export function describeClusterRoute(
  dependencies: Pick<AdminDependencies, 'metadata' | 'clusterId' | 'brokerId'>,
): AnyRoute {
  const { metadata, clusterId, brokerId } = dependencies;
  return route(describeClusterApi, {
    // The handler checks the rights while it lists the authorized operations.
    guard: 'open',
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, context) {
      if (request.endpointType === endpointType.controller) {
        return refused(
          errorCode.MISMATCHED_ENDPOINT_TYPE,
          'This is the endpoint of a broker, not of a controller.',
        );
      }
      if (request.endpointType !== endpointType.broker) {
        return refused(
          errorCode.UNSUPPORTED_ENDPOINT_TYPE,
          `Unsupported endpoint type ${request.endpointType}`,
        );
      }
      const reachable = brokersOn(metadata.image(), context.connection.listenerName);
      const brokers = reachable
        .filter(({ broker }) => request.includeFencedBrokers || !broker.fenced)
        .map(({ broker, host, port }) =>
          describeClusterResponseBroker({
            brokerId: broker.id,
            host,
            port,
            rack: broker.rack,
            isFenced: broker.fenced,
          }),
        );
      return describeClusterResponse({
        clusterId,
        controllerId: controllerAmong(reachable, brokerId),
        brokers,
        clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
          ? clusterOperations(context.access)
          : operationsNotRequested,
      });
    },
    failure: (_request, code) => describeClusterResponse({ errorCode: code }),
  });
}

export interface ControllerNodes {
  /** -1 if it is unknown. */
  readonly leaderId: number;
  readonly nodes: readonly (Endpoint & { readonly id: number })[];
}

/** DescribeCluster on the listener of the controllers. Returns them instead of the brokers. */
export const describeControllersRoute = (
  clusterId: string,
  controllers: (listenerName: string) => ControllerNodes,
): AnyRoute =>
  route(describeClusterApi, {
    guard: (guards) => guards.onCluster('Alter'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, { connection }) {
      if (request.endpointType !== endpointType.controller)
        return refused(
          errorCode.MISMATCHED_ENDPOINT_TYPE,
          'This is the endpoint of a controller, not of a broker.',
        );
      const { leaderId, nodes } = controllers(connection.listenerName);
      return describeClusterResponse({
        endpointType: endpointType.controller,
        clusterId,
        controllerId: leaderId,
        brokers: nodes.map(({ id, host, port }) =>
          describeClusterResponseBroker({ brokerId: id, host, port }),
        ),
      });
    },
    failure: (_request, code) => describeClusterResponse({ errorCode: code }),
  });

const refused = (code: ErrorCode, errorMessage: string): DescribeClusterResponse =>
  describeClusterResponse({ errorCode: code, errorMessage });
