// ReadReplica (key 1140), version 0. A replica asks the others for the batches that its disk has damaged. Each response has about a megabyte.

import {
  readReplicaApi,
  type ReadReplicaRequest,
  type ReadReplicaResponse,
  readReplicaResponse,
} from '../../../../common/protocol/generated/read-replica.ts';
import { type AnyRoute, route } from '../../route.ts';

export const readReplicaRoute = (
  read: (request: ReadReplicaRequest) => Promise<ReadReplicaResponse>,
): AnyRoute =>
  route(readReplicaApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => read(request),
    failure: (_, errorCode) => readReplicaResponse({ errorCode }),
  });
