/** Requests that write into the partitions of a transaction, for real and for simulated brokers. Each one has a single partition. */
import type { Uuid } from '../../../common/base/brand.ts';
import type { Long } from '../../../common/base/long.ts';
import type { ProduceRequest } from '../../../common/protocol/generated/produce.ts';
import {
  type TxnOffsetCommitRequest,
  txnOffsetCommitRequest,
  txnOffsetCommitRequestPartition,
  txnOffsetCommitRequestTopic,
} from '../../../common/protocol/generated/txn-offset-commit.ts';
import {
  type WriteTxnMarkersRequest,
  writeTxnMarkersRequest,
  writeTxnMarkersRequestMarker,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { produceOf } from './requests.ts';
import { batchOf, record } from './batch.ts';

export interface WireIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Destination {
  readonly topic: string;
  /** For versions without topic names. */
  readonly topicId?: Uuid;
  readonly partition?: number;
}

export interface TransactionalRecord extends Destination {
  readonly key?: string;
  readonly value: string;
  readonly baseSequence?: number;
  readonly timestamp?: number;
}

export function recordRequest(
  transactionalId: string,
  { producerId, producerEpoch }: WireIdentity,
  written: TransactionalRecord,
): ProduceRequest {
  const { topic, topicId, partition = 0, key, value, baseSequence = 0, timestamp = -1 } = written;
  const header = { producerId, producerEpoch, baseSequence, attributes: attribute.transactional };
  const one = record(value, { timestamp, key: key === undefined ? null : Buffer.from(key) });
  return produceOf(topic, batchOf([one], header), { topicId, partition, transactionalId, timeoutMs: 5_000 });
}

export type CommittingMember = Partial<
  Pick<TxnOffsetCommitRequest, 'memberId' | 'generationIdOrMemberEpoch' | 'groupInstanceId'>
>;

export interface TransactionalOffset extends Destination {
  readonly groupId: string;
  readonly offset: Long;
  readonly member?: CommittingMember;
}

export function offsetRequest(
  transactionalId: string,
  { producerId, producerEpoch }: WireIdentity,
  committed: TransactionalOffset,
): TxnOffsetCommitRequest {
  const {
    groupId,
    topic: name,
    topicId,
    partition: partitionIndex = 0,
    offset: committedOffset,
    member,
  } = committed;
  const partitions = [txnOffsetCommitRequestPartition({ partitionIndex, committedOffset })];
  const topics = [txnOffsetCommitRequestTopic({ name, ...(topicId && { topicId }), partitions })];
  return txnOffsetCommitRequest({ transactionalId, groupId, producerId, producerEpoch, topics, ...member });
}

export interface Marker extends WireIdentity {
  readonly commit: boolean;
  readonly coordinatorEpoch?: number;
  readonly transactionVersion?: number;
}

export function markerRequest(
  { topic, partition = 0 }: Destination,
  { commit, transactionVersion = 2, ...fields }: Marker,
): WriteTxnMarkersRequest {
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const marker = { ...fields, transactionResult: commit, transactionVersion, topics };
  return writeTxnMarkersRequest({ markers: [writeTxnMarkersRequestMarker(marker)] });
}
