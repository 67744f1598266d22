// Schemas of other namespaces: which subjects they may change, and which ones they may refer to.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { record, SchemaWorld } from './schema-world.ts';

const allowedNamespaces = ['red', 'blue'];
const secret = record('Secret', 'pin:int');
const referringTo = (subject: string, version?: number) => ({
  text: record('Copy', 'secret:Secret'),
  references: [{ name: 'Secret', subject, ...(version !== undefined && { version }) }],
});

test('a cluster that does not allow the namespace counts as missing, also for a deletion', async () => {
  const world = new SchemaWorld();
  assert.equal(await world.apply('red/a', { deletionPolicy: 'Delete' }), 'False ClusterNotFound');
  assert.deepEqual(world.writes, []);
  await world.editCluster((spec) => ({ ...spec, allowedNamespaces }));
  assert.equal(world.ready('red/a'), 'True Reconciled');
  await world.editCluster((spec) => ({ ...spec, allowedNamespaces: [] }));
  await world.remove('red/a');
  assert.deepEqual([world.get('red/a'), await world.versions('a')], [undefined, [1]]);
});

test('only the namespaces of a Topic and of the cluster may change the subjects of that topic', async () => {
  const userNamespaces = [{ namespace: 'green', userNames: ['*'] }];
  const world = new SchemaWorld({ allowedNamespaces: ['*'], userNamespaces });
  world.topicOwners.set('orders', 'red');
  for (const name of ['blue/a', 'green/a'])
    for (const subject of ['orders-value', 'orders-key', 'orders', ':.eu:orders-value']) {
      const spec = { subject, compatibility: 'NONE', deletionPolicy: 'Delete' } as const;
      assert.equal(await world.apply(name, spec), 'False NotAllowed', `${name} ${subject}`);
      await world.remove(name);
    }
  assert.deepEqual(world.writes, []);
  assert.equal(await world.apply('red/orders-value'), 'True Reconciled');
  assert.equal(await world.apply('orders-key'), 'True Reconciled');
});

test('a subject is not deleted after its topic has gone to another namespace', async () => {
  const world = new SchemaWorld({ allowedNamespaces });
  await world.apply('blue/orders-value', { deletionPolicy: 'Delete' });
  world.topicOwners.set('orders', 'red');
  await world.remove('blue/orders-value');
  assert.deepEqual([world.get('blue/orders-value'), await world.versions('orders-value')], [undefined, [1]]);
});

test('a subject stays with its namespace when its resource is gone', async () => {
  const world = new SchemaWorld({ allowedNamespaces });
  await world.apply('red/secret', { text: secret });
  await world.remove('red/secret');
  world.restartOperator();
  assert.equal(await world.apply('blue/secret', { text: secret }), 'False NotAllowed');
  assert.equal(await world.apply('blue/copy', referringTo('secret')), 'False NotAllowed');
  assert.equal(await world.apply('red/secret', { text: secret }), 'True Reconciled');
});

test('a reference to a foreign subject is refused, and tells nothing about that subject', async () => {
  const world = new SchemaWorld({ allowedNamespaces });
  world.topicOwners.set('pins', 'red');
  await world.byHand({ operation: 'register', subject: 'pins-value', body: { schema: secret } });
  const messages = new Set<string>();
  for (const version of [undefined, 1, 2]) {
    assert.equal(await world.apply('blue/copy', referringTo('pins-value', version)), 'False NotAllowed');
    messages.add(world.message('blue/copy'));
  }
  assert.deepEqual([messages.size, await world.versions('copy')], [1, []]);
  assert.equal(await world.apply('red/own', referringTo('pins-value')), 'True Reconciled');
});

test('an alias leads neither a Schema nor a reference to the subject of another namespace', async () => {
  const world = new SchemaWorld({ allowedNamespaces });
  await world.apply('red/secret', { text: secret });
  const spec = { text: secret, deletionPolicy: 'Delete' } as const;
  await world.apply('blue/own', spec);
  await world.byHand({ operation: 'setConfig', subject: 'own', body: { alias: 'secret' } });
  const changed = { ...spec, text: record('Secret', 'pin:int', 'more:int?') };
  assert.equal(await world.apply('blue/own', changed), 'False SubjectIsAlias');
  assert.equal(await world.apply('blue/copy', referringTo('own', 1)), 'False SubjectIsAlias');
  await world.remove('blue/own');
  assert.deepEqual([world.get('blue/own'), await world.versions('secret')], [undefined, [1]]);
});

test('userNamespaces limits subjects and references, and shares the subject of another namespace', async () => {
  const userNamespaces = [{ namespace: 'blue', userNames: ['blue-*'], resourceNames: ['blue-*', 'shared'] }];
  const world = new SchemaWorld({ allowedNamespaces, userNamespaces });
  await world.apply('red/shared', { text: secret });
  await world.byHand({ operation: 'register', subject: 'unowned', body: { schema: secret } });
  assert.equal(await world.apply('blue/other'), 'False NotAllowed');
  assert.equal(await world.apply('blue/blue-a', referringTo('unowned')), 'False NotAllowed');
  assert.equal(await world.apply('blue/blue-a', referringTo('shared')), 'True Reconciled');
  assert.equal(await world.apply('blue/shared'), 'False Conflict');
  assert.doesNotMatch(world.message('blue/shared'), /\bred\b/);
});

test('a subject that was made by hand or copied is closed to a namespace that has nothing to do with it', async () => {
  const world = new SchemaWorld({ allowedNamespaces });
  for (const subject of ['pins-value', 'shared', 'other'])
    await world.byHand({ operation: 'register', subject, body: { schema: secret } });
  const spec = { text: secret, compatibility: 'NONE', deletionPolicy: 'Delete' } as const;
  assert.equal(await world.apply('blue/pins-value', spec), 'False NotAllowed');
  assert.equal(await world.apply('blue/copy', referringTo('pins-value')), 'False NotAllowed');
  await world.remove('blue/pins-value');
  assert.deepEqual([await world.versions('pins-value'), await world.level('pins-value')], [[1], undefined]);
  assert.equal(world.subjectOwners.has('pins-value'), false);

  world.topicOwners.set('pins', 'red');
  world.subjectOwners.set('shared', 'red');
  for (const name of ['red/pins-value', 'red/shared', 'other'])
    assert.equal(await world.apply(name, { text: secret }), 'True Reconciled', name);
});
