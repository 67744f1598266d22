// Which clusters have the default of `min.insync.replicas` that follows the replicas, and when it keeps an ELR.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { configResourceType } from '../metadata/configs.ts';
import { minInsyncFeature, registeredFeatures, type SupportedFeature } from '../metadata/features.ts';
import { minIsrOf } from '../metadata/partition-image.ts';
import { ConfigCache } from './config-cache.ts';
import { topicOverridesOf } from './config-layers.ts';
import { minInsyncLevelOf, minInsyncMark } from './min-insync-default.ts';

type Features = readonly SupportedFeature[];

const setting = 'min.insync.replicas';
const one = new Map([[setting, '1']]);
const older = registeredFeatures;

const featuresWith = (settings: ReadonlyMap<string, string>): Features => [
  ...registeredFeatures,
  { name: minInsyncFeature, minSupportedVersion: 0, maxSupportedVersion: minInsyncLevelOf(settings) },
];
const today = featuresWith(new Map());

function join(cluster: ClusterFixture, ids: readonly number[], features: Features = today): void {
  for (const id of ids) {
    cluster.register(id, { features });
    cluster.heartbeat(id);
  }
}

/** Broker 1 founds the cluster, and leads the topic `t`. */
function founded(
  features: Features = today,
  settings: ReadonlyMap<string, string> = new Map(),
): ClusterFixture {
  const cluster = new ClusterFixture(0, {}, settings);
  cluster.owner.formingBrokers = 3;
  join(cluster, [1], features);
  join(cluster, [2, 3, 4]);
  cluster.create('t', [1, 2, 3]);
  return cluster;
}

const minimumOf = (cluster: ClusterFixture, name = 't'): number =>
  minIsrOf(
    cluster.partition(name),
    new ConfigCache(cluster.owner).topicConfig(cluster.image, name).minInsyncReplicas,
  );

function alterBroker(cluster: ClusterFixture, id: string, name: string, value: string | null): void {
  const changes = [{ name, value, operation: value === null ? ('delete' as const) : ('set' as const) }];
  const resources = [{ resource: { type: configResourceType.broker, name: id }, changes }];
  cluster.do('alterConfigs', { resources, replace: false, validateOnly: false });
}

test('three or more replicas mean two in sync, and no topic stores that', () => {
  const cluster = founded();
  const minimums = [[1], [1, 2], [1, 2, 3], [1, 2, 3, 4], []].map((replicas, at) => {
    cluster.create(`t${at}`, replicas);
    assert.equal(topicOverridesOf(cluster.image, `t${at}`).size, 0);
    return minimumOf(cluster, `t${at}`);
  });
  assert.deepEqual(minimums, [1, 1, 2, 2, 2]);
});

test('a cluster that began as one broker without a quorum has the default too', () => {
  const cluster = new ClusterFixture(0);
  join(cluster, [1, 2, 3]);
  cluster.create('t', [1, 2, 3]);
  assert.equal(minimumOf(cluster), 2);
});

test('a cluster of an older release keeps its default after the upgrade', () => {
  const cluster = founded(older);
  join(cluster, [1, 2, 3, 4, 5]);
  cluster.create('plain', []);
  assert.deepEqual([minimumOf(cluster), minimumOf(cluster, 'plain')], [1, 2]);
});

test('a value of the topic, the cluster, the broker or its file wins', () => {
  assert.equal(minimumOf(founded(featuresWith(one), one)), 1);
  const cluster = founded();
  cluster.create('own', [1, 2, 3], { [setting]: '1' });
  assert.equal(minimumOf(cluster, 'own'), 1);
  for (const id of ['', '1']) {
    alterBroker(cluster, id, setting, '1');
    assert.equal(minimumOf(cluster), 1);
    alterBroker(cluster, id, setting, null);
    assert.equal(minimumOf(cluster), 2);
  }
});

test('the default stays when AlterConfigs replaces all settings of the brokers', () => {
  const cluster = founded();
  const resources = [{ resource: { type: configResourceType.broker, name: '' }, changes: [] }];
  cluster.do('alterConfigs', { resources, replace: true, validateOnly: false });
  assert.equal(minimumOf(cluster), 2);
});

for (const [cause, change] of [
  ['the leader returns with an older release', (cluster) => join(cluster, [2], older)],
  ['the leader returns with 1 in its file', (cluster) => join(cluster, [2], featuresWith(one))],
  ['only the leader gets the value 1', (cluster) => alterBroker(cluster, '2', setting, '1')],
  ['the mark is removed', (cluster) => alterBroker(cluster, '', minInsyncMark, null)],
] satisfies [string, (cluster: ClusterFixture) => void][])
  test(`the ELR becomes empty when ${cause}`, () => {
    const cluster = founded();
    cluster.fence(1);
    cluster.fence(3);
    assert.deepEqual([cluster.partition().leader, cluster.partition().eligibleLeaderReplicas], [2, [3]]);
    change(cluster);
    assert.deepEqual([cluster.partition().leader, cluster.partition().eligibleLeaderReplicas], [2, []]);
  });

const file = (value: string | undefined): ReadonlyMap<string, string> =>
  new Map(value === undefined ? [] : [[setting, value]]);

for (const [ofController, ofLeader, ofTopic, eligible] of [
  ['2', '1', undefined, []],
  ['2', '2', undefined, [3]],
  ['3', '2', undefined, [3]],
  ['3', undefined, undefined, [3]],
  ['3', '3', undefined, [1, 3]],
  ['1', '3', undefined, []],
  ['2', '1', '2', [3]],
] as const)
  test(`the ELR is [${eligible.join()}] with ${ofController} in the controller's file, ${ofLeader} in the leader's, and ${ofTopic} for the topic`, () => {
    const cluster = new ClusterFixture(0, {}, file(ofController));
    join(cluster, [1, 2, 3], featuresWith(file(ofLeader)));
    cluster.create('t', [2, 1, 3], Object.fromEntries(file(ofTopic)));
    cluster.fence(1);
    cluster.fence(3);
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, eligible);
  });

for (const [place, eligible] of [
  ["the controller's file", []],
  ['the topic', [3]],
  ['the cluster', [3]],
] as const)
  test(`a leader of another release has the ELR [${eligible.join()}] if ${place} has the minimum 2`, () => {
    const cluster = new ClusterFixture(0, {}, file('2'));
    join(cluster, [1, 3], featuresWith(file('2')));
    join(cluster, [2], older);
    if (place === 'the cluster') alterBroker(cluster, '', setting, '2');
    cluster.create('t', [2, 1, 3], place === 'the topic' ? { [setting]: '2' } : {});
    cluster.fence(1);
    cluster.fence(3);
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, eligible);
  });
