/** The requests in old versions that Caudal and Kafka 3.9.1 both get. Later questions use the topics of earlier ones. */
import { allApis } from '../../../common/protocol/generated/all.ts';
import { alterReplicaLogDirsApi } from '../../../common/protocol/generated/alter-replica-log-dirs.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { createAclsApi } from '../../../common/protocol/generated/create-acls.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { deleteAclsApi } from '../../../common/protocol/generated/delete-acls.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import { describeAclsApi } from '../../../common/protocol/generated/describe-acls.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../common/protocol/generated/describe-configs.ts';
import { describeLogDirsApi } from '../../../common/protocol/generated/describe-log-dirs.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../../common/protocol/generated/list-offsets.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../common/protocol/generated/offset-commit.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import {
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
} from '../../../common/protocol/generated/offset-for-leader-epoch.ts';
import {
  writeTxnMarkersApi,
  writeTxnMarkersRequestMarker,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { eventually } from '../brokers/peer-fixture.ts';
import { batchOf, record } from '../wire/batch.ts';
import type { WireClient } from '../wire/client.ts';

/** Sends a request, and notes its response, or a part of it. */
export type Ask = <Request, Response>(
  title: string,
  kind: readonly [api: Api<Request, Response>, version: number],
  request: NoInfer<Request>,
  part?: (response: Response) => unknown,
) => Promise<void>;

type Question = (ask: Ask, client: WireClient) => Promise<void>;

const log = 'log';
const segmentBytes = 1 << 20;

const versions: Question = async (ask) => {
  const apis = allApis.filter(
    ({ name, oldestVersion }) => oldestVersion !== undefined && name !== 'Produce' && name !== 'Fetch',
  );
  for (const { key, name } of apis)
    await ask(
      `first version of ${name}`,
      [apiVersionsApi, 0],
      apiVersionsRequest(),
      ({ apiKeys }) => apiKeys.find(({ apiKey }) => apiKey === key)?.minVersion,
    );
};

const topics: Question = async (ask, client) => {
  for (const version of [0, 1]) {
    const cases = [
      ['a new topic', { name: `new-${version}` }],
      ['an existing topic', { name: `new-${version}` }],
      ['an invalid name', { name: 'a b' }],
      ['no partitions', { name: 'none', numPartitions: 0 }],
      ['too many replicas', { name: 'wide', replicationFactor: 2 }],
      ['an unknown setting', { name: 'odd', configs: [{ name: 'no.such', value: '1' }] }],
    ] as const;
    for (const [title, fields] of cases) {
      const configs = 'configs' in fields ? [...fields.configs] : [];
      const topic = createTopicsRequestTopic({ numPartitions: 1, replicationFactor: 1, ...fields, configs });
      await ask(title, [createTopicsApi, version], createTopicsRequest({ topics: [topic] }), (response) =>
        response.topics.map(({ errorCode }) => ({ errorCode })),
      );
    }
  }
  const checked = [createTopicsRequestTopic({ name: 'checked', numPartitions: 1, replicationFactor: 1 })];
  await ask(
    'only a check',
    [createTopicsApi, 1],
    createTopicsRequest({ topics: checked, validateOnly: true }),
  );
  for (const name of ['new-0', 'checked'])
    await ask(name, [deleteTopicsApi, 0], deleteTopicsRequest({ topicNames: [name], timeoutMs: 60_000 }));
  await client.createTopic(log, { partitions: 2, configs: { 'segment.bytes': String(segmentBytes) } });
  for (const name of [log, 'a b'])
    await ask(
      name,
      [metadataApi, 0],
      metadataRequest({ topics: [metadataRequestTopic({ name })] }),
      (response) =>
        response.topics.map(({ errorCode, partitions }) => ({
          errorCode,
          partitions: partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex),
        })),
    );
};

const segments: Question = async (ask, client) => {
  const list = (
    title: string,
    timestamp: number,
    maxNumOffsets: number,
    partitionIndex = 0,
  ): Promise<void> => {
    const partitions = [listOffsetsRequestPartition({ partitionIndex, timestamp, maxNumOffsets })];
    const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: log, partitions }] });
    return ask(`${title}, at most ${maxNumOffsets}`, [listOffsetsApi, 0], request, (response) => {
      const { errorCode, oldStyleOffsets } = response.topics[0]!.partitions[0]!;
      return { errorCode, oldStyleOffsets };
    });
  };
  const listAll = async (situation: string): Promise<void> => {
    for (const count of [0, 1, 2, 100]) await list(`${situation}, latest`, -1, count);
    await list(`${situation}, earliest`, -2, 100);
    await list(`${situation}, tomorrow`, Date.now() + 86_400_000, 100);
    await list(`${situation}, 1970`, 1, 100);
  };
  await listAll('empty');
  // A segment has room for two of these records.
  for (let count = 0; count < 5; count++)
    await client.append(
      log,
      batchOf([record(new Uint8Array(0.4 * segmentBytes), { timestamp: Date.now() })]),
    );
  await listAll('three segments');
  await client.deleteRecords(log, 1);
  await listAll('one deleted record');
  await list('an unknown partition', -1, 1, 7);
  await list('the maximum timestamp', -3, 1);
  await list('latest', -1, -1);
};

