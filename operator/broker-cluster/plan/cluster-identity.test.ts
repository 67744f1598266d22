// After a BrokerCluster was deleted and created again, its id comes from a broker of the new one. Otherwise the new volume would seem to
// have lost its data.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ObjectMeta, OwnerReference } from '../../runtime/kubernetes.ts';
import { clusterIdOf } from './cluster-identity.ts';
import { desiredFor } from '../objects/desired.ts';
import type { BrokerFacts } from '../facts.ts';
import type { StatefulSet } from '../objects/objects.ts';
import { exampleCluster } from '../testing/example-cluster.ts';

const cluster = exampleCluster({ name: 'orders', namespace: 'shop', uid: 'new' });
const statefulSet = desiredFor(cluster, {
  defaultImage: 'caudal:2',
  advertisedOf: () => '',
  members: [{ id: 1, name: 'orders-1', zone: undefined, isLeaving: false, isReplaced: false }],
}).statefulSets.get(1)!;

const setWith = (metadata: Partial<ObjectMeta>): StatefulSet => ({
  ...statefulSet,
  metadata: { ...statefulSet.metadata, uid: 'set-2', ...metadata },
});

const ownerOf = (uid: string): OwnerReference => ({
  apiVersion: 'caudal.dev/v1alpha1',
  kind: 'BrokerCluster',
  name: 'orders',
  uid,
  controller: uid === 'new',
  blockOwnerDeletion: true,
});

function brokerOf(setUid: string | undefined, metadata: Partial<ObjectMeta> = {}): BrokerFacts {
  const owner = { ...ownerOf(setUid ?? ''), kind: 'StatefulSet', controller: true };
  const ownerReferences = setUid === undefined ? [] : [owner];
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'orders-1-0', ownerReferences, ...metadata },
  };
  const identity = { id: 1, clusterId: 'found', version: '', serving: true, health: '', restartHelps: false };
  return { id: 1, pod, identity, settings: undefined };
}

const idFrom = (set: StatefulSet | undefined, broker: BrokerFacts): string | undefined =>
  clusterIdOf(cluster, { statefulSets: new Map(set && [[1, set]]), brokers: [broker], claims: new Map() });

test('the id comes from a broker of the present StatefulSet, or from one that it will adopt', () => {
  assert.equal(idFrom(setWith({}), brokerOf('set-2')), 'found');
  assert.equal(idFrom(setWith({}), brokerOf(undefined)), 'found');
});

test('a broker that Kubernetes may still delete with the former cluster does not tell the id', () => {
  const deletionTimestamp = '2026-12-24T00:00:00Z';
  assert.equal(idFrom(undefined, brokerOf('set-1')), undefined);
  assert.equal(idFrom(setWith({}), brokerOf('set-1')), undefined, 'a pod of the former StatefulSet');
  assert.equal(idFrom(setWith({}), brokerOf('set-2', { deletionTimestamp })), undefined);
  assert.equal(idFrom(setWith({ deletionTimestamp }), brokerOf('set-2')), undefined);
  const bothOwners = [ownerOf('old'), ownerOf('new')];
  assert.equal(idFrom(setWith({ ownerReferences: bothOwners }), brokerOf('set-2')), undefined);
});
