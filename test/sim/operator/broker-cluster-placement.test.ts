// The zone of a broker: its pod runs there, its volume is there, and its rack names it. Also volumes that are lost with their node.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { JsonObject } from '../../../operator/api/schema.ts';
import { zoneLabel } from '../../../operator/broker-cluster/objects/names.ts';
import type { PersistentVolumeClaim, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import type { KubeObject } from '../../../operator/runtime/kubernetes.ts';
import { nodes, persistentVolumes, pods, volumeClaims } from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';
import { requiredTermsOf, variableOf } from './memory-workloads.ts';

const podKey = (id: number) => ({ ...key, name: `orders-${id}-0` });
const claimKey = (id: number) => ({ ...key, name: `data-orders-${id}-0` });
const podOf = ({ kubernetes }: ClusterFixture, id: number): Pod => kubernetes.find<Pod>(pods, podKey(id))!;
const rackOf = (pod: Pod): string => variableOf(pod, 'CAUDAL_BROKER_RACK');
const racksOf = (fixture: ClusterFixture): string =>
  [1, 2, 3].map((id) => rackOf(podOf(fixture, id))).join(' ');

const is = (label: string, ...values: string[]): JsonObject => ({ key: label, operator: 'In', values });
const termsOf = (...expressions: JsonObject[]): JsonObject => ({
  nodeSelectorTerms: expressions.map((expression) => ({ matchExpressions: [expression] })),
});
const requiring = (...expressions: JsonObject[]): Pick<Spec, 'template'> => ({
  template: {
    spec: {
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: termsOf(...expressions) } },
    },
  },
});

function label({ kubernetes }: ClusterFixture, name: string, labels: Record<string, string>): void {
  kubernetes.edit(nodes, { namespace: '', name }, (node) => ({
    ...node,
    metadata: { ...node.metadata, labels: { ...node.metadata.labels, ...labels } },
  }));
}

/** Binds the claim of a broker to a volume that only nodes with these terms can use. */
function bind({ kubernetes }: ClusterFixture, id: number, required: JsonObject): void {
  const volumeName = `disk-${id}`;
  const volume = { metadata: { name: volumeName }, spec: { nodeAffinity: { required } } };
  kubernetes.create(persistentVolumes, {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    ...volume,
  } as KubeObject);
  kubernetes.edit<PersistentVolumeClaim>(volumeClaims, claimKey(id), (claim) => ({
    ...claim,
    spec: { ...claim.spec, volumeName },
  }));
}

/** Creates three brokers whose claims are not bound, so that none of them starts. */
async function waitingForVolumes(spec: Partial<Spec> = {}): Promise<ClusterFixture> {
  const fixture = new ClusterFixture();
  fixture.workloads.missingClasses.add('');
  fixture.create({ replicas: 3, ...spec });
  await fixture.settle();
  return fixture;
}

test('each term of a node affinity in the template gets the zone of the broker', async () => {
  const pools = [is('pool', 'kafka'), is('pool', 'spare')];
  const fixture = new ClusterFixture();
  for (const node of ['node-a', 'node-b', 'node-c']) label(fixture, node, { pool: 'kafka' });
  fixture.create({ replicas: 3, ...requiring(...pools) });
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-0 zone-1 zone-2');
  assert.deepEqual(
    requiredTermsOf(podOf(fixture, 2)),
    pools.map((pool) => ({ matchExpressions: [pool, is(zoneLabel, 'zone-1')] })),
  );
  await fixture.assertSteady();
});

test('no template removes spec.zones from a single broker', async () => {
  const zone = is(zoneLabel, 'zone-1');
  const pool = is('pool', 'kafka');
  const selected = await started({ zones: ['zone-1'], ...requiring(pool) });
  assert.deepEqual(requiredTermsOf(selected.pod), [{ matchExpressions: [pool, zone] }]);
  const removed = await started({ zones: ['zone-1'], template: { spec: { affinity: null } } });
  assert.deepEqual(requiredTermsOf(removed.pod), [{ matchExpressions: [zone] }]);
});

test('new brokers get only zones with a node that fits the node affinity of the template', async () => {
  const fixture = new ClusterFixture();
  for (const node of ['node-b', 'node-c']) label(fixture, node, { pool: 'kafka' });
  fixture.create({ replicas: 3, ...requiring(is('pool', 'kafka')) });
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-1 zone-2 zone-1');
});

