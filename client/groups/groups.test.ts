// Group requests to scripted brokers: retries while the coordinator changes or loads, older API versions, and errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { errorCode } from '../../common/protocol/error-codes.ts';
import { allApis } from '../../common/protocol/generated/all.ts';
import { apiVersionsApi } from '../../common/protocol/generated/api-versions.ts';
import { consumerGroupDescribeApi } from '../../common/protocol/generated/consumer-group-describe.ts';
import {
  describeGroupsApi,
  describeGroupsResponse,
  describeGroupsResponseGroup,
} from '../../common/protocol/generated/describe-groups.ts';
import {
  findCoordinatorApi,
  findCoordinatorResponse,
  findCoordinatorResponseCoordinator,
} from '../../common/protocol/generated/find-coordinator.ts';
import {
  metadataApi,
  metadataResponse,
  metadataResponseBroker,
} from '../../common/protocol/generated/metadata.ts';
import {
  offsetCommitApi,
  type OffsetCommitRequest,
  offsetCommitResponse,
  offsetCommitResponsePartition,
  offsetCommitResponseTopic,
} from '../../common/protocol/generated/offset-commit.ts';
import {
  offsetFetchApi,
  offsetFetchResponse,
  offsetFetchResponseTopic2,
  offsetFetchResponseTopic2Partition,
} from '../../common/protocol/generated/offset-fetch.ts';
import type { AnyApi } from '../../common/protocol/schema.ts';
import { Cluster } from '../cluster.ts';
import type { ApiError } from '../errors.ts';
import { classicAssignment, describeGroup } from './group-description.ts';
import { commitOffsets, committedOffsets } from './group-offsets.ts';
import { patienceMs } from '../../test/support/patience.ts';
import {
  answer,
  type ReceivedRequest,
  type Reply,
  scriptedPorts,
  versionsAnswer,
} from '../../test/support/scripted-broker.ts';

/** Newest versions that an old broker supports, by name of the API. */
const oldVersions: Readonly<Record<string, number>> = {
  FindCoordinator: 3,
  DescribeGroups: 5,
  OffsetFetch: 7,
  OffsetCommit: 7,
};

const oldApis: readonly AnyApi[] = allApis
  .filter(({ key }) => key !== consumerGroupDescribeApi.key)
  .map((api) => ({ ...api, stableVersion: oldVersions[api.name] ?? api.stableVersion }));

interface Fixture {
  /** Port of the coordinator. */
  coordinator: number;
  readonly script: (asked: ReceivedRequest) => object;
}

function clusterOf(fixture: Fixture, apis: readonly AnyApi[] = allApis): Cluster {
  const reply = (asked: ReceivedRequest): Reply => {
    switch (asked.api.key) {
      case apiVersionsApi.key:
        return versionsAnswer(apis);
      case metadataApi.key: {
        const brokers = [1, 2].map((id) => metadataResponseBroker({ nodeId: id, host: 'h', port: id }));
        return answer(metadataResponse({ brokers, controllerId: 1 }));
      }
      case findCoordinatorApi.key: {
        const found = { nodeId: fixture.coordinator, host: 'h', port: fixture.coordinator };
        const coordinators = [findCoordinatorResponseCoordinator({ key: 'g', ...found })];
        return answer(
          asked.version < 4 ? findCoordinatorResponse(found) : findCoordinatorResponse({ coordinators }),
        );
      }
      default:
        return answer(fixture.script(asked));
    }
  };
  return new Cluster(scriptedPorts(reply), {
    bootstrap: [{ host: 'h', port: 1 }],
    clientId: 'test',
    connectTimeoutMs: patienceMs,
    requestTimeoutMs: patienceMs,
    retryTimeoutMs: patienceMs,
  });
}

function committed(request: OffsetCommitRequest, codeOf: (partition: number) => number): object {
  const topics = request.topics.map(({ name, partitions }) =>
    offsetCommitResponseTopic({
      name,
      partitions: partitions.map(({ partitionIndex }) =>
        offsetCommitResponsePartition({ partitionIndex, errorCode: codeOf(partitionIndex) }),
      ),
    }),
  );
  return offsetCommitResponse({ topics });
}

const offsets = [0, 1].map((partition) => ({ topic: 't', partition, offset: 5 }));

