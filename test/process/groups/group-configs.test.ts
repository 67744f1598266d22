// Configurations of a single consumer group (KIP-848), set with the requests that tools use. Members get a changed heartbeat
// interval with their next heartbeat.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  type DescribeConfigsResponseConfig,
} from '../../../common/protocol/generated/describe-configs.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { startPeer } from '../../support/peer.ts';
import { ConsumerSide } from '../../support/groups/consumer-side.ts';

const groupType = 32;

async function described(side: ConsumerSide): Promise<Map<string, DescribeConfigsResponseConfig>> {
  const request = describeConfigsRequest({
    resources: [{ resourceType: groupType, resourceName: 'g', configurationKeys: null }],
  });
  const { results } = await side.client.connection.request(describeConfigsApi, 4, request);
  assert.equal(errorName(results[0]!.errorCode), 'NONE');
  return new Map(results[0]!.configs.map((one) => [one.name, one]));
}

/** Returns the name of the error. Null deletes the value. */
async function alter(
  side: ConsumerSide,
  name: string,
  value: string | null,
  resourceName = 'g',
): Promise<string> {
  const configs = [{ name, configOperation: value === null ? 1 : 0, value }];
  const request = incrementalAlterConfigsRequest({
    resources: [{ resourceType: groupType, resourceName, configs }],
  });
  const { responses } = await side.client.connection.request(incrementalAlterConfigsApi, 1, request);
  return errorName(responses[0]!.errorCode);
}

async function heartbeatInterval(side: ConsumerSide): Promise<number> {
  const request = consumerGroupHeartbeatRequest({
    groupId: 'g',
    memberId: 'm',
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['t'],
    topicPartitions: [],
  });
  const answer = await side.client.connection.request(consumerGroupHeartbeatApi, 1, request);
  assert.equal(errorName(answer.errorCode), 'NONE');
  // The intervals in the first second of a group are shorter.
  await sleep(1_100);
  const next = { ...request, memberEpoch: answer.memberEpoch };
  return (await side.client.connection.request(consumerGroupHeartbeatApi, 1, next)).heartbeatIntervalMs;
}

test('group configurations override the broker settings, within the limits of the broker', async () => {
  const peer = await startPeer();
  try {
    const side = await ConsumerSide.connect(peer.bootstrap, { t: 1 });
    const name = 'consumer.heartbeat.interval.ms';
    assert.deepEqual(
      [(await described(side)).get(name)?.value, await heartbeatInterval(side)],
      ['5000', 5_000],
    );
    const before = await described(side);
    assert.equal(before.get('consumer.session.timeout.ms')?.value, '45000');
    assert.equal(await alter(side, name, '7000'), 'NONE');
    const altered = (await described(side)).get(name)!;
    assert.deepEqual([altered.value, altered.configSource], ['7000', 8]);
    assert.equal(await heartbeatInterval(side), 7_000);
    assert.equal(await alter(side, name, '4000'), 'INVALID_CONFIG', 'below the minimum of the broker');
    assert.equal(await alter(side, name, '99000'), 'INVALID_CONFIG', 'above the maximum of the broker');
    assert.equal(await alter(side, name, 'x'), 'INVALID_CONFIG');
    assert.equal(await alter(side, 'consumer.other', '1'), 'INVALID_CONFIG');
    assert.equal(await alter(side, name, '7000', ''), 'INVALID_REQUEST');
    assert.equal(await alter(side, name, null), 'NONE');
    assert.equal(await heartbeatInterval(side), 5_000);
    await side.close();
  } finally {
    await peer.remove();
  }
});
