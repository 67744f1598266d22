// ShareFetch (key 78), versions 1-2. Acknowledges records of a share group, and acquires further ones (KIP-932). Version 2 adds the mode
// `record_limit` (KIP-1206) and the renewal of locks (KIP-1222).
//
// - Epoch 0 opens a share session, and -1 closes it. Later requests name only the partitions that change.
// - The acknowledgements are committed first. A request that has any does not wait for records, so that they are confirmed at once.
// - Only the records in `acquiredRecords` belong to the member; a batch may have others too. The first batch is returned even if it is
//   larger than `maxBytes`, unless that is 0.
// - A broker whose session with the controller has expired acquires nothing, and answers NOT_LEADER_OR_FOLLOWER.
// - The client needs the right Read on the group, and on each topic at each request of a session.

import {
  shareFetchApi,
  type ShareFetchResponse,
  shareFetchResponse,
} from '../../../../../common/protocol/generated/share-fetch.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import type { WithShareRequests } from './share-requests.ts';
import { shareMemberGuard } from '../guards.ts';

function recordBytesOf({ responses }: ShareFetchResponse): number {
  let bytes = 0;
  for (const { partitions } of responses)
    for (const { records } of partitions) for (const part of [records].flat()) bytes += part.length;
  return bytes;
}

export const shareFetchRoute = (withRequests: WithShareRequests): AnyRoute =>
  route(shareFetchApi, {
    guard: shareMemberGuard,
    quota: {
      kind: 'fetch',
      limit(request, bytesMax) {
        request.maxBytes = Math.min(request.maxBytes, bytesMax);
      },
      bytesOf: recordBytesOf,
    },
    cost: { kind: 'fetch' },
    handle: (request, context) => withRequests((requests) => requests.shareFetch(request, context)),
    failure: (_, errorCode) => shareFetchResponse({ errorCode }),
  });
