// AlterMirror with create, alter, start and delete, and the changes that others may not make to a mirrored topic.

import assert from 'node:assert/strict';
import test from 'node:test';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { TopicId } from '../../../../../common/base/brand.ts';
import { errorName } from '../../../../../common/protocol/error-codes.ts';
import { foldPartitionsRequest } from '../../../../../common/protocol/generated/fold-partitions.ts';
import {
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../../../common/protocol/generated/update-features.ts';
import {
  login,
  MirrorFixture,
  settings,
  source,
} from '../../../../../test/sim/mirror/control/mirror-fixture.ts';
import { configResourceType } from '../../../../core/metadata/configs.ts';
import { mirrorVersion, supportedFeatures } from '../../../../core/metadata/features.ts';
import { imageRecords } from '../../../../core/metadata/image.ts';
import {
  isMirrorActive,
  mirrorSettingsResourceType,
  wasReleased,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import type { ApiError } from '../../../../core/controller/api-error.ts';
import { upgradeType } from '../../../../core/controller/feature-update.ts';

const textOf = ({ errorCode, errorMessage }: ApiError): string =>
  `${errorName(errorCode)} ${errorMessage ?? ''}`.trim();

const deleteTopic = (cluster: MirrorFixture, name: string): string =>
  textOf(cluster.do('deleteTopics', { topics: [{ name, topicId: zeroUuid as TopicId }] })[0]!);

function setConfig(
  cluster: MirrorFixture,
  name: string,
  value: string,
  resource = { type: configResourceType.topic as number, name: 'a' },
): string {
  const resources = [{ resource, changes: [{ name, operation: 'set', value } as const] }];
  return textOf(cluster.do('alterConfigs', { resources, replace: false, validateOnly: false })[0]!);
}

const grow = (cluster: MirrorFixture): string =>
  textOf(
    cluster.do('createPartitions', {
      topics: [{ name: 'a', count: 4, assignments: null }],
      validateOnly: false,
    })[0]!,
  );

function lowerLevel(cluster: MirrorFixture): string {
  const update = { feature: mirrorVersion, maxVersionLevel: 0, upgradeType: upgradeType.safeDowngrade };
  const request = updateFeaturesRequest({ featureUpdates: [updateFeaturesRequestFeatureUpdate(update)] });
  return textOf(cluster.do('updateFeatures', { ...request, voterIds: [] }));
}

test('the first mirror finalizes its feature, and only if all nodes support it', () => {
  const cluster = new MirrorFixture();
  assert.equal(cluster.image.features.has(mirrorVersion), false);
  cluster.register(2, { features: supportedFeatures });
  assert.equal(cluster.ask('create', settings(source)), 'UNSUPPORTED_VERSION');
  assert.match(cluster.response!.errorMessage!, /Broker 2 does not support/);
  const upgraded = new MirrorFixture();
  assert.equal(upgraded.ask('create', { ...settings(source), validateOnly: true }), 'NONE');
  assert.deepEqual(upgraded.records, []);
  assert.equal(upgraded.ask('create', settings(source)), 'NONE');
  assert.equal(upgraded.image.features.get(mirrorVersion), 1);
});

test('create may be sent again, but not with other settings', () => {
  const cluster = new MirrorFixture([]);
  assert.equal(cluster.ask('create', settings(source)), 'NONE');
  assert.deepEqual(cluster.records, []);
  assert.equal(cluster.ask('create', settings({ 'bootstrap.servers': 'other:9092' })), 'DUPLICATE_RESOURCE');
});

test('a malformed request is refused, and changes nothing', () => {
  const cluster = new MirrorFixture(['a']);
  const twice = { configs: [...settings(source).configs, ...settings(source).configs] };
  const { nextOffset } = cluster;
  for (const name of ['', '-x', 'a b', 'a\nb', 'x'.repeat(250)])
    assert.equal(cluster.ask('create', { ...settings(source), name }), 'INVALID_REQUEST');
  assert.equal(cluster.ask('explode'), 'INVALID_REQUEST');
  assert.equal(cluster.ask('alter', twice), 'INVALID_REQUEST');
  assert.equal(cluster.ask('stop', settings(source)), 'INVALID_REQUEST');
  assert.equal(cluster.ask('delete', { topics: ['a'] }), 'INVALID_REQUEST');
  assert.equal(cluster.ask('create', { name: 'new' }), 'INVALID_CONFIG');
  assert.equal(cluster.ask('alter', settings({ 'bootstrap.servers': null })), 'INVALID_CONFIG');
  assert.equal(cluster.ask('stop', { name: 'new' }), 'RESOURCE_NOT_FOUND');
  assert.equal(cluster.nextOffset, nextOffset);
});

test('a stored password is not sent to a new address unless the request has it too', () => {
  const cluster = new MirrorFixture([]);
  const moved = { 'bootstrap.servers': 'elsewhere:9092' };
  assert.equal(cluster.ask('alter', settings(login)), 'NONE');
  assert.equal(cluster.ask('alter', settings(moved)), 'INVALID_CONFIG');
  assert.match(cluster.response!.errorMessage!, /set these again: sasl\.jaas\.config/);
  assert.equal(cluster.ask('alter', settings({ ...login, ...moved })), 'NONE');
  assert.equal(cluster.records.length, 1);
});

test('a stored password does not get a weaker protection unless the request has it too', () => {
  const secured = { ...login, 'security.protocol': 'SASL_SSL', 'ssl.server.name': 'kafka' };
  const weakenings: Record<string, string | null>[] = [
    { 'security.protocol': 'SASL_PLAINTEXT' },
    { 'ssl.endpoint.identification.algorithm': '' },
    { 'ssl.server.name': 'other' },
    { 'ssl.server.name': null },
    { 'ssl.truststore.certificates': 'another authority' },
  ];
  for (const change of weakenings) {
    const cluster = new MirrorFixture([]);
    assert.equal(cluster.ask('alter', settings(secured)), 'NONE');
    assert.equal(cluster.ask('alter', settings(change)), 'INVALID_CONFIG');
    assert.match(cluster.response!.errorMessage!, /set these again: sasl\.jaas\.config/);
    assert.equal(cluster.ask('alter', settings({ ...secured, ...change })), 'NONE');
  }
});

test('AlterConfigs cannot name the settings of a mirror', () => {
  const resource = { type: mirrorSettingsResourceType, name: 'old' };
  assert.match(setConfig(new MirrorFixture([]), 'bootstrap.servers', 'x:1', resource), /^INVALID_REQUEST/);
});

test('start adds names and patterns once, and refuses a topic that exists here or is excluded', () => {
  const cluster = new MirrorFixture(['a']);
  cluster.create('local', []);
  cluster.ask('alter', settings({ 'topics.include': 'a', 'topics.exclude': 'tmp.*' }));
  for (let sent = 0; sent < 2; sent++)
    assert.equal(cluster.ask('start', { topics: ['a', 'b', 'c{1,2}'] }), 'NONE');
  assert.equal(cluster.mirror.settings.get('topics.include'), 'a,b,c{1,2}');
  assert.equal(cluster.ask('start', { topics: ['local'] }), 'TOPIC_ALREADY_EXISTS');
  assert.equal(cluster.ask('start', { topics: ['tmp1'] }), 'INVALID_CONFIG');
  assert.equal(cluster.ask('start', { topics: ['__consumer_offsets'] }), 'INVALID_TOPIC_EXCEPTION');
  for (const topics of [[], [''], ['('], ['local,x']])
    assert.equal(cluster.ask('start', { topics }), 'INVALID_REQUEST');
});

test('a stopped topic that was deleted comes back only by start with its name', () => {
  const cluster = new MirrorFixture(['a']);
  cluster.ask('stop', { topics: ['a'] });
  assert.equal(deleteTopic(cluster, 'a'), 'NONE');
  assert.equal(isMirrorActive(cluster.mirror), false);
  cluster.ask('start', { topics: ['.*'] });
  assert.equal(isMirrorActive(cluster.mirror), true);
  assert.equal(wasReleased(cluster.mirror, 'a'), true);
  cluster.ask('start', { topics: ['a'] });
  assert.equal(wasReleased(cluster.mirror, 'a'), false);
});

test('only its mirror changes the copied settings and the partitions of a topic, until its promotion', () => {
  const cluster = new MirrorFixture(['a']);
  const fold = (): string =>
    textOf(cluster.do('foldPartitions', { ...foldPartitionsRequest({ name: 'a', count: 1 }), voterIds: [] }));
  const mirrored = /^POLICY_VIOLATION The topic a is mirrored by old/;
  for (const answer of [setConfig(cluster, 'retention.ms', '5'), grow(cluster), fold()])
    assert.match(answer, mirrored);
  assert.match(deleteTopic(cluster, 'a'), /is mirrored .* `caudal mirror stop old --topic a`/);
  assert.match(deleteTopic(cluster, 'a'), /move its clients back to the source cluster/);
  for (const setting of ['retention.ms', 'retention.bytes'])
    assert.match(setConfig(cluster, setting, '5'), /deletes old records only when its source does/);
  assert.equal(setConfig(cluster, 'min.insync.replicas', '1'), 'NONE');
  assert.equal(setConfig(cluster, 'caudal.owner', 'team/a'), 'NONE');
  cluster.ask('alter', settings({ 'topic.properties.exclude': 'segment.ms' }));
  assert.equal(setConfig(cluster, 'segment.ms', '600000'), 'NONE');
  cluster.ask('stop');
  assert.match(grow(cluster), mirrored);
  cluster.finish();
  assert.deepEqual(
    [setConfig(cluster, 'retention.ms', '5'), grow(cluster), fold()],
    ['NONE', 'NONE', 'NONE'],
  );
  assert.equal(cluster.describe().topics[0]!.partitions.length, 4);
});

test('delete waits for the end of all topics, and then leaves no trace, so the feature can return to 0', () => {
  const cluster = new MirrorFixture(['a', 'b'], new Map([['caudal.topic.undelete.ms', '60000']]));
  assert.equal(cluster.ask('delete'), 'POLICY_VIOLATION');
  cluster.ask('stop');
  assert.equal(cluster.ask('delete'), 'POLICY_VIOLATION');
  const topicId = cluster.topicId('b');
  deleteTopic(cluster, 'b');
  cluster.finish();
  assert.equal(cluster.ask('delete'), 'POLICY_VIOLATION');
  assert.match(cluster.response!.errorMessage!, /b was deleted before its failover had ended/);
  cluster.do('undeleteTopics', { topics: [{ topicId, name: 'b' }] });
  assert.equal(cluster.finish(), 'stopped stopped');
  deleteTopic(cluster, 'b');
  assert.match(lowerLevel(cluster), /The mirror old exists/);

  for (let sent = 0; sent < 2; sent++) assert.equal(cluster.ask('delete'), 'NONE');
  assert.equal(cluster.image.topics.visibleByName.get('a')!.partitions.length, 2);
  assert.equal(cluster.image.topics.deleted.get(topicId)!.mirror, undefined);
  assert.doesNotMatch(JSON.stringify([...imageRecords(cluster.image)]), /"old"|10003/);
  assert.equal(lowerLevel(cluster), 'NONE');
});