test('a commit is retried while the coordinator loads, and is sent to the new coordinator after a change', async () => {
  const asked: string[] = [];
  const fixture: Fixture = {
    coordinator: 1,
    script: ({ port, api, request }) => {
      assert.equal(api.key, offsetCommitApi.key);
      asked.push(`${port}`);
      const code = [errorCode.COORDINATOR_LOAD_IN_PROGRESS, errorCode.NOT_COORDINATOR][asked.length - 1];
      if (code === errorCode.NOT_COORDINATOR) fixture.coordinator = 2;
      return committed(request as OffsetCommitRequest, () => code ?? errorCode.NONE);
    },
  };
  const cluster = clusterOf(fixture);
  assert.deepEqual(await commitOffsets(cluster, 'g', offsets), []);
  assert.deepEqual(asked, ['1', '1', '2']);
  cluster.close();
});

test('a commit returns the errors of single partitions, and rejects with an error of the whole group', async () => {
  let codeOf = (partition: number): number =>
    partition === 1 ? errorCode.OFFSET_METADATA_TOO_LARGE : errorCode.NONE;
  const cluster = clusterOf({
    coordinator: 1,
    script: ({ request }) => committed(request as OffsetCommitRequest, codeOf),
  });
  const errors = await commitOffsets(cluster, 'g', offsets);
  assert.deepEqual(
    errors.map(({ resource, code }) => [resource, code]),
    [['t-1', errorCode.OFFSET_METADATA_TOO_LARGE]],
  );
  codeOf = () => errorCode.UNKNOWN_MEMBER_ID;
  await assert.rejects(commitOffsets(cluster, 'g', offsets), ({ code, resource }: ApiError) => {
    assert.deepEqual([code, resource], [errorCode.UNKNOWN_MEMBER_ID, 'group g']);
    return true;
  });
  cluster.close();
});

test('requests to an old broker have the versions that it supports', async () => {
  const fixture: Fixture = {
    coordinator: 2,
    script: ({ api, port, version }) => {
      assert.equal(port, 2);
      assert.equal(version, oldVersions[api.name]);
      if (api.key === describeGroupsApi.key) {
        const group = describeGroupsResponseGroup({ groupId: 'g', groupState: 'Empty' });
        return describeGroupsResponse({ groups: [group] });
      }
      assert.equal(api.key, offsetFetchApi.key);
      const partitions = [3, -1].map((committedOffset, partitionIndex) =>
        offsetFetchResponseTopic2Partition({ partitionIndex, committedOffset, metadata: 'm' }),
      );
      return offsetFetchResponse({ topics: [offsetFetchResponseTopic2({ name: 't', partitions })] });
    },
  };
  const cluster = clusterOf(fixture, oldApis);
  const { state, type, members } = await describeGroup(cluster, 'g');
  assert.deepEqual([state, type, members], ['Empty', 'classic', []]);
  assert.deepEqual(await committedOffsets(cluster, 'g'), [
    { topic: 't', partition: 0, offset: 3, metadata: 'm' },
  ]);
  cluster.close();
});

test('a group in state Dead is reported as GROUP_ID_NOT_FOUND', async () => {
  const group = describeGroupsResponseGroup({ groupId: 'g', groupState: 'Dead' });
  const cluster = clusterOf(
    { coordinator: 1, script: () => describeGroupsResponse({ groups: [group] }) },
    oldApis,
  );
  await assert.rejects(describeGroup(cluster, 'g'), ({ code }: ApiError) => {
    assert.equal(code, errorCode.GROUP_ID_NOT_FOUND);
    return true;
  });
  cluster.close();
});

test('assignments of all versions are decoded; invalid bytes give undefined', () => {
  const topic = [0, 0, 0, 1, 0, 1, 0x74, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1];
  const assigned = [{ topic: 't', partitions: [0, 1] }];
  for (const version of [0, 1, 3, 9]) {
    const bytes = Uint8Array.from([0, version, ...topic, 0xff, 0xff, 0xff, 0xff, 7]);
    assert.deepEqual(classicAssignment(bytes), assigned, `version ${version}`);
  }
  assert.deepEqual(classicAssignment(new Uint8Array(0)), []);
  assert.equal(classicAssignment(Uint8Array.of(0, 1, 2)), undefined);
});
