// AlterPartitionReassignments (key 45, KIP-455), versions 0-1. Moves partitions to other brokers, or cancels such a move. The response is
// sent when the move has begun. ListPartitionReassignments shows its progress.
//
// Changes by version: v1 the request can forbid a change of the replication factor (KIP-860)

import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsResponse,
} from '../../../../common/protocol/generated/alter-partition-reassignments.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function alterPartitionReassignmentsRoute({
  controller,
}: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(alterPartitionReassignmentsApi, {
    guard: (guards) => guards.alterPartitionReassignments,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(controller.propose('alterReassignments', request), (code, errorMessage) =>
        alterPartitionReassignmentsResponse({ errorCode: code, errorMessage }),
      ),
    failure: (_request, code) => alterPartitionReassignmentsResponse({ errorCode: code, errorMessage: null }),
  });
}
