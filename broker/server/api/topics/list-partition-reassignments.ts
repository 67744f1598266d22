// ListPartitionReassignments (key 46, KIP-455), version 0. Lists the partitions that are moved to other brokers at present.

import { currentReassignments } from '../../../core/metadata/reassignments.ts';
import {
  listPartitionReassignmentsApi,
  listPartitionReassignmentsResponse,
} from '../../../../common/protocol/generated/list-partition-reassignments.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function listPartitionReassignmentsRoute({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute {
  return route(listPartitionReassignmentsApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: ({ topics }) =>
      listPartitionReassignmentsResponse({
        errorMessage: null,
        topics: currentReassignments(metadata.image().topics, topics),
      }),
    failure: (_request, code) => listPartitionReassignmentsResponse({ errorCode: code, errorMessage: null }),
  });
}
