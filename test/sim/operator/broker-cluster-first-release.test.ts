// The operator takes over a cluster of the first release. Its broker rejects the settings for a quorum, and its image cannot run in the
// pods of today.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import * as names from '../../../operator/broker-cluster/objects/names.ts';
import type { ConfigMap, StatefulSet } from '../../../operator/broker-cluster/objects/objects.ts';
import { settingsText } from '../../../operator/broker-cluster/settings/settings.ts';
import { claimTemplate } from '../../../operator/broker-cluster/objects/stateful-set.ts';
import { configMaps, statefulSets } from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key, type Spec } from './cluster-fixture.ts';

/** Creates the objects that the first operator has left, with a broker that serves. */
function firstRelease(spec: Partial<Spec>): ClusterFixture {
  const fixture = new ClusterFixture();
  fixture.create(spec);
  const { cluster, kubernetes } = fixture;
  const file = names.settingsName(key.name, '0123456789');
  const settings = new Map([
    ['listener.security.protocol.map', 'INTERNAL:PLAINTEXT'],
    ['listeners', 'INTERNAL://:9092'],
  ]);
  kubernetes.create<ConfigMap>(configMaps, {
    ...configMaps,
    metadata: names.metadataFor(cluster, file, names.settingsComponent),
    data: { [names.settingsFile]: settingsText(settings) },
  });
  const env = [{ name: names.advertisedVariable, value: 'INTERNAL://orders-0.orders-brokers.a.svc:9092' }];
  const annotations = { [names.settingsAnnotation]: '0123456789', [names.templateAnnotation]: 'first' };
  kubernetes.create<StatefulSet>(statefulSets, {
    ...statefulSets,
    metadata: names.metadataFor(cluster, key.name),
    spec: {
      replicas: 1,
      serviceName: names.headlessName(key.name),
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
      selector: { matchLabels: names.selectorLabels(key.name) },
      template: {
        metadata: { labels: names.labelsOf(key.name), annotations },
        spec: {
          containers: [{ name: 'broker', image: 'caudal:0', env }],
          volumes: [{ name: 'settings', configMap: { name: file } }],
        },
      },
      volumeClaimTemplates: [claimTemplate(cluster, undefined)],
    },
  });
  fixture.brokers.volumes.set('a/data-orders-0', { id: 1, altered: new Map() });
  for (let step = 0; step <= fixture.workloads.startSteps; step++) fixture.workloads.step();
  assert.equal(fixture.workloads.ready, 1);
  const { uid } = fixture.pod.metadata;
  fixture.brokers.intercept = () => {
    const isOld = fixture.brokerPods[0]?.metadata.uid === uid;
    fixture.brokers.unknownSettings = isOld
      ? ['controller.listener.names', 'inter.broker.listener.name']
      : [];
  };
  return fixture;
}

const warningsOf = ({ events }: ClusterFixture): readonly string[] =>
  events.recorded.filter(({ type }) => type === 'Warning').map(({ message }) => message);

for (const config of [{}, { 'num.partitions': 3 }])
  test(`the upgrade restarts the broker once and gives no warning, with spec.config ${JSON.stringify(config)}`, async () => {
    const fixture = firstRelease({ config });
    await fixture.run(120);
    assert.deepEqual(warningsOf(fixture), []);
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(fixture.brokers.starts, 2);
    assert.equal(fixture.inForce('controller.listener.names'), names.controllerListener);
    await fixture.assertSteady();
  });

test('an invalid spec.config is reported alone, and the upgraded broker serves with its old settings', async () => {
  const fixture = firstRelease({ config: { 'num.partitions': 'many' } });
  await fixture.run(120);
  assert.equal(fixture.condition('Stalled'), 'True InvalidConfig');
  assert.doesNotMatch(warningsOf(fixture).join(), /listener/);
  assert.equal(fixture.workloads.ready, 1);
});

test('a broker whose spec.image is the first release keeps its pod until the image changes', async () => {
  const fixture = firstRelease({ image: 'caudal:0' });
  await fixture.run(120);
  assert.equal(fixture.brokers.starts, 1);
  assert.equal(fixture.condition('Stalled'), 'True ImageTooOld');
  fixture.edit(() => ({ image: 'caudal:1' }));
  await fixture.run(120);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 2);
});
