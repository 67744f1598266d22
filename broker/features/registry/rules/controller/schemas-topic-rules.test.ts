// The rules of the controller for `_schemas`: refused changes while the registry is on, and the count of losses.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../../../test/sim/metadata/cluster-fixture.ts';
import { throughSnapshot } from '../../../../../test/sim/metadata/images.ts';
import type { BrokerId, TopicId } from '../../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorName } from '../../../../../common/protocol/error-codes.ts';
import { electLeadersRequest } from '../../../../../common/protocol/generated/elect-leaders.ts';
import { foldPartitionsRequest } from '../../../../../common/protocol/generated/fold-partitions.ts';
import { configResourceType } from '../../../../core/metadata/configs.ts';
import { registeredFeatures } from '../../../../core/metadata/features.ts';
import {
  isRegistryOn,
  registryFeature,
  schemaLossesOf,
} from '../../../../core/metadata/feature-records/schemas-topic.ts';

const name = '_schemas';
const compact = { 'cleanup.policy': 'compact' };
type Settings = Readonly<Record<string, string>>;

class SchemasFixture extends ClusterFixture {
  constructor(...withRegistry: readonly number[]) {
    super(0);
    for (const id of [1, 2, 3]) this.restart(id, withRegistry.includes(id));
  }

  restart(id: number, hasRegistry: boolean): void {
    this.register(id, { features: [...registeredFeatures, ...(hasRegistry ? [registryFeature] : [])] });
    this.heartbeat(id);
  }

  createWith(numPartitions: number, settings: Settings): string {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
    const topicId = 'BBBBBBBBBBBBBBBBBBBBBA' as TopicId;
    const topics = [{ name, topicId, numPartitions, replicationFactor: 3, assignments: [], configs }];
    return errorName(this.do('createTopics', { topics, validateOnly: false })[0]!.errorCode);
  }

  /** Null removes the setting. */
  set(on: 'topic' | 'broker', key: string, value: string | null): string {
    const resource = { type: configResourceType[on], name: on === 'topic' ? name : '' };
    const changes = [{ name: key, operation: value === null ? 'delete' : 'set', value }] as const;
    const command = { resources: [{ resource, changes }], replace: false, validateOnly: false };
    return errorName(this.do('alterConfigs', command)[0]!.errorCode);
  }

  delete(): string {
    return errorName(this.do('deleteTopics', { topics: [{ name, topicId: zeroUuid }] })[0]!.errorCode);
  }

  /** Only a replica that was out of sync is left, and an administrator elects it. */
  electStale(): void {
    const [leader, second, stale] = this.partition(name).replicas;
    this.fence(stale!);
    this.fence(leader!, second!);
    this.heartbeat(stale!);
    const topicPartitions = [{ topic: name, partitions: [0] }];
    this.do('electLeaders', electLeadersRequest({ electionType: 1, topicPartitions }));
    assert.equal(this.partition(name).leader, stale);
  }
}

test('the registry is on while any registered broker has it, also a fenced one, and its feature is never finalized', () => {
  const cluster = new SchemasFixture(1, 2);
  assert.equal(cluster.image.features.has(registryFeature.name), false);
  cluster.restart(1, false);
  cluster.fence(2);
  assert.equal(isRegistryOn(throughSnapshot(cluster.image)), true);
  cluster.do('unregisterBroker', { brokerId: 2 as BrokerId });
  assert.equal(isRegistryOn(cluster.image), false);
});

test('while the registry is on, _schemas can be created only with one compacted partition', () => {
  const cluster = new SchemasFixture(1);
  assert.equal(cluster.createWith(-1, {}), 'POLICY_VIOLATION');
  assert.equal(cluster.createWith(2, compact), 'POLICY_VIOLATION');
  assert.equal(cluster.createWith(1, { 'cleanup.policy': 'compact,delete' }), 'POLICY_VIOLATION');
  assert.equal(cluster.createWith(1, compact), 'NONE');
});

test('deletion, retention, tiering and another partition count are refused until the registry is off', () => {
  const cluster = new SchemasFixture();
  cluster.createWith(2, compact);
  const changes = (): string[] => [
    cluster.set('topic', 'cleanup.policy', 'compact,delete'),
    cluster.set('topic', 'cleanup.policy', null),
    cluster.set('topic', 'remote.storage.enable', 'true'),
    ...cluster
      .do('createPartitions', { topics: [{ name, count: 4, assignments: null }], validateOnly: true })
      .map(({ errorCode }) => errorName(errorCode)),
    errorName(
      cluster.do('foldPartitions', {
        ...foldPartitionsRequest({ name, count: 1, validateOnly: true }),
        voterIds: [],
      }).errorCode,
    ),
    cluster.delete(),
  ];
  cluster.restart(3, true);
  assert.deepEqual(changes(), Array(6).fill('POLICY_VIOLATION'));
  assert.equal(cluster.set('topic', 'min.insync.replicas', '2'), 'NONE');
  cluster.restart(3, false);
  assert.deepEqual(changes(), Array(6).fill('NONE'));
});

test('a default of the brokers cannot give _schemas a retention, and a wrong cleanup.policy can be repaired', () => {
  const cluster = new SchemasFixture();
  cluster.createWith(1, {});
  cluster.restart(1, true);
  assert.equal(cluster.set('topic', 'retention.ms', '-1'), 'NONE');
  assert.equal(cluster.set('broker', 'log.cleanup.policy', 'compact'), 'NONE');
  assert.equal(cluster.set('broker', 'log.cleanup.policy', null), 'POLICY_VIOLATION');
  assert.equal(cluster.set('topic', 'cleanup.policy', 'compact'), 'NONE');
  assert.equal(cluster.set('broker', 'log.cleanup.policy', null), 'NONE');
});

test('an unclean election counts as a loss, in the batch of the election, and a clean one does not', () => {
  const cluster = new SchemasFixture(1, 2, 3);
  cluster.createWith(1, compact);
  cluster.electStale();
  assert.equal(cluster.records.at(-1)!.type, 'ConfigRecord');
  assert.equal(schemaLossesOf(throughSnapshot(cluster.image)), 1);
  // The leader has not reported its recovery yet, and returns with all its records.
  const { leader } = cluster.partition(name);
  cluster.fence(leader);
  cluster.heartbeat(leader);
  assert.equal(cluster.partition(name).leader, leader);
  assert.equal(schemaLossesOf(cluster.image), 1);
});

for (const keptMs of ['0', '1000'])
  test(`losses are counted also after the registry was turned off (caudal.topic.undelete.ms=${keptMs})`, () => {
    const cluster = new SchemasFixture(1);
    cluster.set('broker', 'caudal.topic.undelete.ms', keptMs);
    cluster.createWith(1, compact);
    cluster.restart(1, false);
    assert.equal(schemaLossesOf(cluster.image), 0);
    cluster.electStale();
    assert.equal(cluster.delete(), 'NONE');
    assert.equal(schemaLossesOf(cluster.image), 2);
  });

test('a cluster that never had a registry gets no count of losses', () => {
  const cluster = new SchemasFixture();
  cluster.createWith(1, compact);
  cluster.electStale();
  assert.equal(cluster.delete(), 'NONE');
  assert.equal(schemaLossesOf(cluster.image), undefined);
});

test('max.broker.partitions does not keep the registry from creating its topic', () => {
  const cluster = new SchemasFixture(1);
  cluster.create('orders', [1, 2, 3]);
  assert.equal(cluster.set('broker', 'max.broker.partitions', '1'), 'NONE');
  assert.equal(cluster.createWith(1, compact), 'NONE');
});
