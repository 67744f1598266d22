// WriteTxnMarkers (key 27), versions 0-2. The coordinator of a transaction ends it in the partitions that this broker leads. Each
// partition has its own error code, and the response waits until all in-sync replicas have the markers. The coordinator repeats the
// request after a retriable error.
//
// Changes by version: v2 transaction version. From transaction version 2 on, a marker has a higher producer epoch than the records.

import type { TransactionMarkers } from '../../../host/coordinator/transaction-markers.ts';
import {
  writeTxnMarkersApi,
  writeTxnMarkersResponse,
} from '../../../../common/protocol/generated/write-txn-markers.ts';
import { type AnyRoute, route } from '../../route.ts';

export function writeTxnMarkersRoute(markers: TransactionMarkers): AnyRoute {
  return route(writeTxnMarkersApi, {
    guard: (guards) => guards.writeTxnMarkers,
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => markers.write(request),
    failure: (request, code) =>
      writeTxnMarkersResponse({
        markers: request.markers.map(({ producerId, topics }) => ({
          producerId,
          topics: topics.map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: code })),
          })),
        })),
      }),
  });
}
