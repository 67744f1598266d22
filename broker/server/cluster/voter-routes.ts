// Changes and describes the voters of the metadata quorum (KIP-595, KIP-853). Only the leader does this. These routes belong to the
// controller's listener.

import { metadataTopicName } from '../../core/metadata/topic-name.ts';
import type { QuorumNode } from '../../host/raft/quorum-node.ts';
import { describeQuorum } from '../../host/raft/quorum-status.ts';
import type { VoterRequests, VoterResult } from '../../host/raft/voter-requests.ts';
import { replicaIn, voterIn } from '../../host/raft/voter-wire.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  addRaftVoterApi,
  addRaftVoterResponse,
  type AddRaftVoterRequest,
  type AddRaftVoterResponse,
} from '../../../common/protocol/generated/add-raft-voter.ts';
import {
  describeQuorumApi,
  describeQuorumResponse,
  type DescribeQuorumRequest,
  type DescribeQuorumResponse,
} from '../../../common/protocol/generated/describe-quorum.ts';
import {
  removeRaftVoterApi,
  removeRaftVoterResponse,
  type RemoveRaftVoterRequest,
  type RemoveRaftVoterResponse,
} from '../../../common/protocol/generated/remove-raft-voter.ts';
import {
  updateRaftVoterApi,
  updateRaftVoterResponse,
  updateRaftVoterResponseCurrentLeader,
  type UpdateRaftVoterResponse,
} from '../../../common/protocol/generated/update-raft-voter.ts';
import { type AnyRoute, route, type RoutePolicy } from '../route.ts';

export interface VoterRouteOptions {
  readonly node: QuorumNode;
  readonly requests: VoterRequests;
  readonly clock: Clock;
}

// Brokers forward these three APIs, with the same policies (voter-forwarding.ts).

export const addVoterPolicy: RoutePolicy<AddRaftVoterRequest, AddRaftVoterResponse> = {
  guard: (guards) => guards.clusterChange(({ voterId }) => `voter ${voterId}`),
  quota: { kind: 'request' },
  cost: { kind: 'urgent' },
};

export const removeVoterPolicy: RoutePolicy<RemoveRaftVoterRequest, RemoveRaftVoterResponse> = {
  guard: (guards) => guards.clusterChange(({ voterId }) => `voter ${voterId}`),
  quota: { kind: 'request' },
  cost: { kind: 'urgent' },
};

export const describeQuorumPolicy: RoutePolicy<DescribeQuorumRequest, DescribeQuorumResponse> = {
  guard: (guards) => guards.onCluster('Describe'),
  quota: { kind: 'request' },
  cost: { kind: 'urgent' },
};

export function voterRoutes(options: VoterRouteOptions): AnyRoute[] {
  const { requests, node } = options;
  const { clusterId } = node.peers;
  const isOther = (request: { readonly clusterId: string | null }): boolean =>
    request.clusterId !== null && request.clusterId !== clusterId;
  const otherCluster: VoterResult = {
    code: errorCode.INCONSISTENT_CLUSTER_ID,
    message: `The id of this cluster is ${clusterId}.`,
  };
  const bodyOf = ({ code, message }: VoterResult): { errorCode: number; errorMessage: string | null } => ({
    errorCode: code,
    errorMessage: message,
  });
  return [
    route(addRaftVoterApi, {
      ...addVoterPolicy,
      handle: async (request) => {
        if (isOther(request)) return addRaftVoterResponse(bodyOf(otherCluster));
        const voter = voterIn(request);
        const isByItself = !request.ackWhenCommitted;
        const result = isByItself ? requests.join(voter) : requests.add(voter, request.timeoutMs);
        return addRaftVoterResponse(bodyOf(await result));
      },
      failure: (_, code) => addRaftVoterResponse({ errorCode: code }),
    }),
    route(removeRaftVoterApi, {
      ...removeVoterPolicy,
      handle: async (request) =>
        removeRaftVoterResponse(
          bodyOf(isOther(request) ? otherCluster : await requests.remove(replicaIn(request))),
        ),
      failure: (_, code) => removeRaftVoterResponse({ errorCode: code }),
    }),
    updateVoterRoute(options, isOther),
    describeQuorumRoute(options),
  ];
}

function updateVoterRoute(
  { node, requests }: VoterRouteOptions,
  isOther: (request: { readonly clusterId: string | null }) => boolean,
): AnyRoute {
  const answer = (code: ErrorCode): UpdateRaftVoterResponse => {
    const { leaderId, epoch } = node.raft;
    const address = leaderId === undefined ? undefined : node.peers.leaderAt(leaderId);
    return updateRaftVoterResponse({
      errorCode: code,
      currentLeader: updateRaftVoterResponseCurrentLeader({
        leaderId: leaderId ?? -1,
        leaderEpoch: epoch,
        ...address,
      }),
    });
  };
  return route(updateRaftVoterApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: async (request) => {
      if (isOther(request)) return answer(errorCode.INCONSISTENT_CLUSTER_ID);
      if (request.currentLeaderEpoch < node.raft.epoch) return answer(errorCode.FENCED_LEADER_EPOCH);
      if (request.currentLeaderEpoch > node.raft.epoch) return answer(errorCode.UNKNOWN_LEADER_EPOCH);
      return answer((await requests.update(voterIn(request))).code);
    },
    failure: (_, code) => updateRaftVoterResponse({ errorCode: code }),
  });
}

function describeQuorumRoute({ node, clock }: VoterRouteOptions): AnyRoute {
  return route(describeQuorumApi, {
    ...describeQuorumPolicy,
    handle: ({ topics }, { apiVersion: version }) => {
      if (topics.some(({ topicName }) => topicName !== metadataTopicName))
        return describeQuorumResponse({ errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION });
      return (
        describeQuorum(node, clock, version) ??
        describeQuorumResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER })
      );
    },
    failure: (_, code) => describeQuorumResponse({ errorCode: code }),
  });
}
