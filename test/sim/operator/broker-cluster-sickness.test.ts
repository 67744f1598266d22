// The conditions and the restarts of a cluster with a sick broker. On Kubernetes in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { type ClusterFixture, started } from './cluster-fixture.ts';

const restarted = ({ events }: ClusterFixture): string[] =>
  events.recorded.flatMap(({ message }) => /^Pod \S+-(\d)-0 is replaced/.exec(message)?.[1] ?? []);

test('the conditions name a sick broker and its cause, and its pod stays', async () => {
  const fixture = await started({ replicas: 3 });
  fixture.brokers.slowDisks.add(2);
  await fixture.run(12);
  assert.equal(fixture.condition('Stalled'), 'True BrokerDegraded');
  assert.equal(
    fixture.message('Ready'),
    'Broker 2 has a slow disk, and is demoted. See "Writes are slow" in the runbook.',
  );
  assert.deepEqual([fixture.cluster.status?.readyReplicas, restarted(fixture)], [3, []]);
  // Each answer of the brokers has another measurement.
  await fixture.assertSteady();
  fixture.brokers.slowDisks.clear();
  await fixture.run(12);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('an update restarts the sick broker first, and names it while the others wait', async () => {
  const fixture = await started({ replicas: 3 });
  fixture.brokers.slowDisks.add(3);
  fixture.brokers.outOfSync.add(3);
  fixture.brokers.losses = 'under-min-isr (orders-0)';
  fixture.edit(() => ({ image: 'caudal:next' }));
  await fixture.run(60);
  assert.deepEqual(restarted(fixture), ['3']);
  assert.match(
    fixture.message('Ready'),
    /it waits for under-min-isr \(orders-0\)\. Broker 3 has a slow disk/,
  );
  fixture.brokers.slowDisks.clear();
  fixture.brokers.outOfSync.clear();
  fixture.brokers.losses = '';
  await fixture.run(60);
  assert.deepEqual(restarted(fixture), ['3', '2', '1']);
});
