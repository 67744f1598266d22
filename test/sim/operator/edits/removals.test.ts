// Chosen sequences of edits and faults in which a removal could cost a zone, writes or records.
// edited-cluster.ts checks these after each step.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { pods, volumeClaims } from '../../../../operator/runtime/resources.ts';
import { key } from '../cluster-fixture.ts';
import { EditedCluster, idOf, type SizeEdit } from './edited-cluster.ts';

async function applyEach(cluster: EditedCluster, ...files: readonly SizeEdit[]): Promise<void> {
  for (const file of files) {
    await cluster.apply(file);
    await cluster.settle();
  }
}

async function after(...files: readonly SizeEdit[]): Promise<EditedCluster> {
  const cluster = await EditedCluster.start();
  await applyEach(cluster, ...files);
  return cluster;
}

/** Returns ids and zones, such as `1a 2b 3c`. */
const placesOf = ({ fixture }: EditedCluster): string =>
  fixture.brokerPods.map((pod) => `${idOf(pod)}${pod.spec?.nodeName?.at(-1)}`).join(' ');

test('a broker of the fullest zone leaves, also if another one has a higher id', async () => {
  const cluster = await after(['blue', 3], ['main', 0]);
  cluster.deleteOldClaims();
  await applyEach(cluster, ['blue', 4], ['blue', 3]);
  assert.equal(placesOf(cluster), '1a 5b 6c');
});

test('a replacement gets the zone of the broker that it replaces', async () => {
  const cluster = await after();
  cluster.migrate();
  await cluster.finish();
  assert.equal(placesOf(cluster), '4c 5b 6a');
});

test('an old claim is not used again in a zone that needs no broker, or on a lost node', async () => {
  const cluster = await after(['main', 4], ['main', 3], ['blue', 1], ['main', 4]);
  assert.equal(placesOf(cluster), '1a 2b 3c 5a 6b');
  await applyEach(cluster, ['main', 3], ['blue', 0]);
  cluster.loseNode('node-a');
  await applyEach(cluster, ['main', 4]);
  assert.equal(placesOf(cluster), '1a 2b 3c 6b');
});

test('no broker stops for a move to a pool or its renaming, if the new pool is the last file', async () => {
  const cluster = await after();
  await cluster.apply(['main', 0], ['blue', 3]);
  await cluster.settle();
  await cluster.apply(['blue', 'deleted'], ['green', 3]);
  await cluster.finish();
  assert.equal(cluster.brokers.starts, 9);
});

/** Only the pool `green` has a broker in the third zone, and it is deleted. */
async function withoutThirdZone(): Promise<EditedCluster> {
  const cluster = await after(['blue', 2], ['green', 1], ['main', 1], ['green', 'deleted']);
  assert.equal(cluster.fixture.condition('Stalled'), 'True CannotShrink');
  assert.match(cluster.state, /zone zone-2 would lose its last broker.* list broker 6 in spec\.remove/);
  return cluster;
}

test('the last broker of a zone stays until a new broker serves there', async () => {
  const cluster = await withoutThirdZone();
  await applyEach(cluster, ['blue', 3], ['blue', 2]);
  assert.equal(placesOf(cluster), '1a 5b 7c');
});

test('spec.remove gives up a zone, and WellSpread then names the unused zone', async () => {
  const { fixture, brokers } = await withoutThirdZone();
  for (const log of brokers.logs) log.replicas = [1, 4, 5];
  for (const id of [1, 4, 5]) for (const { copies } of brokers.logs) copies.add(id);
  const loss = { brokers: [1, 4], stopsQuorum: true, partitions: 0, topics: [], isAvoidable: false };
  brokers.stoppingLosses = [{ kind: 'rack', name: 'zone-0', ...loss }];
  fixture.edit(() => ({ remove: [6] }));
  await fixture.run(60);
  assert.equal(fixture.condition('WellSpread'), 'False ZoneUnused');
  assert.match(fixture.message('WellSpread'), /Zone zone-2 has a node, but no broker/);
});

test('two brokers of a lost node both get empty volumes', async () => {
  const cluster = await after(['main', 4]);
  cluster.loseNode('node-a');
  await cluster.finish();
  assert.deepEqual(cluster.nodes.podsOn('spare-a').map(idOf), [1, 4]);
});

async function withLastCopyLost(): Promise<EditedCluster> {
  const cluster = await after();
  cluster.brokers.addSingleCopy(2);
  cluster.loseNode('node-b');
  await cluster.settle();
  assert.equal(cluster.fixture.condition('Stalled'), 'True BrokerLost');
  assert.match(cluster.state, /only copy of single-3\b.* delete pvc\/data-orders-2-0 pod\/orders-2-0/);
  return cluster;
}

test('a lost volume with the only copy of a partition stays until its node returns', async () => {
  await (await withLastCopyLost()).finish();
});

test('the command in the condition gives up the only copy', async () => {
  const { fixture } = await withLastCopyLost();
  fixture.kubernetes.remove(volumeClaims, { ...key, name: 'data-orders-2-0' });
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-2-0' });
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('no lost volume is replaced while most voters are away', async () => {
  const { fixture, nodes, brokers } = await after();
  for (const node of ['node-a', 'node-b']) nodes.remove(node);
  await fixture.run(90);
  assert.equal(brokers.metadata.copies.size, 3);
  assert.match(fixture.message('Ready'), /metadata quorum/);
});

test('an autoscaler can drain a node with two brokers, and the condition names its taint', async () => {
  const cluster = await after(['main', 4]);
  await cluster.drainNode('node-a', { taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] });
  assert.deepEqual(cluster.nodes.podsOn('node-a'), []);
  assert.match(cluster.state, /node node-a.*karpenter\.sh\/disrupted/);
});
