// DescribeCompaction (key 1030), version 0. A replica asks the others how far they have compacted, before it removes tombstones and markers.

import { describeCompaction } from '../../../host/replication/compaction-progress.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import {
  describeCompactionApi,
  describeCompactionResponse,
} from '../../../../common/protocol/generated/describe-compaction.ts';
import { type AnyRoute, route } from '../../route.ts';

export const describeCompactionRoute = (replicas: ReplicaManager): AnyRoute =>
  route(describeCompactionApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => describeCompaction(replicas, request),
    failure: (_, errorCode) => describeCompactionResponse({ errorCode }),
  });
