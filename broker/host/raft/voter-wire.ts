// Translates between changes of the voters and Kafka's AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter (KIP-853).

import type { LeaderEpoch, Uuid } from '../../../common/base/brand.ts';
import { kRaftVersion } from '../../core/metadata/features.ts';
import type { ReplicaKey, Voter } from '../../core/raft/voter-set.ts';
import * as add from '../../../common/protocol/generated/add-raft-voter.ts';
import type * as remove from '../../../common/protocol/generated/remove-raft-voter.ts';
import * as update from '../../../common/protocol/generated/update-raft-voter.ts';
import type { QuorumPeers } from './quorum-peers.ts';

/** This node wants to become a voter. The log shows the result. Rejects with ConnectError and PeerError. */
export async function askToJoin(peers: QuorumPeers, leaderId: number, voter: Voter): Promise<void> {
  const request = add.addRaftVoterRequest({
    clusterId: peers.clusterId,
    timeoutMs: 2_000,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: voter.endpoints.map((endpoint) => add.addRaftVoterRequestListener({ ...endpoint })),
    // Kafka's nodes do the same when they join by themselves. Requests of operators wait for the commit.
    ackWhenCommitted: false,
  });
  await peers.callLeader(leaderId, add.addRaftVoterApi, request);
}

/** This voter has other addresses than its record. Rejects with ConnectError and PeerError. */
export async function askToUpdate(
  peers: QuorumPeers,
  { leaderId, epoch }: { readonly leaderId: number; readonly epoch: LeaderEpoch },
  voter: Voter,
): Promise<void> {
  const request = update.updateRaftVoterRequest({
    clusterId: peers.clusterId,
    currentLeaderEpoch: epoch,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: voter.endpoints.map((endpoint) => update.updateRaftVoterRequestListener({ ...endpoint })),
    kRaftVersionFeature: update.updateRaftVoterRequestKRaftVersionFeature({
      minSupportedVersion: 0,
      maxSupportedVersion: kRaftVersion,
    }),
  });
  await peers.callLeader(leaderId, update.updateRaftVoterApi, request);
}

export const replicaIn = ({
  voterId,
  voterDirectoryId,
}: Pick<remove.RemoveRaftVoterRequest, 'voterId' | 'voterDirectoryId'>): ReplicaKey => ({
  id: voterId,
  directoryId: voterDirectoryId as Uuid,
});

export const voterIn = (request: add.AddRaftVoterRequest | update.UpdateRaftVoterRequest): Voter => ({
  ...replicaIn(request),
  endpoints: request.listeners.map(({ name, host, port }) => ({ name, host, port })),
});
