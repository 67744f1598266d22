// Requests for the voters of the metadata quorum (kafka-metadata-quorum) on the listeners of a broker. They are always forwarded to the
// controller's listener of the quorum leader, even if that is this node.

import { addRaftVoterApi, addRaftVoterResponse } from '../../../common/protocol/generated/add-raft-voter.ts';
import {
  describeQuorumApi,
  describeQuorumResponse,
} from '../../../common/protocol/generated/describe-quorum.ts';
import {
  removeRaftVoterApi,
  removeRaftVoterResponse,
} from '../../../common/protocol/generated/remove-raft-voter.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { type AnyRoute, route, type RoutePolicy } from '../route.ts';
import { forward, type Forwarding } from './forwarding.ts';
import { addVoterPolicy, describeQuorumPolicy, removeVoterPolicy } from './voter-routes.ts';

const apiKeys: ReadonlySet<number> = new Set([
  addRaftVoterApi.key,
  describeQuorumApi.key,
  removeRaftVoterApi.key,
]);

/** The routes of the controller's listener that accept forwarded requests. */
export const forwardedVoterRoutes = (quorum: readonly AnyRoute[]): readonly AnyRoute[] =>
  quorum.filter(({ api }) => apiKeys.has(api.key));

export function voterForwardingRoutes(forwarding: Forwarding): AnyRoute[] {
  const toLeader = <Request extends object, Response extends object>(
    api: Api<Request, Response>,
    responseOf: (error: { readonly errorCode: number }) => Response,
    policy: RoutePolicy<Request, Response>,
  ): AnyRoute => {
    const self: AnyRoute = route(api, {
      ...policy,
      handle: async (request, context) => {
        const isRepeatable = api.key === describeQuorumApi.key;
        return (await forward(self, { request, context, isRepeatable }, forwarding)) as Response;
      },
      failure: (_request, code) => responseOf({ errorCode: code }),
    });
    return self;
  };
  return [
    toLeader(addRaftVoterApi, addRaftVoterResponse, addVoterPolicy),
    toLeader(describeQuorumApi, describeQuorumResponse, describeQuorumPolicy),
    toLeader(removeRaftVoterApi, removeRaftVoterResponse, removeVoterPolicy),
  ];
}
