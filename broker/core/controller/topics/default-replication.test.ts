// Which clusters and topics get three replicas by default. The brokers register as those of 0.4.0, so
// such a topic stores `min.insync.replicas=2`. config/min-insync-default.test.ts has later clusters.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { topicOverridesOf } from '../../config/config-layers.ts';
import { configResourceType } from '../../metadata/configs.ts';

type Values = Readonly<Record<string, string>>;

const replicated = '3 min.insync.replicas=2';

function join(cluster: ClusterFixture, ids: readonly number[]): ClusterFixture {
  for (const id of ids) {
    cluster.register(id);
    cluster.heartbeat(id);
  }
  return cluster;
}

function founded(ids: readonly number[], settings: Values = {}): ClusterFixture {
  const cluster = new ClusterFixture(0, {}, new Map(Object.entries(settings)));
  cluster.owner.formingBrokers = ids.length;
  return join(cluster, ids);
}

/** Returns the number of replicas and the settings of a new topic. */
function created(cluster: ClusterFixture, configs: Values = {}, brokers: readonly number[] = []): string {
  const name = `topic-${cluster.nextOffset}`;
  cluster.create(name, brokers, configs);
  const settings = Array.from(topicOverridesOf(cluster.image, name), (pair) => pair.join('='));
  return [cluster.partition(name).replicas.length, ...settings].join(' ');
}

/** Replaces the dynamic settings of all brokers. Returns the error code. */
function replaceSettings(cluster: ClusterFixture, values: Values): number {
  const changes = Object.entries(values).map(([name, value]) => ({ name, value, operation: 'set' as const }));
  const resources = [{ resource: { type: configResourceType.broker, name: '' }, changes }];
  return cluster.do('alterConfigs', { resources, replace: true, validateOnly: false })[0]!.errorCode;
}

test('a new cluster replicates topics from its third broker on, also while one is fenced', () => {
  const cluster = founded([1, 2]);
  assert.equal(created(join(cluster, [2])), '1');
  assert.equal(created(join(cluster, [3])), replicated);
  cluster.fence(3);
  assert.equal(created(cluster), replicated);
});

test('a cluster from before the mark keeps one replica, also when brokers restart or join', () => {
  const cluster = new ClusterFixture(3);
  cluster.owner.formingBrokers = 3;
  assert.equal(created(join(cluster, [1, 2, 3, 4])), '1');
});

test('explicit settings of the brokers and of the topic win', () => {
  assert.equal(created(founded([1, 2, 3], { 'default.replication.factor': '3' })), '3');
  assert.equal(created(founded([1, 2, 3], { 'min.insync.replicas': '1' })), '3');
  const cluster = founded([1, 2, 3]);
  assert.equal(created(cluster, { 'min.insync.replicas': '1' }), '3 min.insync.replicas=1');
  assert.equal(created(cluster, { 'caudal.replication.factor': '2' }), '2 caudal.replication.factor=2');
  assert.equal(created(cluster, {}, [1, 2, 3]), '3');
});

test('the default changes at runtime, and returns when AlterConfigs removes all values', () => {
  const cluster = founded([1, 2, 3]);
  assert.equal(replaceSettings(cluster, { 'default.replication.factor': '0' }), errorCode.INVALID_REQUEST);
  replaceSettings(cluster, { 'default.replication.factor': '2' });
  assert.equal(created(cluster), '2');
  replaceSettings(cluster, {});
  assert.equal(created(cluster), replicated);
});
