// The requests between the nodes of the quorum and their responses. They correspond to Kafka's Vote, BeginQuorumEpoch,
// EndQuorumEpoch and Fetch (KIP-595, KIP-853, KIP-996).

import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { ReplicaKey, Voter } from './voter-set.ts';

/** What a node knows of the leader. Every response contains it, so that an outdated node catches up. */
export interface KnownLeader {
  readonly epoch: LeaderEpoch;
  readonly leaderId: number | undefined;
}

export interface RaftVoteRequest {
  readonly candidate: ReplicaKey;
  /** The voter that is asked. */
  readonly voter: ReplicaKey;
  /** The epoch of the election. In a pre-vote, the present epoch of the candidate. */
  readonly epoch: LeaderEpoch;
  /** Epoch and end offset of the candidate's log. */
  readonly lastEpoch: LeaderEpoch;
  readonly endOffset: Offset;
  /** A pre-vote asks if the candidate would win. It changes no epoch, so a node that was away does not disturb the leader. */
  readonly isPreVote: boolean;
}

export interface RaftVoteResponse extends KnownLeader {
  readonly isGranted: boolean;
}

/** The leader of a new epoch introduces itself to a voter that does not fetch yet. */
export interface BeginEpochRequest {
  readonly epoch: LeaderEpoch;
  readonly leaderId: number;
}

/** The leader resigns. The successors are in the order in which they should stand for election. */
export interface EndEpochRequest {
  readonly epoch: LeaderEpoch;
  readonly leaderId: number;
  readonly successors: readonly ReplicaKey[];
}

export interface RaftFetchRequest {
  readonly replica: ReplicaKey;
  readonly epoch: LeaderEpoch;
  /** All records below this offset are on the disk of the replica. */
  readonly offset: Offset;
  /** Epoch of the record before `offset`. */
  readonly lastEpoch: LeaderEpoch;
  /** The high watermark that the replica knows. */
  readonly highWatermark: Offset | undefined;
}

export type RaftFetchResponse = KnownLeader &
  (
    | { readonly kind: 'records'; readonly highWatermark: Offset | undefined }
    /** The log of the replica differs from this epoch and end offset on. */
    | { readonly kind: 'diverging'; readonly lastEpoch: LeaderEpoch; readonly endOffset: Offset }
    /** The leader no longer has the records. The replica continues from a snapshot. */
    | { readonly kind: 'snapshot' }
    /** The node does not lead in the epoch of the request. */
    | { readonly kind: 'refused' }
  );

/** A request that a node wants to send. */
export type RaftRequest =
  | { readonly kind: 'vote'; readonly to: Voter; readonly request: RaftVoteRequest }
  | { readonly kind: 'begin-epoch'; readonly to: Voter; readonly request: BeginEpochRequest }
  | { readonly kind: 'end-epoch'; readonly to: Voter; readonly request: EndEpochRequest }
  /** Without `leaderId`, it goes to any node that may know the leader. */
  | { readonly kind: 'fetch'; readonly leaderId: number | undefined; readonly request: RaftFetchRequest };
