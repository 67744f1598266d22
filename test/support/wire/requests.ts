/**
 * Builds the usual requests, each for one topic. A test whose subject is the request itself uses the generated builders.
 * `topicId` is for the versions without topic names.
 */
import type { Uuid } from '../../../common/base/brand.ts';
import type { Long } from '../../../common/base/long.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import {
  type CreateTopicsRequest,
  createTopicsRequest,
} from '../../../common/protocol/generated/create-topics.ts';
import {
  type FetchRequest,
  fetchRequest,
  type FetchRequestPartition,
  fetchRequestPartition,
} from '../../../common/protocol/generated/fetch.ts';
import {
  type ListOffsetsRequest,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../../common/protocol/generated/list-offsets.ts';
import {
  type OffsetCommitRequest,
  offsetCommitRequest,
  offsetCommitRequestPartition,
} from '../../../common/protocol/generated/offset-commit.ts';
import {
  type OffsetFetchRequest,
  offsetFetchRequest,
  offsetFetchRequestGroup,
} from '../../../common/protocol/generated/offset-fetch.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionData,
} from '../../../common/protocol/generated/produce.ts';

/** Values by partition, as an array or an object. Undefined omits a partition. */
type ByPartition<Value> = Readonly<Record<number, Value | undefined>>;

const entriesOf = <Value>(values: ByPartition<Value>): (readonly [partition: number, value: Value])[] =>
  Object.entries(values).flatMap(([partition, value]) =>
    value === undefined ? [] : [[Number(partition), value] as const],
  );

export interface ProduceSpec extends Partial<Omit<ProduceRequest, 'topicData'>> {
  readonly topicId?: Uuid | undefined;
  readonly partition?: number;
}

/** `records` are the bytes for one partition, or a list of partitions with their bytes. */
export function produceOf(
  name: string,
  records: Uint8Array | null | ProduceRequestPartitionData[],
  { topicId = zeroUuid, partition = 0, ...fields }: ProduceSpec = {},
): ProduceRequest {
  const partitionData = Array.isArray(records) ? records : [{ index: partition, records }];
  const topicData = [{ name, topicId, partitionData }];
  return { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData, ...fields };
}

export interface FetchSpec extends Partial<Omit<FetchRequest, 'topics'>> {
  readonly topicId?: Uuid;
  readonly partition?: number;
  readonly offset?: number;
  /** For several partitions, in place of `partition` and `offset`. */
  readonly offsets?: ByPartition<number>;
  readonly partitionMaxBytes?: number;
  /** Other fields of each partition. */
  readonly position?: Partial<FetchRequestPartition>;
}

/** By default, the request reads partition 0 from offset 0, and does not wait. */
export function fetchOf(topic: string, spec: FetchSpec = {}): FetchRequest {
  const {
    topicId = zeroUuid,
    partition: only = 0,
    offset = 0,
    offsets = { [only]: offset },
    partitionMaxBytes = 1 << 20,
    position,
    ...fields
  } = spec;
  const partitions = entriesOf(offsets).map(([partition, fetchOffset]) =>
    fetchRequestPartition({ partition, fetchOffset, partitionMaxBytes, ...position }),
  );
  return fetchRequest({ minBytes: 1, topics: [{ topic, topicId, partitions }], ...fields });
}

/** Two timestamps are special: -1 asks for the high watermark, and -2 for the log start offset. */
export function listOffsetsOf(
  name: string,
  timestamp: number,
  indexes: readonly number[] = [0],
): ListOffsetsRequest {
  const partitions = indexes.map((partitionIndex) =>
    listOffsetsRequestPartition({ partitionIndex, timestamp }),
  );
  return listOffsetsRequest({ replicaId: -1, topics: [{ name, partitions }] });
}

export interface TopicSpec extends Partial<Omit<CreateTopicsRequest, 'topics'>> {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  /** The brokers of each partition, the leader first. It replaces the two counts. */
  readonly replicas?: readonly (readonly number[])[];
  readonly configs?: Readonly<Record<string, string | number>>;
}

/** By default, each topic has one partition with one replica. */
export function createTopicsOf(names: readonly string[], spec: TopicSpec = {}): CreateTopicsRequest {
  const { partitions = 1, replicationFactor = 1, replicas, configs = {}, ...fields } = spec;
  const topic = {
    numPartitions: replicas === undefined ? partitions : -1,
    replicationFactor: replicas === undefined ? replicationFactor : -1,
    assignments: (replicas ?? []).map((ids, partitionIndex) => ({ partitionIndex, brokerIds: [...ids] })),
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  };
  return createTopicsRequest({ topics: names.map((name) => ({ name, ...topic })), ...fields });
}

/** Without a member, the commit comes from outside the group. */
export interface CommitSpec {
  readonly groupId: string;
  readonly topic: string;
  readonly topicId?: Uuid;
  readonly offsets: ByPartition<Long>;
  readonly metadata?: ByPartition<string>;
  readonly generation?: number;
  readonly memberId?: string;
  readonly instance?: string;
}

export function offsetCommitOf(spec: CommitSpec): OffsetCommitRequest {
  const partitions = entriesOf(spec.offsets).map(([partitionIndex, committedOffset]) =>
    offsetCommitRequestPartition({
      partitionIndex,
      committedOffset,
      committedMetadata: spec.metadata?.[partitionIndex] ?? '',
    }),
  );
  return offsetCommitRequest({
    groupId: spec.groupId,
    generationIdOrMemberEpoch: spec.generation ?? -1,
    memberId: spec.memberId ?? '',
    groupInstanceId: spec.instance ?? null,
    topics: [{ name: spec.topic, topicId: spec.topicId ?? zeroUuid, partitions }],
  });
}

/** For version 8 and later. */
export function offsetFetchOf(
  groupId: string,
  name: string,
  partitions: readonly number[],
): OffsetFetchRequest {
  const topics = [{ name, topicId: zeroUuid, partitionIndexes: [...partitions] }];
  return offsetFetchRequest({ groups: [offsetFetchRequestGroup({ groupId, topics })] });
}
