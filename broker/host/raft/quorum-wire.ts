// Translates between the messages of the quorum and Kafka's requests. All of them concern the only partition of one topic.
//
// A request for another topic has no meaning here: `undefined` is returned for it.

import { leaderEpoch, type LeaderEpoch, type Offset, offset, type Uuid } from '../../../common/base/brand.ts';
import { metadataTopicId } from '../../../common/base/uuid.ts';
import type {
  BeginEpochRequest,
  EndEpochRequest,
  KnownLeader,
  RaftFetchRequest,
  RaftFetchResponse,
  RaftVoteRequest,
  RaftVoteResponse,
} from '../../core/raft/messages.ts';
import type { ReplicaKey, Voter } from '../../core/raft/voter-set.ts';
import { metadataTopicName } from '../../core/metadata/topic-name.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import * as begin from '../../../common/protocol/generated/begin-quorum-epoch.ts';
import * as end from '../../../common/protocol/generated/end-quorum-epoch.ts';
import * as fetch from '../../../common/protocol/generated/fetch.ts';
import * as vote from '../../../common/protocol/generated/vote.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import type { SnapshotId } from '../metadata-log/metadata-snapshot.ts';

const none = -1;
const idOrNone = (id: number | undefined): number => id ?? none;

/** The leader that a response names. */
export const knownLeader = (partition: {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}): KnownLeader => ({
  epoch: leaderEpoch(partition.leaderEpoch),
  leaderId: partition.leaderId === none ? undefined : partition.leaderId,
});

/** The only partition of `topics`, if it is the one of the metadata log. */
function only<Partition extends { readonly partitionIndex: number }>(
  topics: readonly { readonly topicName: string; readonly partitions: readonly Partition[] }[],
): Partition | undefined {
  const [topic] = topics;
  const [partition] = topic?.partitions ?? [];
  return topic?.topicName === metadataTopicName && partition?.partitionIndex === 0 ? partition : undefined;
}

export function encodeVote(request: RaftVoteRequest, clusterId: string): vote.VoteRequest {
  const { candidate, voter, epoch, lastEpoch, endOffset, isPreVote } = request;
  const partition = vote.voteRequestPartition({
    replicaEpoch: epoch,
    replicaId: candidate.id,
    replicaDirectoryId: candidate.directoryId,
    voterDirectoryId: voter.directoryId,
    lastOffsetEpoch: lastEpoch,
    lastOffset: endOffset,
    preVote: isPreVote,
  });
  const topics = [vote.voteRequestTopic({ topicName: metadataTopicName, partitions: [partition] })];
  return vote.voteRequest({ clusterId, voterId: voter.id, topics });
}

export function decodeVote({ voterId, topics }: vote.VoteRequest): RaftVoteRequest | undefined {
  const partition = only(topics);
  if (partition === undefined) return undefined;
  // The vote is stored, so its values must be valid.
  const { replicaId, replicaEpoch, lastOffsetEpoch, lastOffset } = partition;
  if (Math.min(replicaId, replicaEpoch, lastOffsetEpoch, lastOffset) < 0) return undefined;
  return {
    candidate: { id: partition.replicaId, directoryId: partition.replicaDirectoryId as Uuid },
    voter: { id: voterId, directoryId: partition.voterDirectoryId as Uuid },
    epoch: leaderEpoch(partition.replicaEpoch),
    lastEpoch: leaderEpoch(partition.lastOffsetEpoch),
    endOffset: offset(partition.lastOffset),
    isPreVote: partition.preVote,
  };
}

export function encodeVoteResponse(response: RaftVoteResponse, code: ErrorCode): vote.VoteResponse {
  const partition = vote.voteResponsePartition({
    errorCode: code,
    leaderId: idOrNone(response.leaderId),
    leaderEpoch: response.epoch,
    voteGranted: response.isGranted,
  });
  return vote.voteResponse({
    topics: [vote.voteResponseTopic({ topicName: metadataTopicName, partitions: [partition] })],
  });
}

export function decodeVoteResponse({ topics }: vote.VoteResponse): RaftVoteResponse | undefined {
  const partition = only(topics);
  return partition === undefined
    ? undefined
    : { ...knownLeader(partition), isGranted: partition.voteGranted };
}

const endpointsOf = ({ endpoints }: Voter): { name: string; host: string; port: number }[] =>
  endpoints.map((endpoint) => ({ ...endpoint }));

