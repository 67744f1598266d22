/** The requests of row 98. Each is about all of the given names: topics with one partition, groups, or the resources of ACLs. */
import { findErrors } from '../../broker/server/clients/response-errors.ts';
import type { Connection } from '../../client/connection.ts';
import { crc32c } from '../../common/base/hash/crc32c.ts';
import { errorCode, errorName } from '../../common/protocol/error-codes.ts';
import { consumerGroupDescribeApi } from '../../common/protocol/generated/consumer-group-describe.ts';
import { createAclsApi } from '../../common/protocol/generated/create-acls.ts';
import { createPartitionsApi } from '../../common/protocol/generated/create-partitions.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../common/protocol/generated/create-topics.ts';
import { deleteAclsApi } from '../../common/protocol/generated/delete-acls.ts';
import { deleteGroupsApi } from '../../common/protocol/generated/delete-groups.ts';
import { deleteRecordsApi } from '../../common/protocol/generated/delete-records.ts';
import { deleteTopicsApi } from '../../common/protocol/generated/delete-topics.ts';
import { describeAclsApi } from '../../common/protocol/generated/describe-acls.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../common/protocol/generated/describe-configs.ts';
import { describeGroupsApi } from '../../common/protocol/generated/describe-groups.ts';
import { describeLogDirsApi } from '../../common/protocol/generated/describe-log-dirs.ts';
import { describeProducersApi } from '../../common/protocol/generated/describe-producers.ts';
import {
  describeTopicPartitionsApi,
  describeTopicPartitionsRequest,
} from '../../common/protocol/generated/describe-topic-partitions.ts';
import { electLeadersApi } from '../../common/protocol/generated/elect-leaders.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../common/protocol/generated/fetch.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../common/protocol/generated/find-coordinator.ts';
import { incrementalAlterConfigsApi } from '../../common/protocol/generated/incremental-alter-configs.ts';
import { listGroupsApi, listGroupsRequest } from '../../common/protocol/generated/list-groups.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../common/protocol/generated/list-offsets.ts';
import { listPartitionReassignmentsApi } from '../../common/protocol/generated/list-partition-reassignments.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../common/protocol/generated/metadata.ts';
import {
  type OffsetCommitRequest,
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../common/protocol/generated/offset-commit.ts';
import { offsetDeleteApi } from '../../common/protocol/generated/offset-delete.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  offsetFetchRequestTopic,
} from '../../common/protocol/generated/offset-fetch.ts';
import { offsetForLeaderEpochApi } from '../../common/protocol/generated/offset-for-leader-epoch.ts';
import {
  type ProduceRequest,
  produceApi,
  produceRequest,
  produceRequestTopicData,
} from '../../common/protocol/generated/produce.ts';
import { crcStart, setBatchCrc } from '../../common/protocol/record-batch.ts';
import { encodeBatch } from '../../common/protocol/record.ts';
import type { Api } from '../../common/protocol/schema.ts';

export interface LargeRequest {
  /** Ends the key of its measure. */
  readonly key: string;
  readonly title: string;
  /** Throws if the response has an error, because a refusal costs less than the real work. */
  send(connection: Connection, names: readonly string[]): Promise<void>;
}

const topicResource = 2;
const timeoutMs = 60_000;
const groupId = 'reader-of-all';
/** Later versions have topic ids instead of names. */
const lastVersionWithNames: Readonly<Record<string, number>> = {
  Produce: 12,
  Fetch: 12,
  OffsetCommit: 9,
  OffsetFetch: 9,
  DeleteTopics: 5,
};
/** The groups are classic ones, and each partition has its preferred leader. */
const expectedError: Readonly<Record<string, number>> = {
  ConsumerGroupDescribe: errorCode.GROUP_ID_NOT_FOUND,
  ElectLeaders: errorCode.ELECTION_NOT_NEEDED,
};

function large<Request, Response extends object>(
  api: Api<Request, Response>,
  requestOf: (names: string[]) => NoInfer<Request>,
  { key = api.name, title = api.name } = {},
): LargeRequest {
  const onError = (code: number): void => {
    if (code !== expectedError[api.name]) throw new Error(`${title}: ${errorName(code)}`);
  };
  const versionMax = lastVersionWithNames[api.name] ?? api.stableVersion;
  return {
    key,
    title,
    async send(connection, names) {
      findErrors(api.key, await connection.request(api, requestOf([...names]), { versionMax }), { onError });
    },
  };
}

const commitOf = (group: string, names: readonly string[]): OffsetCommitRequest =>
  offsetCommitRequest({
    groupId: group,
    topics: names.map((name) =>
      offsetCommitRequestTopic({ name, partitions: [offsetCommitRequestPartition()] }),
    ),
  });

/** Creates a group with each name. It has one offset in `topic`. */
export async function createGroups(
  connection: Connection,
  names: readonly string[],
  topic: string,
): Promise<void> {
  const commit = large(offsetCommitApi, ([group]) => commitOf(group!, [topic]));
  for (let from = 0; from < names.length; from += 500)
    await Promise.all(names.slice(from, from + 500).map((name) => commit.send(connection, [name])));
}

