// Deletions with `caudal.topic.undelete.ms`, UndeleteTopics and PurgeTopics.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { contentOf, now, throughSnapshot } from '../../../../test/sim/metadata/images.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../../common/protocol/generated/update-features.ts';
import { configResourceType, configValuesOf } from '../../metadata/configs.ts';
import { deletionOf } from '../../metadata/deleted-topics.ts';
import { registeredFeatures, supportedFeatures, undeleteVersion } from '../../metadata/features.ts';
import { replaceImage } from '../../metadata/image-replacement.ts';
import { imageRecords } from '../../metadata/image.ts';
import type { ApiError } from '../api-error.ts';

class UndeleteFixture extends ClusterFixture {
  readonly id: TopicId;

  constructor(keptMs = '1000') {
    super(0);
    this.register(1, { features: registeredFeatures });
    this.heartbeat(1);
    this.create('t', [1], { 'retention.ms': '5', 'caudal.owner': 'resource' });
    this.id = this.topicId();
    this.set('caudal.topic.undelete.ms', keptMs);
  }

  set(name: string, value: string): void {
    const resource = { type: configResourceType.broker, name: '' };
    const resources = [{ resource, changes: [{ name, operation: 'set' as const, value }] }];
    assert.equal(
      this.do('alterConfigs', { resources, replace: false, validateOnly: false })[0]!.errorCode,
      0,
    );
  }

  delete(name = 't'): ApiError {
    return this.do('deleteTopics', { topics: [{ name, topicId: zeroUuid }] })[0]!;
  }

  undelete(...topics: readonly (readonly [TopicId, string])[]): string[] {
    const request = { topics: topics.map(([topicId, name]) => ({ topicId, name })) };
    return this.do('undeleteTopics', request).map(({ errorCode }) => errorName(errorCode));
  }

  purge(): string {
    return errorName(this.do('purgeTopics', { topicIds: [this.id] })[0]!.errorCode);
  }

  configs(name: string): Record<string, string> {
    return Object.fromEntries(configValuesOf(this.image.configs, configResourceType.topic, name));
  }
}

test('without the setting, and for internal topics, a deletion writes only the record of Kafka', () => {
  const off = new UndeleteFixture('0');
  off.delete();
  const on = new UndeleteFixture();
  on.create('__consumer_offsets', [1]);
  on.delete('__consumer_offsets');
  for (const { image } of [off, on]) assert.equal(image.features.has(undeleteVersion), false);
  for (const { records } of [off, on])
    assert.deepEqual(
      records.map(({ type }) => type),
      ['RemoveTopicRecord'],
    );
});

test('a deleted topic keeps its id and configuration, and each rename begins a leader epoch', () => {
  const cluster = new UndeleteFixture();
  const { leaderEpoch } = cluster.partition();
  cluster.delete();
  const { topics, features } = cluster.image;
  assert.deepEqual(
    [topics.visibleByName.size, topics.visibleById.size, features.get(undeleteVersion)],
    [0, 0, 1],
  );
  assert.deepEqual(deletionOf(topics.deleted.get(cluster.id)!), {
    name: 't',
    deletedAtMs: now,
    expiresAtMs: now + 1000,
  });
  assert.deepEqual(cluster.configs('t'), {});
  assert.deepEqual(cluster.undelete([cluster.id, 't']), ['NONE']);
  assert.deepEqual([cluster.topicId(), cluster.partition().leaderEpoch], [cluster.id, leaderEpoch + 2]);
  assert.deepEqual(cluster.configs('t'), { 'retention.ms': '5', 'caudal.owner': 'resource' });
  assert.deepEqual([cluster.undelete([cluster.id, 't']), cluster.records], [['NONE'], []]);
  assert.deepEqual(cluster.undelete([cluster.id, 'u']), ['UNKNOWN_TOPIC_ID']);
});

test('a topic loses its owner when it returns under another name', () => {
  const cluster = new UndeleteFixture();
  cluster.delete();
  cluster.undelete([cluster.id, 'u']);
  assert.deepEqual(cluster.configs('u'), { 'retention.ms': '5' });
});

