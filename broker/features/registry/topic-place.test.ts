// The messages for a leader of `_schemas` that cannot serve the registry.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { registeredFeatures, supportedFeatures } from '../../core/metadata/features.ts';
import { registryFeature } from '../../core/metadata/feature-records/schemas-topic.ts';
import { placeOf } from './topic-place.ts';

for (const [leader, features, message] of [
  ['Apache Kafka', supportedFeatures, /Broker 1 leads the topic _schemas, but runs Apache Kafka/],
  ['an older release', registeredFeatures, /Broker 1 .* has no schema registry.* after an upgrade/],
] as const)
  test(`the registry is unusable while a broker of ${leader} leads its topic`, () => {
    const cluster = new ClusterFixture(0);
    cluster.register(1, { features });
    cluster.register(2, { features: [...registeredFeatures, registryFeature] });
    for (const id of [1, 2]) cluster.heartbeat(id);
    cluster.create('_schemas', [1, 2], { 'cleanup.policy': 'compact' });
    const place = placeOf(cluster.image);
    assert.ok(place.kind === 'unusable');
    assert.match(place.message, message);
    cluster.fence(1);
    assert.partialDeepStrictEqual(placeOf(cluster.image), { kind: 'led', leader: 2 });
  });

test('the registry is unusable, and not empty, while another feature claims its missing topic', () => {
  const { image } = new ClusterFixture(0);
  assert.deepEqual(
    placeOf(image, () => undefined),
    { kind: 'absent' },
  );
  assert.deepEqual(
    placeOf(image, () => 'Wait.'),
    { kind: 'unusable', message: 'Wait.' },
  );
});