function produceTo(names: readonly string[]): ProduceRequest {
  const records = encodeBatch([
    { offset: 0, timestamp: Date.now(), key: null, value: new Uint8Array(3), headers: [] },
  ]);
  setBatchCrc(records, 0, crc32c(records, crcStart, records.length));
  const topicData = names.map((name) =>
    produceRequestTopicData({ name, partitionData: [{ index: 0, records }] }),
  );
  return produceRequest({ acks: -1, timeoutMs, topicData });
}

const resourcesOf = <Fields>(
  names: readonly string[],
  fields: Fields,
): (Fields & { resourceType: number; resourceName: string })[] =>
  names.map((resourceName) => ({ resourceType: topicResource, resourceName, ...fields }));

const allowRead = { operation: 3, permissionType: 3 };
const aclFilter = {
  resourceTypeFilter: topicResource,
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  ...allowRead,
};
const firstIndexes = (name: string): { name: string; partitionIndexes: number[] } => ({
  name,
  partitionIndexes: [0],
});

/** Each request needs the ones before it. The groups must exist before the first. */
export const largeRequests: readonly LargeRequest[] = [
  large(
    createTopicsApi,
    (names) =>
      createTopicsRequest({
        topics: names.map((name) =>
          createTopicsRequestTopic({ name, numPartitions: 1, replicationFactor: 1 }),
        ),
      }),
    { key: 'Create' },
  ),
  large(produceApi, produceTo, { key: 'FirstProduce', title: 'first Produce' }),
  large(produceApi, produceTo, { title: 'second Produce' }),
  large(metadataApi, (names) =>
    metadataRequest({ topics: names.map((name) => metadataRequestTopic({ name })) }),
  ),
  large(metadataApi, () => metadataRequest({ topics: null }), {
    key: 'AllMetadata',
    title: 'Metadata for all topics',
  }),
  large(describeTopicPartitionsApi, (names) =>
    describeTopicPartitionsRequest({ topics: names.map((name) => ({ name })) }),
  ),
  large(fetchApi, (names) =>
    fetchRequest({
      topics: names.map((topic) =>
        fetchRequestTopic({ topic, partitions: [fetchRequestPartition({ partitionMaxBytes: 1_024 })] }),
      ),
    }),
  ),
  large(listOffsetsApi, (names) =>
    listOffsetsRequest({
      replicaId: -1,
      topics: names.map((name) => ({ name, partitions: [listOffsetsRequestPartition({ timestamp: -1 })] })),
    }),
  ),
  large(offsetForLeaderEpochApi, (names) => ({
    replicaId: -1,
    topics: names.map((topic) => ({
      topic,
      partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }],
    })),
  })),
  large(describeProducersApi, (names) => ({ topics: names.map(firstIndexes) })),
  large(describeLogDirsApi, (names) => ({ topics: names.map((topic) => ({ topic, partitions: [0] })) })),
  large(describeConfigsApi, (names) =>
    describeConfigsRequest({ resources: resourcesOf(names, { configurationKeys: null }) }),
  ),
  large(findCoordinatorApi, (coordinatorKeys) => findCoordinatorRequest({ coordinatorKeys })),
  large(offsetCommitApi, (names) => commitOf(groupId, names)),
  large(offsetFetchApi, (names) =>
    offsetFetchRequest({
      groups: [
        offsetFetchRequestGroup({
          groupId,
          topics: names.map((name) => offsetFetchRequestTopic(firstIndexes(name))),
        }),
      ],
    }),
  ),
  large(offsetDeleteApi, (names) => ({
    groupId,
    topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })),
  })),
  large(listGroupsApi, () => listGroupsRequest()),
  large(describeGroupsApi, (groups) => ({ groups, includeAuthorizedOperations: false })),
  large(consumerGroupDescribeApi, (groupIds) => ({ groupIds, includeAuthorizedOperations: false })),
  large(deleteGroupsApi, (groupsNames) => ({ groupsNames })),
  large(electLeadersApi, (names) => ({
    electionType: 0,
    timeoutMs,
    topicPartitions: names.map((topic) => ({ topic, partitions: [0] })),
  })),
  large(listPartitionReassignmentsApi, (names) => ({ timeoutMs, topics: names.map(firstIndexes) })),
  large(incrementalAlterConfigsApi, (names) => ({
    validateOnly: false,
    resources: resourcesOf(names, {
      configs: [{ name: 'retention.ms', configOperation: 0, value: '86400000' }],
    }),
  })),
  large(createAclsApi, (names) => ({
    creations: resourcesOf(names, {
      resourcePatternType: 3,
      principal: 'User:reader',
      host: '*',
      ...allowRead,
    }),
  })),
  large(describeAclsApi, () => ({ ...aclFilter, resourceNameFilter: null })),
  large(deleteAclsApi, () => ({ filters: [{ ...aclFilter, resourceNameFilter: null }] })),
  large(deleteRecordsApi, (names) => ({
    timeoutMs,
    topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 1 }] })),
  })),
  large(createPartitionsApi, (names) => ({
    timeoutMs,
    validateOnly: false,
    topics: names.map((name) => ({ name, count: 2, assignments: null })),
  })),
  large(deleteTopicsApi, (topicNames) => ({ timeoutMs, topicNames, topics: [] })),
];