export function encodeBegin(
  { epoch, leaderId }: BeginEpochRequest,
  {
    leader,
    voter,
    clusterId,
  }: { readonly leader: Voter; readonly voter: ReplicaKey; readonly clusterId: string },
): begin.BeginQuorumEpochRequest {
  const partition = begin.beginQuorumEpochRequestPartition({
    voterDirectoryId: voter.directoryId,
    leaderId,
    leaderEpoch: epoch,
  });
  return begin.beginQuorumEpochRequest({
    clusterId,
    voterId: voter.id,
    topics: [begin.beginQuorumEpochRequestTopic({ topicName: metadataTopicName, partitions: [partition] })],
    leaderEndpoints: endpointsOf(leader).map((one) => begin.beginQuorumEpochRequestLeaderEndpoint(one)),
  });
}

export function decodeBegin({ topics }: begin.BeginQuorumEpochRequest): BeginEpochRequest | undefined {
  const partition = only(topics);
  return partition === undefined
    ? undefined
    : { epoch: leaderEpoch(partition.leaderEpoch), leaderId: partition.leaderId };
}

export function encodeBeginResponse(known: KnownLeader, code: ErrorCode): begin.BeginQuorumEpochResponse {
  const partition = begin.beginQuorumEpochResponsePartition({
    errorCode: code,
    leaderId: idOrNone(known.leaderId),
    leaderEpoch: known.epoch,
  });
  return begin.beginQuorumEpochResponse({
    topics: [begin.beginQuorumEpochResponseTopic({ topicName: metadataTopicName, partitions: [partition] })],
  });
}

export function encodeEnd(
  { epoch, leaderId, successors }: EndEpochRequest,
  { leader, clusterId }: { readonly leader: Voter; readonly clusterId: string },
): end.EndQuorumEpochRequest {
  const preferredCandidates = successors.map(({ id, directoryId }) =>
    end.endQuorumEpochRequestPreferredCandidate({ candidateId: id, candidateDirectoryId: directoryId }),
  );
  const partition = end.endQuorumEpochRequestPartition({ leaderId, leaderEpoch: epoch, preferredCandidates });
  return end.endQuorumEpochRequest({
    clusterId,
    topics: [end.endQuorumEpochRequestTopic({ topicName: metadataTopicName, partitions: [partition] })],
    leaderEndpoints: endpointsOf(leader).map((one) => end.endQuorumEpochRequestLeaderEndpoint(one)),
  });
}

export function decodeEnd({ topics }: end.EndQuorumEpochRequest): EndEpochRequest | undefined {
  const partition = only(topics);
  if (partition === undefined) return undefined;
  const successors = partition.preferredCandidates.map(({ candidateId, candidateDirectoryId }) => ({
    id: candidateId,
    directoryId: candidateDirectoryId as Uuid,
  }));
  return { epoch: leaderEpoch(partition.leaderEpoch), leaderId: partition.leaderId, successors };
}

export function encodeEndResponse(known: KnownLeader, code: ErrorCode): end.EndQuorumEpochResponse {
  const partition = end.endQuorumEpochResponsePartition({
    errorCode: code,
    leaderId: idOrNone(known.leaderId),
    leaderEpoch: known.epoch,
  });
  return end.endQuorumEpochResponse({
    topics: [end.endQuorumEpochResponseTopic({ topicName: metadataTopicName, partitions: [partition] })],
  });
}

export interface FetchTerms {
  /** Time that the leader may hold the response until there is something new. */
  readonly maxWaitMs: number;
  readonly maxBytes: number;
}

export function encodeFetch(
  { replica, epoch, offset: fetchOffset, lastEpoch, highWatermark }: RaftFetchRequest,
  { maxWaitMs, maxBytes, clusterId }: FetchTerms & { readonly clusterId: string },
): fetch.FetchRequest {
  const partition = fetch.fetchRequestPartition({
    currentLeaderEpoch: epoch,
    fetchOffset,
    lastFetchedEpoch: lastEpoch,
    replicaDirectoryId: replica.directoryId,
    highWatermark: highWatermark ?? none,
  });
  return fetch.fetchRequest({
    clusterId,
    maxWaitMs,
    maxBytes,
    topics: [fetch.fetchRequestTopic({ topicId: metadataTopicId, partitions: [partition] })],
    replicaState: fetch.fetchRequestReplicaState({ replicaId: replica.id }),
  });
}