const logs: Question = async (ask) => {
  for (const version of [0, 1])
    for (const [partition, leaderEpoch] of [
      [0, 0],
      [0, 5],
      [7, 0],
    ] as const) {
      const partitions = [{ partition, currentLeaderEpoch: -1, leaderEpoch }];
      const request = offsetForLeaderEpochRequest({ topics: [{ topic: log, partitions }] });
      await ask(`partition ${partition}, epoch ${leaderEpoch}`, [offsetForLeaderEpochApi, version], request);
    }
  await ask(
    'an empty partition',
    [describeLogDirsApi, 0],
    { topics: [{ topic: log, partitions: [1] }] },
    ({ results }) => results.flatMap((result) => result.topics.filter(({ name }) => name === log)),
  );
  const dirs = [{ path: '/no/such/folder', topics: [{ name: log, partitions: [1] }] }];
  await ask('an unknown folder', [alterReplicaLogDirsApi, 0], { dirs });
  const markers = [
    writeTxnMarkersRequestMarker({ producerId: 5, topics: [{ name: log, partitionIndexes: [1] }] }),
  ];
  await ask('an abort', [writeTxnMarkersApi, 0], { markers });
};

const configs: Question = async (ask) => {
  for (const [resourceName, key] of [
    [log, 'segment.bytes'],
    [log, 'cleanup.policy'],
    ['missing', 'cleanup.policy'],
  ] as const) {
    const resources = [{ resourceType: 2, resourceName, configurationKeys: [key] }];
    await ask(
      `${key} of ${resourceName}`,
      [describeConfigsApi, 0],
      describeConfigsRequest({ resources }),
      ({ results }) =>
        results.map(({ errorCode, configs: found }) => ({
          errorCode,
          configs: found.map(({ value, isDefault }) => ({ value, isDefault })),
        })),
    );
  }
};

const offsets: Question = async (ask, client) => {
  for (const version of [0, 1]) {
    const groupId = `group-${version}`;
    const fetch = offsetFetchRequest({ groupId, topics: [{ name: log, partitionIndexes: [0] }] });
    const commit = (title: string, partition: object, fields: object = {}): Promise<void> => {
      const partitions = [offsetCommitRequestPartition({ committedOffset: 3, ...partition })];
      const request = offsetCommitRequest({
        groupId,
        topics: [offsetCommitRequestTopic({ name: log, partitions })],
        ...fields,
      });
      return ask(title, [offsetCommitApi, version], request, (response) => response.topics[0]!.partitions);
    };
    const committed = (title: string): Promise<void> =>
      ask(title, [offsetFetchApi, version], fetch, (response) => response.topics[0]!.partitions);
    // Version 0 needs no coordinator.
    if (version === 1) {
      await eventually(
        () => client.connection.request(findCoordinatorApi, 0, findCoordinatorRequest({ key: groupId })),
        ({ errorCode }) => errorCode === 0,
      );
      await eventually(
        () => client.connection.request(offsetFetchApi, 2, fetch),
        ({ errorCode }) => errorCode === 0,
      );
      await ask('a group', [findCoordinatorApi, 0], findCoordinatorRequest({ key: groupId }));
      await commit('an unknown generation', {}, { generationIdOrMemberEpoch: 4, memberId: 'gone' });
    }
    await committed('before a commit');
    await commit('an offset', {});
    await committed('after a commit');
    await commit('an unknown partition', { partitionIndex: 7 });
    await commit('too much metadata', { committedMetadata: 'x'.repeat(5000) });
    await commit('with metadata and a time', {
      committedOffset: 4,
      committedMetadata: 'note',
      commitTimestamp: Date.now(),
    });
    await committed('after a commit with metadata');
  }
};

const acls: Question = async (ask, { connection }) => {
  const literal = 3;
  const prefixed = 4;
  const any = 1;
  const rule = {
    resourceType: 2,
    resourceName: log,
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  const filter = {
    resourceTypeFilter: any,
    resourceNameFilter: null,
    patternTypeFilter: literal,
    principalFilter: null,
    hostFilter: null,
    operation: any,
    permissionType: any,
  };
  const untilCount = (count: number): Promise<unknown> =>
    eventually(
      () => connection.request(describeAclsApi, 1, { ...filter, patternTypeFilter: any }),
      ({ resources }) => resources.length === count,
    );
  await ask('a rule', [createAclsApi, 0], { creations: [{ ...rule, resourcePatternType: literal }] });
  await connection.request(createAclsApi, 1, { creations: [{ ...rule, resourcePatternType: prefixed }] });
  await untilCount(2);
  await ask('all rules, of which one has a prefix', [describeAclsApi, 0], filter);
  await ask('all rules, of which one has a prefix', [deleteAclsApi, 0], { filters: [filter] });
  await untilCount(1);
  await ask('the rule that is left', [describeAclsApi, 1], { ...filter, patternTypeFilter: any });
};

export const questions: readonly Question[] = [versions, topics, segments, logs, configs, offsets, acls];