test('an undelete needs a valid name that no other topic has, also in the same request', () => {
  const cluster = new UndeleteFixture();
  const { id } = cluster;
  cluster.delete();
  cluster.create('t', [1]);
  cluster.create('a.b', [1]);
  assert.deepEqual(cluster.undelete([id, 't']), ['TOPIC_ALREADY_EXISTS']);
  for (const name of ['', '..', '../t', `t~${id}`, 'a_b', '__consumer_offsets', 'x'.repeat(250)])
    assert.deepEqual(cluster.undelete([id, name]), ['INVALID_TOPIC_EXCEPTION'], name);
  const second = cluster.topicId();
  cluster.delete();
  assert.deepEqual(cluster.undelete([id, 't'], [second, 't'], [id, 'u']), [
    'NONE',
    'TOPIC_ALREADY_EXISTS',
    'INVALID_REQUEST',
  ]);
});

test('only a purge removes a deleted topic, and it removes no other topic', () => {
  const cluster = new UndeleteFixture();
  assert.equal(cluster.purge(), 'UNKNOWN_TOPIC_ID');
  cluster.delete();
  const { name } = cluster.image.topics.deleted.get(cluster.id)!;
  cluster.set('caudal.topic.undelete.ms', '0');
  cluster.do('deleteTopics', { topics: [{ name: null, topicId: cluster.id }] });
  cluster.delete(name);
  assert.equal(cluster.purge(), 'NONE');
  const { deleted, formerOwners, partitionCount } = cluster.image.topics;
  assert.deepEqual([deleted.size, formerOwners.size, partitionCount, cluster.configs(name)], [0, 0, 0, {}]);
});

test('a node without the feature prevents the deletion, and cannot join after the first one', () => {
  const mixed = new UndeleteFixture();
  mixed.register(2, { features: supportedFeatures });
  const { errorCode, errorMessage } = mixed.delete();
  assert.deepEqual([errorName(errorCode), mixed.records], ['POLICY_VIOLATION', []]);
  assert.match(errorMessage!, /not deleted.*Broker 2 does not support/);
  const cluster = new UndeleteFixture();
  cluster.delete();
  assert.equal(
    errorName(cluster.register(2, { features: supportedFeatures }).errorCode),
    'UNSUPPORTED_VERSION',
  );
  const featureUpdates = [updateFeaturesRequestFeatureUpdate({ feature: undeleteVersion, upgradeType: 3 })];
  const downgrade = cluster.do('updateFeatures', {
    ...updateFeaturesRequest({ featureUpdates }),
    voterIds: [],
  });
  assert.match(downgrade.errorMessage!, /records of deleted topics/);
});

test('deleted topics count for max.broker.partitions, and the error says so', () => {
  const cluster = new UndeleteFixture();
  cluster.set('max.broker.partitions', '1');
  cluster.delete();
  const topic = {
    name: 'u',
    topicId: zeroUuid,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  };
  const [result] = cluster.do('createTopics', { topics: [topic], validateOnly: true });
  assert.match(result!.errorMessage!, /1 belong to deleted topics/);
  assert.deepEqual(cluster.undelete([cluster.id, 't']), ['NONE']);
});

test('a snapshot keeps deleted topics, and replaces an image in which names were swapped', () => {
  const cluster = new UndeleteFixture(String(2n ** 63n - 1n));
  for (const name of ['a.b', 'x'.repeat(249)]) cluster.create(name, [1]);
  const other = cluster.topicId('a.b');
  const before = cluster.image;
  for (const name of ['t', 'a.b', 'x'.repeat(249)]) cluster.delete(name);
  cluster.undelete([cluster.id, 'a.b'], [other, 't']);
  const { image } = cluster;
  assert.deepEqual(contentOf(throughSnapshot(image)), contentOf(image));
  const delta = replaceImage(before, [...imageRecords(image)], image.lastContainedOffset);
  assert.deepEqual(contentOf(delta.toImage()), contentOf(image));
  assert.deepEqual([delta.topics.renamed().length, delta.topics.deleted.size], [3, 0]);
  const [long] = image.topics.deleted.values();
  assert.ok(long!.name.length <= 249 && Number.isSafeInteger(deletionOf(long!).expiresAtMs));
});