export function decodeFetch({ topics, replicaState }: fetch.FetchRequest): RaftFetchRequest | undefined {
  const [topic] = topics;
  const [partition] = topic?.partitions ?? [];
  if (topic?.topicId !== metadataTopicId || partition?.partition !== 0) return undefined;
  const { highWatermark, currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = partition;
  if (Math.min(currentLeaderEpoch, fetchOffset, lastFetchedEpoch) < 0) return undefined;
  if (lastFetchedEpoch > currentLeaderEpoch) return undefined;
  return {
    replica: { id: replicaState.replicaId, directoryId: partition.replicaDirectoryId as Uuid },
    epoch: leaderEpoch(partition.currentLeaderEpoch),
    offset: offset(partition.fetchOffset),
    lastEpoch: leaderEpoch(partition.lastFetchedEpoch),
    // Version 17 has no high watermark. It is then read as the highest int64, so the leader does not report a new one at once.
    highWatermark: highWatermark === none ? undefined : offset(highWatermark),
  };
}

/** The response to a fetch, with its records and the addresses of the leader. */
export interface FetchedMetadata {
  readonly response: RaftFetchResponse;
  readonly records: Uint8Array;
  /** Address of the leader, if it is known. */
  readonly leader?: Endpoint;
  /** The newest snapshot of the leader, if the replica must continue from it. */
  readonly snapshot?: SnapshotId;
}

const refusalOf = (requested: LeaderEpoch, known: LeaderEpoch): ErrorCode => {
  if (requested < known) return errorCode.FENCED_LEADER_EPOCH;
  return requested > known ? errorCode.UNKNOWN_LEADER_EPOCH : errorCode.NOT_LEADER_OR_FOLLOWER;
};

export function encodeFetched(
  request: RaftFetchRequest,
  { response, records, leader, snapshot }: FetchedMetadata,
  logStartOffset: Offset,
): fetch.FetchResponse {
  const { kind, epoch, leaderId } = response;
  const partition = fetch.fetchResponsePartition({
    errorCode: kind === 'refused' ? refusalOf(request.epoch, epoch) : errorCode.NONE,
    highWatermark: kind === 'records' ? (response.highWatermark ?? none) : none,
    logStartOffset,
    records: records.length === 0 ? null : records,
    currentLeader: fetch.fetchResponseCurrentLeader({ leaderId: idOrNone(leaderId), leaderEpoch: epoch }),
  });
  if (kind === 'diverging')
    partition.divergingEpoch = fetch.fetchResponseDivergingEpoch({
      epoch: response.lastEpoch,
      endOffset: response.endOffset,
    });
  if (snapshot !== undefined) partition.snapshotId = fetch.fetchResponseSnapshotId({ ...snapshot });
  return fetch.fetchResponse({
    nodeEndpoints:
      leader === undefined || leaderId === undefined
        ? []
        : [fetch.fetchResponseNodeEndpoint({ nodeId: leaderId, host: leader.host, port: leader.port })],
    responses: [fetch.fetchResponseResponse({ topicId: metadataTopicId, partitions: [partition] })],
  });
}

export function decodeFetched(answer: fetch.FetchResponse): FetchedMetadata | undefined {
  const partition = answer.responses[0]?.partitions[0];
  if (partition === undefined) return undefined;
  const [node] = answer.nodeEndpoints;
  return {
    ...contentOf(partition),
    ...(node === undefined ? {} : { leader: { host: node.host, port: node.port } }),
  };
}

function contentOf(partition: fetch.FetchResponsePartition): FetchedMetadata {
  const known = knownLeader(partition.currentLeader);
  const records = wholeRecordBytes(partition.records);
  const { divergingEpoch, snapshotId, highWatermark } = partition;
  if (partition.errorCode !== errorCode.NONE) return { response: { kind: 'refused', ...known }, records };
  if (divergingEpoch.epoch !== none) {
    const shared = {
      lastEpoch: leaderEpoch(divergingEpoch.epoch),
      endOffset: offset(divergingEpoch.endOffset),
    };
    return { response: { kind: 'diverging', ...shared, ...known }, records };
  }
  if (snapshotId.epoch !== none) {
    const snapshot = { endOffset: offset(snapshotId.endOffset), epoch: leaderEpoch(snapshotId.epoch) };
    return { response: { kind: 'snapshot', ...known }, records, snapshot };
  }
  const committed = highWatermark === none ? undefined : offset(highWatermark);
  return { response: { kind: 'records', highWatermark: committed, ...known }, records };
}
