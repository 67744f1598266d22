/** A source cluster without DescribeConfigs, as Azure Event Hubs is reported to be. */
import assert from 'node:assert/strict';
import { apiKey } from '../../../../common/protocol/api-keys.ts';
import type { ApiVersionsResponse } from '../../../../common/protocol/generated/api-versions.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  alter,
  createMirror,
  release,
  setOnTopic,
  settingsOf,
  topicNames,
  untilMirrored,
  untilProblem,
} from './steps.ts';

mirrorStory(
  'topics with unknown settings get the local defaults, once their retention is excluded',
  async (clusters) => {
    const { source, target } = clusters;
    clusters.watchLink().changes.set('ApiVersions', (response: ApiVersionsResponse) => {
      response.apiKeys = response.apiKeys.filter((range) => range.apiKey !== apiKey.DescribeConfigs);
    });
    await source.create('orders', 1, { 'retention.ms': '-1' });
    await source.client.produce('orders', ['a']);
    await createMirror(clusters);
    await untilProblem(clusters, /^source-error .*DescribeConfigs.*topic\.properties\.exclude/);
    assert.deepEqual(topicNames(target), []);

    const configs = { 'topic.properties.exclude': 'cleanup.policy,retention.ms,retention.bytes' };
    await alter(clusters, { action: 'alter', configs });
    await untilMirrored(clusters, 'orders');
    await untilProblem(clusters, /^setting-not-copied orders.*defaults of this cluster/);
    assert.deepEqual(settingsOf(target, 'orders'), {});
    await setOnTopic(target, 'orders', { 'retention.ms': '-1' });
    await release(clusters, 'promote');
    assert.deepEqual(await target.client.read('orders'), ['a']);
  },
);