test('a broker that runs outside of its zone is reported, and only it restarts, with the zone of its node', async () => {
  const fixture = await started({ replicas: 3, updateApproval: 'Manual' });
  fixture.kubernetes.edit<Pod>(pods, podKey(2), (pod) => ({
    ...pod,
    spec: { ...pod.spec!, nodeName: 'node-a' },
  }));
  await fixture.settle();
  assert.match(fixture.message('Ready'), /Broker 2 has the rack zone-1, but runs in zone zone-0/);
  fixture.edit(() => ({ updateApproval: 'Automatic' }));
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-0 zone-0 zone-2');
  assert.equal(fixture.message('Ready'), '3 of 3 brokers are ready.');
  assert.equal(fixture.brokers.starts, 4);
  await fixture.assertSteady();
});

test('a broker takes the zone of a volume that was bound without regard to its pod', async () => {
  const fixture = await waitingForVolumes();
  assert.equal(racksOf(fixture), 'zone-0 zone-1 zone-2');
  label(fixture, 'node-a', { 'disks.example.org/site': 'north' });
  bind(fixture, 1, termsOf(is(zoneLabel, 'zone-1')));
  bind(fixture, 2, termsOf(is('disks.example.org/site', 'north')));
  // Two zones can use this volume. One of them has no node now.
  fixture.kubernetes.remove(nodes, { namespace: '', name: 'node-c' });
  bind(fixture, 3, termsOf(is('topology.gke.io/zone', 'zone-0'), is('topology.gke.io/zone', 'zone-2')));
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-1 zone-0 zone-2');
  fixture.workloads.missingClasses.clear();
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 3);
});

test('a volume outside of spec.zones is reported, and the broker follows it once the spec allows its zone', async () => {
  const fixture = await waitingForVolumes({ zones: ['zone-0', 'zone-1'] });
  bind(fixture, 1, termsOf(is(zoneLabel, 'zone-2')));
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-0 zone-1 zone-0');
  assert.equal(fixture.condition('Stalled'), 'True Unschedulable');
  assert.match(fixture.message('Stalled'), /data-orders-1-0 is in zone zone-2, .*WaitForFirstConsumer/);
  fixture.edit(() => ({ zones: ['zone-0', 'zone-1', 'zone-2'] }));
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-2 zone-1 zone-0');
});

test('brokers are spread over spec.zones also if a zone has no node yet, and leave it if the spec drops it', async () => {
  const fixture = new ClusterFixture();
  fixture.workloads.missingClasses.add('');
  fixture.workloads.unschedulable = (pod) => (rackOf(pod) === 'empty' ? 'no node fits' : undefined);
  fixture.create({ replicas: 3, zones: ['empty', 'zone-0', 'zone-1'] });
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-0 zone-1 empty');
  assert.match(fixture.message('Ready'), /orders-3-0 waits for a node in zone empty\. .*spec\.zones/);
  fixture.edit(() => ({ zones: ['zone-0', 'zone-1'] }));
  await fixture.settle();
  assert.equal(racksOf(fixture), 'zone-0 zone-1 zone-0');
});

test('a zone of spec.zones that the template excludes gets no broker', async () => {
  const zones = ['zone-0', 'zone-1', 'zone-2'];
  const fixture = await started({ replicas: 3, zones, ...requiring(is(zoneLabel, 'zone-1', 'zone-2')) });
  assert.equal(racksOf(fixture), 'zone-1 zone-2 zone-1');
});

/** Returns the state of broker 2 before and after its node is deleted. Its pod cannot be scheduled all the time. */
async function statesWithVolume(required: JsonObject, labels: Record<string, string> = {}): Promise<string> {
  const fixture = await started({ replicas: 3 });
  label(fixture, 'node-b', labels);
  bind(fixture, 2, required);
  fixture.workloads.unschedulable = () => 'volume node affinity conflict';
  fixture.kubernetes.remove(pods, podKey(2));
  const isLost = async (): Promise<string> => {
    await fixture.settle();
    await fixture.driver.elapse(20_000);
    return fixture.condition('Ready') === 'False BrokerLost' ? 'lost' : 'kept';
  };
  const before = await isLost();
  fixture.kubernetes.remove(nodes, { namespace: '', name: 'node-b' });
  return `${before} ${await isLost()}`;
}

test('a local volume of a CSI driver is lost with its node, and a zonal volume is not', async () => {
  // The node does not have these labels until its driver has started.
  for (const name of ['topology.topolvm.io/node', 'openebs.io/nodename'])
    assert.equal(await statesWithVolume(termsOf(is(name, 'node-b'))), 'kept lost', name);
  const byId = termsOf(is('openebs.io/nodeid', 'id-7'));
  assert.equal(await statesWithVolume(byId, { 'openebs.io/nodeid': 'id-7' }), 'kept lost');
  const byName = { nodeSelectorTerms: [{ matchFields: [is('metadata.name', 'node-b')] }] };
  assert.equal(await statesWithVolume(byName), 'kept lost');
  assert.equal(await statesWithVolume(termsOf(is(zoneLabel, 'zone-1'))), 'kept kept');
});
