// UpdateFeatures on Caudal and Apache Kafka: which changes of a level are refused, and what the level of `group.version` does.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import {
  consumerGroupDescribeApi,
  consumerGroupDescribeRequest,
} from '../../../common/protocol/generated/consumer-group-describe.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import {
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
  type UpdateFeaturesRequestFeatureUpdate,
  type UpdateFeaturesResponse,
} from '../../../common/protocol/generated/update-features.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile();
const upgrade = 1;
const safeDowngrade = 2;
const unsafeDowngrade = 3;

function update(
  version: number,
  fields: Partial<UpdateFeaturesRequestFeatureUpdate>,
  validateOnly = false,
): Promise<UpdateFeaturesResponse> {
  const featureUpdates = [updateFeaturesRequestFeatureUpdate(fields)];
  const request = updateFeaturesRequest({ featureUpdates, validateOnly });
  return broker().client.connection.request(updateFeaturesApi, version, request);
}

/** Returns the finalized level; 0 if there is none. */
async function levelOf(feature: string): Promise<number> {
  const request = apiVersionsRequest({ clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  const { finalizedFeatures } = await broker().client.connection.request(apiVersionsApi, 4, request);
  return finalizedFeatures.find(({ name }) => name === feature)?.maxVersionLevel ?? 0;
}

const refusals: readonly (readonly [string, number, number])[] = [
  ['group.version', 0, upgrade],
  ['group.version', 2, upgrade],
  ['group.version', -1, safeDowngrade],
  ['group.version', 1, 9],
  ['metadata.version', 32, safeDowngrade],
  ['metadata.version', 32, unsafeDowngrade],
  ['metadata.version', 99, upgrade],
  ['no.such.feature', 1, upgrade],
];

for (const [feature, maxVersionLevel, upgradeType] of refusals) {
  test(`refuses ${feature} ${maxVersionLevel} with upgrade type ${upgradeType}`, async () => {
    const before = await levelOf(feature);
    for (const version of [1, 2]) {
      const answer = await update(version, { feature, maxVersionLevel, upgradeType });
      const { errorCode, errorMessage, results } = answer;
      assert.deepEqual([errorName(errorCode), results], ['INVALID_UPDATE_VERSION', []], `v${version}`);
      const reason = feature === 'metadata.version' && maxVersionLevel === 32 ? 'Unsupported' : 'Invalid';
      const start = 'The update failed for all features since the following feature had an error:';
      assert.ok(errorMessage?.startsWith(`${start} ${reason} `), errorMessage ?? '');
    }
    assert.equal(await levelOf(feature), before);
  });
}

test('without level 1 of group.version, the consumer protocol gets UNSUPPORTED_VERSION', async () => {
  const { connection } = broker().client;
  const heartbeat = async (): Promise<string> => {
    const request = consumerGroupHeartbeatRequest({
      groupId: 'g',
      memberId: 'm',
      memberEpoch: 0,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: ['t'],
      topicPartitions: [],
    });
    return errorName((await connection.request(consumerGroupHeartbeatApi, 1, request)).errorCode);
  };
  const feature = 'group.version';
  const off = { feature, maxVersionLevel: 0, upgradeType: safeDowngrade };
  assert.equal((await update(2, off, true)).errorCode, 0);
  assert.equal(await levelOf(feature), 1, 'a dry run changes nothing');
  assert.equal((await update(2, off)).errorCode, 0);
  await eventually(
    () => levelOf(feature),
    (level) => level === 0,
  );
  assert.equal(await heartbeat(), 'UNSUPPORTED_VERSION');
  const describe = consumerGroupDescribeRequest({ groupIds: ['g', 'h'] });
  const { groups } = await connection.request(consumerGroupDescribeApi, 1, describe);
  assert.deepEqual(
    groups.map(({ groupId, errorCode }) => [groupId, errorName(errorCode)]),
    [
      ['g', 'UNSUPPORTED_VERSION'],
      ['h', 'UNSUPPORTED_VERSION'],
    ],
  );
  const on = await update(1, { feature, maxVersionLevel: 1, upgradeType: upgrade });
  assert.deepEqual(
    [on.errorCode, on.results.map((result) => [result.feature, result.errorCode])],
    [0, [[feature, 0]]],
  );
  await eventually(heartbeat, (code) => code !== 'UNSUPPORTED_VERSION');
});
