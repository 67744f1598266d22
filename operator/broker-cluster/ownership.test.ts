// Ownership of objects by owner references and labels: objects of the cluster, of a former cluster with the same name, and foreign
// ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { KubeObject, OwnerReference } from '../runtime/kubernetes.ts';
import * as names from './objects/names.ts';
import type { Pod } from './objects/objects.ts';
import { brokerIdIn, isForeign, isOwned } from './ownership.ts';
import { exampleCluster } from './testing/example-cluster.ts';

const cluster = exampleCluster({ namespace: 'a', name: 'main', uid: 'this' });

const labels = names.labelsOf('main');
const owner = (kind: string, name: string, uid: string): OwnerReference => ({
  apiVersion: 'v1',
  kind,
  name,
  uid,
  controller: true,
});

const object = (metadata: Partial<KubeObject['metadata']>): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace: 'a', name: 'main-brokers', ...metadata },
});

test('an object with the cluster as owner belongs to it, even without labels', () => {
  const owned = object({ ownerReferences: [owner('BrokerCluster', 'main', 'this')] });
  assert.ok(isOwned(owned, cluster));
  assert.ok(!isForeign(owned, cluster));
});

test('an object of a former cluster with the same name is neither foreign nor owned', () => {
  for (const ownerReferences of [[], [owner('BrokerCluster', 'main', 'former')]]) {
    const left = object({ labels, ownerReferences });
    assert.ok(!isForeign(left, cluster));
    assert.ok(!isOwned(left, cluster));
  }
});

test('an object without the labels of the cluster, or with another controller, is foreign', () => {
  assert.ok(isForeign(object({}), cluster));
  assert.ok(isForeign(object({ labels: names.labelsOf('other') }), cluster));
  assert.ok(isForeign(object({ labels, ownerReferences: [owner('Shop', 'main', 'x')] }), cluster));
});

test('the id of a broker is in the name of its pod, which belongs to its StatefulSet or to nobody', () => {
  const pod = (name: string, ...ownerReferences: OwnerReference[]): Pod =>
    ({ ...object({ name, labels, ownerReferences }), kind: 'Pod' }) as Pod;
  const idIn = (...of: Parameters<typeof pod>): number | undefined => brokerIdIn(pod(...of), cluster);
  assert.equal(idIn('main-2-0', owner('StatefulSet', 'main-2', 'x')), 2);
  assert.equal(idIn('main-12-0'), 12);
  assert.equal(idIn('main-0', owner('StatefulSet', 'main', 'x')), 1, 'from the first release');
  assert.equal(idIn('main-debug'), undefined);
  assert.equal(idIn('main-2-0-copy'), undefined);
  assert.equal(idIn('main-2-0', owner('StatefulSet', 'main-3', 'x')), undefined);
  assert.equal(idIn('main-2-0', owner('Job', 'main-2', 'x')), undefined);
});
