// The plan of a reset when a partition has no leader.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { allApis } from '../../common/protocol/generated/all.ts';
import { apiVersionsApi } from '../../common/protocol/generated/api-versions.ts';
import { describeLogDirsApi } from '../../common/protocol/generated/describe-log-dirs.ts';
import {
  listOffsetsApi,
  listOffsetsResponse,
  listOffsetsResponsePartition,
  listOffsetsResponseTopic,
} from '../../common/protocol/generated/list-offsets.ts';
import {
  metadataApi,
  metadataResponse,
  metadataResponseBroker,
  metadataResponsePartition,
  metadataResponseTopic,
} from '../../common/protocol/generated/metadata.ts';
import { Cluster } from '../../client/cluster.ts';
import {
  answer,
  type ReceivedRequest,
  type Reply,
  scriptedPorts,
  versionsAnswer,
} from '../../test/support/scripted-broker.ts';
import { explain } from '../terminal/failure.ts';
import { ResetPlanner } from './reset-plan.ts';
import { TopicLogs } from './topic-logs.ts';

/** Topic `t` has partition 0 with the offsets 0 to 9, and partition 1 without a leader. */
function script({ api }: ReceivedRequest): Reply {
  switch (api.key) {
    case apiVersionsApi.key:
      return versionsAnswer(allApis.filter(({ key }) => key !== describeLogDirsApi.key));
    case metadataApi.key: {
      const partitions = [1, -1].map((leaderId, partitionIndex) =>
        metadataResponsePartition({ partitionIndex, leaderId }),
      );
      return answer(
        metadataResponse({
          brokers: [metadataResponseBroker({ nodeId: 1, host: 'scripted', port: 1 })],
          topics: [metadataResponseTopic({ name: 't', partitions })],
        }),
      );
    }
    case listOffsetsApi.key: {
      const partitions = [listOffsetsResponsePartition({ partitionIndex: 0, offset: 9 })];
      return answer(listOffsetsResponse({ topics: [listOffsetsResponseTopic({ name: 't', partitions })] }));
    }
    default:
      return { kind: 'close' };
  }
}

test('a partition without a leader cannot be reset, whether it is named or not', async () => {
  const cluster = new Cluster(scriptedPorts(script), {
    bootstrap: [{ host: 'scripted', port: 1 }],
    clientId: 'test',
    connectTimeoutMs: 120_000,
    requestTimeoutMs: 120_000,
    retryTimeoutMs: 1_000,
  });
  const planner = new ResetPlanner(cluster, [], new TopicLogs(cluster));
  const fails = async (plan: Promise<unknown>, message: RegExp): Promise<void> =>
    assert.match(
      String(
        explain(
          await plan.then(
            () => undefined,
            (error: unknown) => error,
          ),
        ),
      ),
      message,
    );
  const noLeader = /^t-1: .*the partition has no leader/;
  const to = (...partitions: number[]): Promise<unknown> =>
    planner.to({ kind: 'end' }, [
      { topic: 't', partitions: partitions.length === 0 ? undefined : partitions },
    ]);
  await fails(to(), noLeader);
  await fails(to(1), noLeader);
  await fails(planner.fromFile([{ topic: 't', partition: 1, offset: 5 }]), noLeader);
  await fails(to(2), /^t has no partition 2; it has 0 to 1$/);
  assert.deepEqual(await to(0), {
    shown: [await cluster.route('t')],
    offsets: [{ topic: 't', partition: 0, current: undefined, offset: 9 }],
    notes: [],
  });
  cluster.close();
});
