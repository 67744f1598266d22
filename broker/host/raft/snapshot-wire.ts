// Translates between the copy of a snapshot and Kafka's FetchSnapshot (KIP-630).

import { leaderEpoch, type LeaderEpoch, offset, type Uuid } from '../../../common/base/brand.ts';
import type { KnownLeader } from '../../core/raft/messages.ts';
import type { ReplicaKey } from '../../core/raft/voter-set.ts';
import { metadataTopicName } from '../../core/metadata/topic-name.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import * as wire from '../../../common/protocol/generated/fetch-snapshot.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import type { SnapshotId } from '../metadata-log/metadata-snapshot.ts';
import { knownLeader } from './quorum-wire.ts';

export interface SnapshotRequest {
  readonly replica: ReplicaKey;
  readonly epoch: LeaderEpoch;
  readonly snapshot: SnapshotId;
  /** First byte of the file that is wanted. */
  readonly position: number;
  readonly maxBytes: number;
}

export interface SnapshotPortion {
  readonly code: ErrorCode;
  readonly leader: KnownLeader;
  /** Size of the whole file. */
  readonly size: number;
  readonly bytes: Uint8Array;
}

export function encodeSnapshotRequest(
  { replica, epoch, snapshot, position, maxBytes }: SnapshotRequest,
  clusterId: string,
): wire.FetchSnapshotRequest {
  const partition = wire.fetchSnapshotRequestPartition({
    currentLeaderEpoch: epoch,
    snapshotId: wire.fetchSnapshotRequestSnapshotId({ ...snapshot }),
    position,
    replicaDirectoryId: replica.directoryId,
  });
  const topics = [wire.fetchSnapshotRequestTopic({ name: metadataTopicName, partitions: [partition] })];
  return wire.fetchSnapshotRequest({ clusterId, replicaId: replica.id, maxBytes, topics });
}

/** Returns undefined if the request is not for the metadata log. */
export function decodeSnapshotRequest(request: wire.FetchSnapshotRequest): SnapshotRequest | undefined {
  const [topic] = request.topics;
  const [partition] = topic?.partitions ?? [];
  if (topic?.name !== metadataTopicName || partition?.partition !== 0) return undefined;
  const { snapshotId, position, currentLeaderEpoch } = partition;
  if (Math.min(snapshotId.endOffset, snapshotId.epoch) < 0) return undefined;
  return {
    replica: { id: request.replicaId, directoryId: partition.replicaDirectoryId as Uuid },
    epoch: leaderEpoch(Math.max(0, currentLeaderEpoch)),
    snapshot: { endOffset: offset(snapshotId.endOffset), epoch: leaderEpoch(snapshotId.epoch) },
    position,
    maxBytes: request.maxBytes,
  };
}

export function encodeSnapshotPortion(
  { snapshot, position }: SnapshotRequest,
  { code, leader, size, bytes }: SnapshotPortion,
): wire.FetchSnapshotResponse {
  const partition = wire.fetchSnapshotResponsePartition({
    errorCode: code,
    snapshotId: wire.fetchSnapshotResponseSnapshotId({ ...snapshot }),
    size,
    position,
    unalignedRecords: bytes,
    currentLeader: wire.fetchSnapshotResponseCurrentLeader({
      leaderId: leader.leaderId ?? -1,
      leaderEpoch: leader.epoch,
    }),
  });
  const topics = [wire.fetchSnapshotResponseTopic({ name: metadataTopicName, partitions: [partition] })];
  return wire.fetchSnapshotResponse({ topics });
}

/** Returns undefined if the response has no result. */
export function decodeSnapshotPortion(response: wire.FetchSnapshotResponse): SnapshotPortion | undefined {
  const partition = response.topics[0]?.partitions[0];
  if (response.errorCode !== errorCode.NONE || partition === undefined) return undefined;
  return {
    code: partition.errorCode as ErrorCode,
    leader: knownLeader(partition.currentLeader),
    size: partition.size,
    bytes: wholeRecordBytes(partition.unalignedRecords),
  };
}
