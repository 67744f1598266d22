// ShareAcknowledge (key 79), versions 1-2. Acknowledges records of a share group within a share session (KIP-932). Version 2 can renew
// locks (KIP-1222).
//
// - The acknowledgements of a partition are applied together or not at all. The response comes when their state is committed.
// - Epoch -1 closes the session, and releases the records that the member still holds.
// - The client needs the right Read on the group and on each topic.

import {
  shareAcknowledgeApi,
  shareAcknowledgeResponse,
} from '../../../../../common/protocol/generated/share-acknowledge.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import type { WithShareRequests } from './share-requests.ts';
import { shareMemberGuard } from '../guards.ts';

export const shareAcknowledgeRoute = (withRequests: WithShareRequests): AnyRoute =>
  route(shareAcknowledgeApi, {
    guard: shareMemberGuard,
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    handle: (request, context) => withRequests((requests) => requests.acknowledge(request, context)),
    failure: (_, errorCode) => shareAcknowledgeResponse({ errorCode }),
  });
